import { MalformedBytesError } from './errors.ts'

/** Native functions of the Node.js Buffer. They work with any Uint8Array, but browsers do not have them. */
interface NativeUtf8 {
  readonly utf8Slice: (this: Uint8Array, start: number, end: number) => string
  readonly utf8Write: (this: Uint8Array, text: string, at: number, length: number) => number
}

const native = globalThis.Buffer?.prototype as unknown as NativeUtf8 | undefined
/** Up to this many bytes, decoding in a JavaScript loop is faster than a call of native code. */
const shortBytes = 8
/** Up to this many characters, encoding in a JavaScript loop is faster than the several native calls that it replaces. */
const shortTextLength = 32
const encoder = new TextEncoder()
// The decoder must fail for invalid UTF-8: two engines might repair it differently.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/**
 * Decodes the text in UTF-8 from `start` to `end`.
 * @throws {RangeError} if the range is not within `bytes`.
 * @throws {MalformedBytesError} if the bytes are not UTF-8. They are never repaired.
 */
export function utf8FromBytes(bytes: Uint8Array, start = 0, end: number = bytes.length): string {
  if (!(start >= 0 && start <= end && end <= bytes.length))
    throw new RangeError(`the range ${start} to ${end} is not within ${bytes.length} bytes`)
  return utf8InRange(bytes, start, end, start)
}

/**
 * {@link utf8FromBytes} without checking the bounds.
 * @param place index of the first byte for error messages.
 */
export function utf8InRange(bytes: Uint8Array, start: number, end: number, place: number): string {
  if (end - start <= shortBytes) {
    const text = asciiFromBytes(bytes, start, end)
    if (text !== undefined) return text
  }

  if (native !== undefined) {
    const text = native.utf8Slice.call(bytes, start, end)
    // Native code replaces invalid bytes by U+FFFD. Without this character, the text is valid.
    if (!text.includes('\ufffd')) return text
  }

  return strictUtf8(bytes, start, end, place)
}

/** {@link utf8FromBytes} for engines without Buffer. The result is the same, but the bounds are not checked. */
export function strictUtf8(bytes: Uint8Array, start: number, end: number, place: number = start): string {
  try {
    return decoder.decode(unshared(bytes.subarray(start, end)))
  } catch (cause) {
    throw new MalformedBytesError(`bytes ${place} to ${place + end - start} are not UTF-8 (${String(cause)})`)
  }
}

/** Copies shared memory, because browsers do not decode or encode it: it could change meanwhile. */
function unshared(bytes: Uint8Array): Uint8Array {
  return bytes.buffer instanceof ArrayBuffer ? bytes : new Uint8Array(bytes)
}

/** Decodes ASCII bytes; returns `undefined` if any byte is 0x80 or above. */
function asciiFromBytes(bytes: Uint8Array, start: number, end: number): string | undefined {
  let text = ''
  for (let i = start; i < end; i++) {
    const byte = bytes[i]!
    if (byte >= 0x80) return undefined
    text += String.fromCharCode(byte)
  }
  return text
}

/** Returns the length of `text` in UTF-8. A lone surrogate counts as 3 bytes, those of its replacement U+FFFD. */
export function utf8Length(text: string): number {
  return native === undefined ? encoder.encode(text).length : globalThis.Buffer.byteLength(text)
}

/**
 * Writes `text` in UTF-8 at `at`, and returns its length in bytes. UTF-8 cannot represent a lone surrogate, so U+FFFD is written
 * instead. Use {@link isWellFormed} before if that matters.
 * @throws {RangeError} if the text does not fit; nothing is written then.
 */
export function writeUtf8(bytes: Uint8Array, at: number, text: string): number {
  const room = bytes.length - at
  if (!(at >= 0) || text.length > room || (text.length * 3 > room && utf8Length(text) > room)) {
    throw new RangeError(`the text does not fit at ${at} of ${bytes.length} bytes`)
  }

  if (native === undefined) return writeUtf8WithEncoder(bytes, at, text)
  return text.length === 0 ? 0 : native.utf8Write.call(bytes, text, at, room)
}

/** {@link writeUtf8} for engines without Buffer. The result is the same, but the bounds are not checked. */
export function writeUtf8WithEncoder(bytes: Uint8Array, at: number, text: string): number {
  if (bytes.buffer instanceof ArrayBuffer) return encoder.encodeInto(text, bytes.subarray(at)).written

  const encoded = encoder.encode(text)
  bytes.set(encoded, at)
  return encoded.length
}

/** Whether `text` is short and all its characters are below U+0080. */
export function isShortAscii(text: string): boolean {
  if (text.length > shortTextLength) return false
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) >= 0x80) return false
  }
  return true
}

/** Writes a text of characters below U+0080, without checking the bounds. */
export function writeAscii(bytes: Uint8Array, at: number, text: string): void {
  for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i)
}

/** Whether `text` has no lone surrogate, so that UTF-8 can represent it. */
export function isWellFormed(text: string): boolean {
  return text.isWellFormed()
}
