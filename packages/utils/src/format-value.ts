import { PortableSuppressedError } from './suppressed-error.ts'
import { temporalTypeOf } from './temporal-type.ts'

/** Marks the parts of a value that were left out. */
const ellipsis = '…'

/** Larger integers are shown by their length, because the time to convert them to digits grows faster than their size. */
const maxIntegerBits = 65_536

/** Deeper nesting is cut off. Shared references can nest objects deeply enough to overflow a printer's stack. */
const maxDepth = 200

/** Printers indent nested values. Beyond this nesting depth, the indentation counts toward `maxRepeatedLength`. */
const freeDepth = 10

/** Output budget for objects that are referenced more than once: this many characters, plus `repeatFactor` times the rest. */
const maxRepeatedLength = 100_000
const repeatFactor = 10

/**
 * Copies a value for printing, so that `JSON.stringify` and `util.inspect` need time only in proportion to its stored size. A
 * stored value of 12 KB whose parts refer to each other can otherwise print as gigabytes.
 *
 * The copy has `'…'` in place of cycles, of too many repetitions, and of all that follows `maxLength`. Of an integer with more
 * than 65,536 bits it has only the length. Errors and instances of classes become plain objects.
 * @param maxLength the copy is complete for at least this many printed characters.
 */
export function truncateValue(value: unknown, maxLength: number = Infinity): unknown {
  return new Truncation(maxLength).copy(value, false)
}

/**
 * Any value as one line of JSON for display, cut after `maxLength` characters. It stops reading the value when it has enough, so
 * it is safe for values that others have stored. It never throws.
 * @param indentation spaces for each level. With them, the text has several lines.
 */
export function formatValue(value: unknown, maxLength: number, indentation?: number): string {
  try {
    const text =
      JSON.stringify(truncateValue(value, maxLength), (_, part: unknown) => asJson(part), indentation)
      ?? (value === undefined ? 'undefined' : 'an object')
    return text.length > maxLength ? `${text.slice(0, maxLength)}${ellipsis}` : text
  } catch {
    // A getter or a proxy has thrown.
    return 'a value that cannot be shown'
  }
}

/**
 * Like {@link formatValue}, but what JSON would turn into `null` or leave out is written as in JavaScript, such as `NaN`. The two
 * are apart because the text of `formatValue` can become replicated state.
 */
export function displayValue(value: unknown, maxLength: number, indentation: number = 0): string {
  try {
    const text = print(truncateValue(value, maxLength), ' '.repeat(indentation), indentation === 0 ? '' : '\n')
    return text.length > maxLength ? `${text.slice(0, maxLength)}${ellipsis}` : text
  } catch {
    // A getter or a proxy has thrown.
    return 'a value that cannot be shown'
  }
}

/** @param margin the line break and the indentation of the value's own line. */
function print(value: unknown, indent: string, margin: string): string {
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value === 'number') return Object.is(value, -0) ? '-0' : String(value)
  if (value instanceof Date && Number.isNaN(value.getTime())) return String(value)

  const json = asJson(value)
  if (typeof json !== 'object' || json === null || typeof (json as { toJSON?: unknown }).toJSON === 'function')
    return JSON.stringify(json) ?? 'undefined'

  const inner = margin + indent
  const colon = indent === '' ? ':' : ': '
  const parts = Array.isArray(json)
    ? json.map((item) => print(item, indent, inner))
    : Object.entries(json).map(([key, field]) => `${JSON.stringify(key)}${colon}${print(field, indent, inner)}`)

  const content = parts.length === 0 ? '' : `${inner}${parts.join(`,${inner}`)}${margin}`
  return Array.isArray(json) ? `[${content}]` : `{${content}}`
}

function asJson(value: unknown): unknown {
  if (typeof value === 'bigint' || value instanceof RegExp) return String(value)
  if (value instanceof Map || value instanceof Set) return [...value]
  return isBinary(value) ? `${value.byteLength} bytes` : value
}

/** Stands in for a Temporal value, of which `util.inspect` would show only the class. */
function printedAs(text: string): object {
  return { toJSON: () => text, [Symbol.for('nodejs.util.inspect.custom')]: () => text }
}

function isBinary(value: unknown): value is ArrayBuffer | ArrayBufferView {
  return value instanceof ArrayBuffer || ArrayBuffer.isView(value)
}

