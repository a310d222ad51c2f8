import { builtinIds } from './format.ts'
import { markType } from './messagepack.ts'

/** The bytes before the content of a `Mark`. */
const markPrefix = String.fromCharCode(0xd4, markType, 0)

/** The bytes of one element of the arrays of floats, by their ids. */
// Decides replicated state.
const floatWidths: Readonly<Record<number, number>> = {
  [builtinIds.float16Array]: 2,
  [builtinIds.float32Array]: 4,
  [builtinIds.float64Array]: 8,
}

/** A value that is nested deeper has only one spelling. The serializer's default limit is 100. */
// Decides replicated state.
const maxDepth = 128

/**
 * Returns the same bytes for all serialized values that differ only in the sign of their zeros, or in the order of their
 * properties or of the entries of a `Map` or `Set`. It needs no registered classes, so all members agree on it.
 *
 * Malformed bytes stay as they are. So do the bytes that a class writes itself, and a value with back-references, whose numbers
 * depend on the order.
 * @param bytes one character for each byte, as from `opaqueText`.
 * @experimental
 */
export function canonicalForm(bytes: string): string {
  return formOf(bytes, false)
}

/**
 * Whether two serialized values have the same {@link canonicalForm}.
 * @param isOrdered whether the entries of each `Map` and `Set` must also have the same order.
 * @experimental
 */
export function isSameValue(a: string, b: string, isOrdered: boolean = false): boolean {
  return a === b || formOf(a, isOrdered) === formOf(b, isOrdered)
}

function formOf(bytes: string, isOrdered: boolean): string {
  const token = bytes.charCodeAt(0)
  return token !== 0 && mayHaveSpellings(token) ? new Canonicalizer(bytes, isOrdered).run() : bytes
}

/**
 * Whether a serialized value that starts with this byte may equal one with other bytes: it is an object, an array, a mark
 * or zero.
 * @experimental
 */
export function mayHaveSpellings(token: number): boolean {
  return token === 0 || token === 0xd4 || isArray(token) || isObject(token)
}

/** Reads one value. Each method that reads a part returns its canonical form, or undefined if it has that form already. */
class Canonicalizer {
  private readonly bytes: string
  private readonly isOrdered: boolean
  private offset = 0

  constructor(bytes: string, isOrdered: boolean) {
    this.bytes = bytes
    this.isOrdered = isOrdered
  }

  run(): string {
    const changed = this.value(0)
    return changed === undefined || this.hasFailed ? this.bytes : changed + this.bytes.slice(this.offset)
  }

  /** Reading beyond the end stops all loops, and so does {@link fail}. */
  private get hasFailed(): boolean {
    return this.offset > this.bytes.length
  }

  private fail(): undefined {
    this.offset = Infinity
    return undefined
  }

  private value(depth: number): string | undefined {
    const { bytes, offset } = this
    if (offset >= bytes.length || depth > maxDepth) return this.fail()

    const token = bytes.charCodeAt(offset)
    if (bytes.startsWith(markPrefix, offset)) return this.mark(depth)
    if (isArray(token)) return this.array(depth)
    if (isObject(token)) return this.object(depth)

    this.skipScalar()
    return undefined
  }

  /** Like {@link value}, but always returns the bytes. */
  private part(depth: number): string {
    const start = this.offset
    return this.value(depth) ?? this.bytes.slice(start, this.offset)
  }

  private array(depth: number): string | undefined {
    const pieces: string[] = []
    let copied = this.offset

    for (let left = this.count(); left > 0 && !this.hasFailed; left--) {
      const start = this.offset
      const changed = this.value(depth + 1)
      if (changed === undefined) continue

      pieces.push(this.bytes.slice(copied, start), changed)
      copied = this.offset
    }

    return pieces.length === 0 ? undefined : pieces.join('') + this.bytes.slice(copied, this.offset)
  }

  private object(depth: number): string | undefined {
    const start = this.offset
    const count = this.count()
    const header = this.bytes.slice(start, this.offset)
    return this.ifChanged(
      start,
      header
        + this.groups(count * 2, 2, depth)
          .sort()
          .join(''),
    )
  }

