/**
 * Parses JSON that a person has typed, and refuses a number that would be stored as another, such as a 64-bit id. A fraction may
 * differ in its last digits, as it does in any program.
 * @throws {SyntaxError} for invalid JSON; {RangeError} for such a number, with a message for that person.
 */
export function parseExactJson(text: string): unknown {
  return JSON.parse(text, refuseRounded)
}

function refuseRounded(_key: string, value: unknown, { source = '' }: { readonly source?: string } = {}): unknown {
  if (typeof value !== 'number') return value

  const isRounded = /^-?\d+$/.test(source) ? !Number.isSafeInteger(value) : !keepsDigits(value, source)
  if (!isRounded) return value

  throw new RangeError(`The number ${source} cannot be stored exactly. Put it in quotes to store it as a string.`)
}

/** Whether a number shows the digits of its source again, as it is or at the source's precision. */
function keepsDigits(value: number, source: string): boolean {
  const digitsOf = (text: string): string => text.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '')
  const digits = digitsOf(source)
  const precision = Math.min(Math.max(digits.length, 1), 100)
  return Number.isFinite(value) && [String(value), value.toPrecision(precision)].some((text) => digitsOf(text) === digits)
}
