/**
 * Maps the names of operations to values. `find` looks up the bytes of a name without making a string, because every command
 * needs this look-up. Names are ASCII.
 */
export class OperationTable<T> {
  private names = NameIndex.empty
  private readonly values: T[] = []

  /** @returns false when the name is taken; then nothing changes. */
  add(name: string, value: T): boolean {
    if (this.names.numberOf(name) !== undefined) return false

    this.names = this.names.with(name)
    this.values.push(value)
    return true
  }

  named(name: string): T | undefined {
    const number = this.names.numberOf(name)
    return number === undefined ? undefined : this.values[number]
  }

  /**
   * Finds the value of the name at `start`: a u8 length, then the name. Undefined when the name is unknown or goes beyond `end`.
   */
  find(bytes: Uint8Array, start: number, end: number): T | undefined {
    const number = this.names.find(bytes, start, end)
    return number === undefined ? undefined : this.values[number]
  }
}

interface Entry {
  /** The length and the name, as in an encoded operation. */
  readonly bytes: Uint8Array
  readonly number: number
}

/**
 * Numbers names in the order in which they were added. Tables with the same names share one index: a server may have thousands of
 * state machines of a few types.
 */
class NameIndex {
  static readonly empty: NameIndex = new NameIndex([])

  private readonly names: readonly string[]
  private readonly byName: ReadonlyMap<string, number>
  /** Built on the first look-up, because most indexes are only intermediate results of {@link with} and are never searched. */
  private byHash: Map<number, Entry[]> | undefined
  /** Cache for {@link with}: for each added name, the resulting index. */
  private readonly longer = new Map<string, NameIndex>()
  /** The entry that was found last. Most operations have the same name as the one before. */
  private latest: Entry | undefined

  private constructor(names: readonly string[]) {
    this.names = names
    this.byName = new Map(names.map((name, number) => [name, number]))
  }

  with(name: string): NameIndex {
    return this.longer.getOrInsertComputed(name, () => new NameIndex([...this.names, name]))
  }

  numberOf(name: string): number | undefined {
    return this.byName.get(name)
  }

  find(bytes: Uint8Array, start: number, end: number): number | undefined {
    const nameEnd = start + 1 + (bytes[start] ?? 0)
    if (start >= end || nameEnd > end) return undefined

    if (this.latest === undefined || !isAt(this.latest.bytes, bytes, start, nameEnd)) {
      this.byHash ??= this.groupByHash()
      const candidates = this.byHash.get(hashOf(bytes, start, nameEnd))
      this.latest = candidates?.find((entry) => isAt(entry.bytes, bytes, start, nameEnd))
    }

    return this.latest?.number
  }

  private groupByHash(): Map<number, Entry[]> {
    const byHash = new Map<number, Entry[]>()
    for (const [number, name] of this.names.entries()) {
      const bytes = Uint8Array.from([name.length, ...Array.from(name, (character) => character.charCodeAt(0))])
      const hash = hashOf(bytes, 0, bytes.length)
      byHash.set(hash, [...(byHash.get(hash) ?? []), { bytes, number }])
    }

    return byHash
  }
}

function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0
  for (let offset = start; offset < end; offset++) hash = (Math.imul(hash, 31) + bytes[offset]!) & 0x3fff_ffff
  return hash
}

function isAt(name: Uint8Array, bytes: Uint8Array, start: number, end: number): boolean {
  if (name.length !== end - start) return false
  for (let offset = 0; offset < name.length; offset++) if (name[offset] !== bytes[start + offset]) return false
  return true
}
