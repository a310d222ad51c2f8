/**
 * Identifies how this release hashes state. The log stores hashes, and a member that computes a different one stops, so raise
 * this number with any change that gives the same state another hash: here, in the executor, in sessions or in a built-in
 * resource. Members skip hashes in other formats.
 * @experimental
 */
export const hashFormat: number = 1

/**
 * Snapshot chunks that carry the hash of the captured state, so that it can be read without encoding them. The server takes them
 * lazily, so they must not show later changes of the state.
 */
export interface HashedChunks extends IterableIterator<Uint8Array> {
  /** Hash of the captured state. Read either this or the chunks, because reading the hash may end the iteration. */
  readonly stateHash: number
}

/** Characters of a string that are hashed by default. */
// Decides the state hash.
const charactersDefault = 256

/** For a snapshot without a {@link HashedChunks.stateHash}, about this many of its first bytes are hashed. */
// Decides the state hash.
const maxSnapshotBytes = 64 * 1024

const bits = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8))

/** Combines two hashes or numbers of 32 bits to one. Their order matters. */
export function mixHash(a: number, b: number): number {
  let hash = Math.imul(a ^ (b + 0x9e37_79b9), 0x85eb_ca6b)
  hash = Math.imul(hash ^ (hash >>> 15), 0xc2b2_ae35)
  return hash ^ (hash >>> 13)
}

/** A 32-bit hash of any number. */
export function hashNumber(value: number): number {
  if ((value | 0) === value) return value
  if (Number.isSafeInteger(value)) return mixHash(value | 0, Math.floor(value / 2 ** 32))
  // The language leaves the bits of NaN, and the last digit of `String(value)`, to the engine.
  if (Number.isNaN(value)) return 0x7ff8_0000

  bits.setFloat64(0, value)
  return mixHash(bits.getInt32(0), bits.getInt32(4))
}

/**
 * A 32-bit hash of a string. Below `maxCharacters` * 2, all characters are hashed. Of a longer string, about `maxCharacters`
 * evenly spaced ones are sampled, so that large values stay cheap.
 */
export function hashText(text: string, maxCharacters: number = charactersDefault): number {
  const { length } = text
  const step = length > maxCharacters ? Math.floor(length / maxCharacters) : 1
  let hash = length
  for (let offset = 0; offset < length; offset += step) hash = Math.imul(hash ^ text.charCodeAt(offset), 0x0100_0193)
  return hash
}

/** A 32-bit hash of all the bytes. */
export function hashBytes(bytes: Uint8Array): number {
  const whole = bytes.length & ~3
  let hash = bytes.length
  let offset = 0
  for (; offset < whole; offset += 4) {
    hash = Math.imul(
      hash ^ (bytes[offset]! | (bytes[offset + 1]! << 8) | (bytes[offset + 2]! << 16) | (bytes[offset + 3]! << 24)),
      0x85eb_ca6b,
    )
    hash ^= hash >>> 15
  }

  for (; offset < bytes.length; offset++) hash = Math.imul(hash ^ bytes[offset]!, 0x0100_0193)
  return hash
}

/**
 * The hash of the state that a snapshot holds. It consumes the chunks, so pass a snapshot that is not needed otherwise.
 *
 * Chunks without a hash of their own must be equal for equal states, as `Snapshottable` demands.
 */
export function hashSnapshot(chunks: Iterable<Uint8Array>): number {
  const iterator = chunks[Symbol.iterator]()
  const { stateHash } = iterator as Partial<HashedChunks>

  let hash = stateHash ?? 0
  if (stateHash === undefined) {
    for (let bytes = 0; bytes < maxSnapshotBytes;) {
      const step = iterator.next()
      if (step.done === true) return hash
      hash = mixHash(hash, hashBytes(step.value))
      bytes += step.value.length
    }
  }

  iterator.return?.()
  return hash
}
