import { inspect } from 'node:util'
import { escapeControls, truncateValue } from '@copycat/utils/internal'
import { ExitCode } from './exit-code.ts'
import { CommandFailure } from './failure.ts'

/**
 * Parses a key or value from the command line: a string, or JSON with `--parse`.
 * @throws {CommandFailure} for invalid JSON.
 */
export function parseValue(text: string, isJson: boolean | undefined): unknown {
  if (isJson !== true) return text

  try {
    return JSON.parse(text, refuseRounded)
  } catch (error) {
    if (error instanceof CommandFailure) throw error
    throw new CommandFailure(`${text} is not JSON: strings need quotes, as in '"blue"'.`, ExitCode.usage, { cause: error })
  }
}

/** Refuses a number that would be stored as another. A fraction may differ in its last digits, as it does in any program. */
function refuseRounded(_key: string, value: unknown, { source = '' }: { readonly source?: string } = {}): unknown {
  if (typeof value !== 'number') return value

  const isRounded = /^-?\d+$/.test(source) ? !Number.isSafeInteger(value) : !keepsDigits(value, source)
  if (!isRounded) return value

  throw new CommandFailure(
    `The number ${source} cannot be stored exactly. Put it in quotes to store it as a string.`,
    ExitCode.usage,
  )
}

/** Whether a number shows the digits of its source again, as it is or at the source's precision. */
function keepsDigits(value: number, source: string): boolean {
  const digitsOf = (text: string): string => text.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '')
  const digits = digitsOf(source)
  const precision = Math.min(Math.max(digits.length, 1), 100)
  return Number.isFinite(value) && [String(value), value.toPrecision(precision)].some((text) => digitsOf(text) === digits)
}

/** Formats a stored value for display. Strings are printed without quotes, and with control characters escaped. */
export function valueText(value: unknown): string {
  return typeof value === 'string'
    ? escapeControls(value)
    : inspect(truncateValue(value), { depth: Infinity, maxArrayLength: Infinity, maxStringLength: Infinity })
}

/** Formats any stored value as JSON. Bigints, `NaN` and infinities become strings, maps and sets arrays, and bytes Base64. */
export function jsonText(value: unknown, indentation?: number): string {
  return JSON.stringify(truncateValue(value), (_, nested: unknown) => toJsonValue(nested), indentation) ?? 'null'
}

function toJsonValue(value: unknown): unknown {
  if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value))) return String(value)
  if (value instanceof Map || value instanceof Set) return [...value]
  if (value instanceof Uint8Array) return Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64')
  return value
}