  private mark(depth: number): string | undefined {
    const start = this.offset
    this.offset += markPrefix.length

    const token = this.bytes.charCodeAt(this.offset)
    if (!isArray(token)) {
      this.skipScalar()
      return token === 0 ? '\x00' : undefined
    }

    // The first item names the type. Only the serializer's own ids, from 128 to 255, are encoded as a `uint 8`.
    const count = this.count() - 1
    const id = this.bytes.charCodeAt(this.offset) === 0xcc ? this.bytes.charCodeAt(this.offset + 1) : undefined
    this.skipScalar()
    if (count < 0 || id === builtinIds.reference) return this.fail()

    const header = this.bytes.slice(start, this.offset)
    return this.ifChanged(start, header + this.contents(id, count, depth).join(''))
  }

  private contents(id: number | undefined, count: number, depth: number): string[] {
    if (id === builtinIds.set || id === builtinIds.map) {
      const entries = this.groups(count, id === builtinIds.set ? 1 : 2, depth)
      return this.isOrdered ? entries : entries.sort()
    }

    // A registered class has names and values of fields, or one pair for its bytes.
    if (id === undefined || id === builtinIds.object) return this.groups(count, 2, depth).sort()

    const parts = this.groups(count, 1, depth)
    const width = floatWidths[id]
    return width === undefined ? parts : parts.map((part) => withoutNegativeZeros(part, width))
  }

  /** Reads `count` values, and joins each `size` of them. */
  private groups(count: number, size: 1 | 2, depth: number): string[] {
    if (count % size !== 0) this.fail()

    const groups: string[] = []
    for (let left = count; left > 0 && !this.hasFailed; left -= size)
      groups.push(size === 1 ? this.part(depth + 1) : this.part(depth + 1) + this.part(depth + 1))
    return groups
  }

  private ifChanged(start: number, canonical: string): string | undefined {
    return canonical === this.bytes.slice(start, this.offset) ? undefined : canonical
  }

  /** Reads the header of an array or an object, and returns its number of entries. */
  private count(): number {
    const token = this.unsigned(1)
    return token < 0xa0 ? token & 0x0f : this.unsigned(2 << (token & 1))
  }

  private skipScalar(): void {
    const length = this.lengthAfter(this.unsigned(1))
    this.offset += length
  }

  /** Reads the length prefix of a scalar, if it has one, and returns how many bytes follow. */
  private lengthAfter(token: number): number {
    if (token < 0x80 || token >= 0xe0 || token === 0xc0 || token === 0xc2 || token === 0xc3) return 0
    if (token >= 0xa0 && token < 0xc0) return token & 0x1f
    if (token >= 0xc4 && token <= 0xc6) return this.unsigned(1 << (token - 0xc4))
    if (token >= 0xc7 && token <= 0xc9) return 1 + this.unsigned(1 << (token - 0xc7))
    if (token >= 0xca && token <= 0xd3) return 1 << (token & 3)
    if (token >= 0xd4 && token <= 0xd8) return 1 + (1 << (token - 0xd4))
    if (token >= 0xd9 && token <= 0xdb) return this.unsigned(1 << (token - 0xd9))
    return Infinity
  }

  private unsigned(width: number): number {
    const start = this.offset
    this.offset += width
    if (this.hasFailed) return 0

    let value = 0
    for (let index = start; index < this.offset; index++) value = value * 0x100 + this.bytes.charCodeAt(index)
    return value
  }
}

function isArray(token: number): boolean {
  return (token >= 0x90 && token < 0xa0) || token === 0xdc || token === 0xdd
}

function isObject(token: number): boolean {
  return (token >= 0x80 && token < 0x90) || token === 0xde || token === 0xdf
}

/** @param binary a MessagePack byte string of little-endian floats. */
function withoutNegativeZeros(binary: string, width: number): string {
  const zero = '\x00'.repeat(width)
  const negativeZero = `${zero.slice(1)}\x80`
  const token = binary.charCodeAt(0)
  if (token < 0xc4 || token > 0xc6) return binary

  const pieces: string[] = []
  let copied = 0
  for (let offset = 1 + (1 << (token - 0xc4)); offset < binary.length; offset += width) {
    if (!binary.startsWith(negativeZero, offset)) continue

    pieces.push(binary.slice(copied, offset), zero)
    copied = offset + width
  }
  return pieces.join('') + binary.slice(copied)
}
