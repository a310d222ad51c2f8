import type { SeededRandom } from '@copycat/utils/testing'

/** How long a packet travels over a link, in virtual microseconds. */
export interface Latency {
  readonly leastMicros: number
  /** A random addition for every packet, uniform from 0 to this value. */
  readonly spreadMicros: number
  /** How many of 1000 packets take longer. */
  readonly tailPerMille: number
  /** The longest extra time of those packets, at least 1. All orders of magnitude are equally likely. */
  readonly maxTailMicros: number
}

/** A quiet network of one data centre. */
export const defaultLatency: Latency = Object.freeze({
  leastMicros: 50,
  spreadMicros: 150,
  tailPerMille: 10,
  maxTailMicros: 20_000,
})

/** Draws one latency of at least 1 microsecond: nothing arrives at the moment at which it is sent. */
export function drawLatency(latency: Latency, random: SeededRandom): number {
  const usual = Math.max(1, latency.leastMicros + random.integer(latency.spreadMicros + 1))
  if (latency.tailPerMille === 0 || !random.chance(latency.tailPerMille, 1000)) return usual
  return usual + random.logBetween(1, latency.maxTailMicros)
}
