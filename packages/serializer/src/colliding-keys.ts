import { SerializationError } from './errors.ts'

/** Up to this many keys are not checked: even if all collide, adding them takes no noticeable time. */
// Decides replicated state.
const harmlessCount = 128
/** Hash collisions (key comparisons) allowed per key, on average. Ordinary keys cause less than one. */
// Decides replicated state.
const comparisonsPerKey = 8
const twoTo32 = 0x1_0000_0000

const eight = new DataView(new ArrayBuffer(8))

/**
 * Refuses keys of a Map or Set that the engine could only add in quadratic time. V8 hashes strings with a secret, but numbers and
 * bigints without one, so that anybody can find thousands of them with the same hash. The result depends on the keys alone.
 * @param parts the keys are every `step`th part from the second on.
 * @throws {SerializationError}
 */
export function checkHashes(parts: readonly unknown[], step: number): void {
  const count = (parts.length - 1) / step
  if (count <= harmlessCount) return

  const chains = new Uint32Array(2 ** Math.floor(Math.log2(count)))
  let comparisons = 0
  for (let i = 1; i < parts.length; i += step) {
    const key = parts[i]
    if (typeof key !== 'number' && typeof key !== 'bigint') continue

    const bucket = hashOf(key) & (chains.length - 1)
    comparisons += chains[bucket]!
    chains[bucket]! += 1
  }

  if (comparisons > count * comparisonsPerKey)
    throw new SerializationError(`too many of the ${count} numbers in a Map or Set have the same hash`)
}

/** The hash of a number or bigint in V8. */
function hashOf(key: number | bigint): number {
  if (typeof key === 'bigint') eight.setBigUint64(0, BigInt.asUintN(64, key < 0n ? -key : key))
  else if (key === (key | 0)) return shortHash(key)
  else eight.setFloat64(0, key)
  return longHash(eight.getUint32(0), eight.getUint32(4))
}

/** V8's hash function for 32-bit integers. */
function shortHash(key: number): number {
  let hash = Math.imul(key, 0x7fff) - 1
  hash ^= hash >>> 12
  hash = Math.imul(hash, 5)
  hash ^= hash >>> 4
  hash = Math.imul(hash, 2057)
  return hash ^ (hash >>> 16)
}

/** V8's hash function for 64-bit integers, given as two 32-bit halves. Only the lower half of the result is needed. */
function longHash(upperHalf: number, lowerHalf: number): number {
  let high = upperHalf
  let low = lowerHalf
  for (const [factor, less, shift] of longSteps) {
    // The product is below 2^53, so the floating-point multiplication is exact.
    const product = low * factor - less
    const upper = Math.imul(high, factor) + Math.floor(product / twoTo32)
    const lower = product >>> 0
    low = (lower ^ ((upper << (32 - shift)) | (lower >>> shift))) >>> 0
    high = (upper ^ (upper >>> shift)) >>> 0
  }
  return low
}

/** The rounds of `longHash` as [factor, subtrahend, shift]: multiply, subtract, then XOR the result with itself shifted right. */
const longSteps = [
  [0x3ffff, 1, 31],
  [21, 0, 11],
  [65, 0, 22],
] as const
