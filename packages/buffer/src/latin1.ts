/** Native functions of the Node.js Buffer. They work with any Uint8Array, but browsers do not have them. */
interface NativeLatin1 {
  readonly latin1Slice: (this: Uint8Array, start: number, end: number) => string
  readonly latin1Write: (this: Uint8Array, text: string, at: number, length: number) => number
}

const native = globalThis.Buffer?.prototype as unknown as NativeLatin1 | undefined
// Longer argument lists overflow the stack of some engines.
const chunkLength = 4096
/** Most results of commands are this short. */
const shortLength = 8

/**
 * Converts the bytes from `start` to `end` to a string with one character (U+0000 to U+00FF) for each byte. Use this for opaque
 * keys and values: the string is compact, immutable, usable as a Map key, and independent of the original memory.
 * @throws {RangeError} if the range is not within `bytes`.
 */
export function latin1FromBytes(bytes: Uint8Array, start = 0, end: number = bytes.length): string {
  if (!(start >= 0 && start <= end && end <= bytes.length))
    throw new RangeError(`the range ${start} to ${end} is not within ${bytes.length} bytes`)

  if (end - start <= shortLength) return shortLatin1(bytes, start, end - start)
  return native === undefined ? latin1InChunks(bytes, start, end) : native.latin1Slice.call(bytes, start, end)
}

/** Takes a third of the time of native code, or of a loop. */
function shortLatin1(bytes: Uint8Array, start: number, length: number): string {
  const at = (index: number): number => (index < length ? bytes[start + index]! : 0)
  if (length <= 1) return length === 0 ? '' : String.fromCharCode(at(0))

  return String.fromCharCode(at(0), at(1), at(2), at(3), at(4), at(5), at(6), at(7)).slice(0, length)
}

/** `latin1FromBytes` for engines without Buffer. The result is the same, but the bounds are not checked. */
export function latin1InChunks(bytes: Uint8Array, start: number, end: number): string {
  let text = ''
  for (let at = start; at < end; at += chunkLength) {
    text += String.fromCharCode(...bytes.subarray(at, Math.min(at + chunkLength, end)))
  }
  return text
}

/**
 * Writes one byte for each character of `text`, and returns their number. This is the inverse of `latin1FromBytes`. The
 * caller must only pass strings that came from bytes: of a character above U+00FF, only the low byte is written.
 * @throws {RangeError} if `text` does not fit.
 */
export function writeLatin1(bytes: Uint8Array, at: number, text: string): number {
  const length = text.length
  if (!(at >= 0 && at + length <= bytes.length)) throw new RangeError(`no space for ${length} bytes at ${at} of ${bytes.length}`)

  // For short texts, the loop is cheaper than a call of native code.
  if (native === undefined || length < 16) writeLatin1InLoop(bytes, at, text)
  else native.latin1Write.call(bytes, text, at, length)
  return length
}

/** `writeLatin1` for engines without Buffer. The result is the same, but the bounds are not checked. */
export function writeLatin1InLoop(bytes: Uint8Array, at: number, text: string): void {
  for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i)
}