class Truncation {
  private remaining: number
  private remainingForRepeats = maxRepeatedLength
  private readonly seen = new Set<object>()
  private readonly ancestors = new Set<object>()

  constructor(maxLength: number) {
    this.remaining = maxLength
  }

  /** @param isRepeat whether the value is inside of an object that was copied before. */
  copy(value: unknown, isRepeat: boolean): unknown {
    if (typeof value === 'string') return this.copyText(value, isRepeat)
    if (typeof value === 'bigint') return this.copyInteger(value, isRepeat)
    if (typeof value !== 'object' || value === null) {
      this.charge(1, isRepeat)
      return value
    }

    const repeats = isRepeat || this.seen.has(value)
    if (this.available(repeats) <= 0 || this.ancestors.has(value) || this.ancestors.size >= maxDepth) return ellipsis

    this.charge(1, repeats)
    this.seen.add(value)
    this.ancestors.add(value)
    const copy = this.copyObject(value, repeats)
    this.ancestors.delete(value)
    return copy
  }

  private copyText(text: string, isRepeat: boolean): string {
    const available = Math.max(0, this.available(isRepeat))
    this.charge(text.length + 1, isRepeat)
    return text.length > available ? `${text.slice(0, available)}${ellipsis}` : text
  }

  private copyInteger(integer: bigint, isRepeat: boolean): unknown {
    // Measure the size in hexadecimal, because that conversion takes linear time, unlike decimal.
    const digits = (integer < 0n ? -integer : integer).toString(16)
    const bits = 4 * (digits.length - 1) + Number.parseInt(digits[0]!, 16).toString(2).length
    this.charge(digits.length, isRepeat)
    return bits > maxIntegerBits ? `an integer of ${bits} bits` : integer
  }

  private copyObject(value: object, isRepeat: boolean): unknown {
    if (value instanceof Date) return value
    if (temporalTypeOf(value) !== undefined) return printedAs((value as Temporal.Instant).toString())
    if (isBinary(value) || value instanceof RegExp || value instanceof URL) {
      // These values are not truncated. Charge their size only to the budget for repeated objects.
      this.chargeRepeats(isBinary(value) ? value.byteLength : String(value).length, isRepeat)
      return value
    }

    const item = (each: unknown): unknown => this.copy(each, isRepeat)
    const entry = ([key, each]: readonly [unknown, unknown]): [unknown, unknown] => [item(key), item(each)]
    const rest: [unknown, unknown] = [ellipsis, ellipsis]
    if (Array.isArray(value)) return this.copyAll(value, item, ellipsis, isRepeat)
    if (value instanceof Set) return new Set(this.copyAll(value, item, ellipsis, isRepeat))
    if (value instanceof Map) return new Map(this.copyAll(value, entry, rest, isRepeat))

    const fields: [string, unknown][] = Object.entries(value)
    // Charge for the fields even if none is copied, because listing them took time.
    this.chargeRepeats(fields.length, isRepeat)
    if (value instanceof Error) fields.unshift(['name', value.name], ['message', value.message])
    if (value instanceof Error && value.cause !== undefined) fields.push(['cause', value.cause])
    if (value instanceof PortableSuppressedError) fields.push(['suppressed', value.suppressed], ['error', value.error])
    return Object.fromEntries(this.copyAll(fields, entry, rest, isRepeat))
  }

  private copyAll<T, Copy>(parts: Iterable<T>, copy: (part: T) => Copy, rest: Copy, isRepeat: boolean): Copy[] {
    const copies: Copy[] = []
    const indentation = Math.max(0, this.ancestors.size - freeDepth)
    for (const part of parts) {
      if (this.available(isRepeat || indentation > 0) <= 0) return [...copies, rest]
      this.chargeRepeats(indentation, true)
      copies.push(copy(part))
    }
    return copies
  }

  private available(isRepeat: boolean): number {
    return isRepeat ? Math.min(this.remaining, this.remainingForRepeats) : this.remaining
  }

  private charge(length: number, isRepeat: boolean): void {
    this.remaining -= length
    this.chargeRepeats(length, isRepeat)
  }

  private chargeRepeats(length: number, isRepeat: boolean): void {
    this.remainingForRepeats += isRepeat ? -length : repeatFactor * length
  }
}
