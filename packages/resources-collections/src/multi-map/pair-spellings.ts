import { maxVarintBytes, readVarint, varintLength, writeVarint } from '@copycat/buffer'
import { canonicalForm, mayHaveSpellings, type KeyFormat, KeyTable, opaqueBytes, opaqueText, Spellings } from '@copycat/kit'

/** Estimated bytes of memory of one key in a `KeyTable`, without its characters. */
const countBytes = 80

/** The pairs of a multimap. A key without a value, which is how a key is sent and subscribed to, also has this format. */
export const pairFormat: KeyFormat = {
  mayHaveSpellings(pair) {
    const bounds = keyBoundsOf(pair)
    return (
      bounds !== undefined && (mayHaveSpellings(pair.charCodeAt(bounds.start)) || mayHaveSpellings(pair.charCodeAt(bounds.end)))
    )
  },
  canonicalForm(pair) {
    const bounds = keyBoundsOf(pair)
    if (bounds === undefined) return pair

    const key = canonicalForm(pair.slice(bounds.start, bounds.end))
    const length = new Uint8Array(varintLength(key.length))
    writeVarint(length, 0, key.length)
    return opaqueText(length) + key + canonicalForm(pair.slice(bounds.end))
  },
}

/** Where the key of a pair starts and ends; undefined if the pair is malformed. */
function keyBoundsOf(pair: string): { readonly start: number; readonly end: number } | undefined {
  const length = keyLengthOf(pair)
  if (length === undefined) return undefined

  const start = varintLength(length)
  return start + length <= pair.length ? { start, end: start + length } : undefined
}

function keyLengthOf(pair: string): number | undefined {
  const first = pair.charCodeAt(0)
  if (first < 0x80) return first

  const head = opaqueBytes(pair.slice(0, maxVarintBytes))
  try {
    return readVarint(head, 0, head.length)
  } catch {
    return undefined
  }
}

/** The spellings of a multimap's pairs, and those of their keys alone. */
export class PairSpellings extends Spellings {
  readonly keys: Spellings = new Spellings(pairFormat)
  /** How many pairs each key in {@link keys} has. */
  private readonly counts = new KeyTable<number>()
  private countedBytes = 0

  constructor() {
    super(pairFormat)
  }

  override add(pair: string): void {
    super.add(pair)
    if (!this.mayHaveOthers(pair)) return

    const key = keyOf(pair)
    const count = this.counts.get(key) ?? 0
    if (count === 0 && pairFormat.canonicalForm(key) === key) return

    this.counts.set(key, count + 1)
    if (count > 0) return

    this.keys.add(key)
    this.countedBytes += countBytes + key.length
  }

  override delete(pair: string): void {
    super.delete(pair)
    if (this.counts.size === 0) return

    const key = keyOf(pair)
    const count = this.counts.get(key) ?? 0
    if (count > 1) this.counts.set(key, count - 1)
    if (count !== 1) return

    this.counts.delete(key)
    this.keys.delete(key)
    this.countedBytes -= countBytes + key.length
  }

  override clear(): void {
    super.clear()
    this.keys.clear()
    this.counts.clear()
    this.countedBytes = 0
  }

  override memoryBytes(): number {
    return super.memoryBytes() + this.keys.memoryBytes() + this.countedBytes
  }
}

/** The first part of a pair, which has its key. */
export function keyOf(pair: string): string {
  return pair.slice(0, keyBoundsOf(pair)?.end)
}
