import type { Random } from '@copycat/utils'

/** Repeatable random numbers (xorshift32). */
export function randomOf(seed: number): Random {
  let state = Math.max(1, (seed * 2_654_435_761) >>> 0)
  const integer = (below: number): number => {
    state ^= state << 13
    state ^= state >>> 17
    state ^= state << 5
    return (state >>> 0) % below
  }

  return {
    integer,
    float: () => integer(1 << 30) / (1 << 30),
    bytes: (length) => Uint8Array.from({ length }, () => integer(256)),
  }
}
