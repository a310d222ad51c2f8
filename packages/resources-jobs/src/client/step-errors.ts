import { formatValue } from '@copycat/utils'
import { maxCauses } from '../formats/stored-error.ts'
import { cut } from './thrown-value.ts'

/** The most fields that are kept of an error, and the most characters of each. */
const maxFields = 32
const maxFieldLength = 1_000

/** Encodes what a step has thrown as JSON: its name, its message, its primitive fields, and the same of its causes. */
export function encodeStepError(thrown: unknown): string {
  try {
    return JSON.stringify(toPlain(thrown, 0))
  } catch {
    // A getter or proxy trap of the thrown value has itself thrown.
    return JSON.stringify({ name: 'Error', message: 'the step threw a value that cannot be read' })
  }
}

/** Makes an `Error` of what {@link encodeStepError} has kept. A thrown string or number stays what it was. */
export function decodeStepError(json: string): unknown {
  return JSON.parse(json, (_key, value: unknown) => (isPrimitive(value) ? value : Object.assign(new Error(), value)))
}

/** Finds the key of the error that `thrown` is, or that it merely wraps as its `cause` or in an `AggregateError`. */
export function findError(errors: ReadonlyMap<string, unknown>, thrown: unknown, depth: number = 0): string | undefined {
  for (const [name, error] of errors) if (error === thrown) return name
  if (errors.size === 0 || depth === maxCauses || !(thrown instanceof Error)) return undefined

  const wrapped: unknown[] = thrown instanceof AggregateError ? thrown.errors : [thrown.cause]
  // An error without a cause does not wrap that of a step which has thrown `undefined`.
  if (wrapped.includes(undefined)) return undefined

  const names = wrapped.map((inner) => findError(errors, inner, depth + 1))
  return names.includes(undefined) ? undefined : names[0]
}

function toPlain(value: unknown, depth: number): unknown {
  if (typeof value === 'string') return cut(value, maxFieldLength)
  if (isPrimitive(value)) return value

  // These fields are often inherited or not enumerable.
  const { name, message = formatValue(value, maxFieldLength), code, cause, ...others } = Object(value) as Record<string, unknown>
  const fields = Object.entries({ name, message, code, ...others })
    .filter(([, field]) => isPrimitive(field))
    .slice(0, maxFields)
  if (cause !== undefined && depth < maxCauses) fields.push(['cause', cause])

  return Object.fromEntries(fields.map(([key, field]) => [key, toPlain(field, depth + 1)]))
}

function isPrimitive(value: unknown): boolean {
  return value === null || ['string', 'number', 'boolean'].includes(typeof value)
}
