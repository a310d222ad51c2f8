/** Limits of a distribution, in milliseconds. */
export interface Limits {
  readonly median: number
  readonly worst: number
}

/** The durations of all runs of one kind of failover. */
export interface Distribution {
  readonly name: string
  /** Milliseconds, the shortest first; at least one. */
  readonly sorted: readonly number[]
  readonly limits: Limits
}

/** @param millis in any order; at least one. */
export function distributionOf(name: string, millis: readonly number[], limits: Limits): Distribution {
  if (millis.length === 0) throw new Error(`${name}: nothing was measured`)
  return { name, sorted: [...millis].sort((a, b) => a - b), limits }
}

/** Returns the median. For an even number of runs it is the longer one of the two in the middle. */
export function medianOf({ sorted }: Distribution): number {
  return sorted[Math.floor(sorted.length / 2)]!
}

export function worstOf({ sorted }: Distribution): number {
  return sorted.at(-1)!
}

/** Returns a line for each exceeded limit. */
export function missesOf(distribution: Distribution): string[] {
  const { name, limits } = distribution
  const misses: string[] = []
  for (const [what, value, limit] of [
    ['median', medianOf(distribution), limits.median],
    ['worst', worstOf(distribution), limits.worst],
  ] as const) {
    if (value > limit) misses.push(`${name}: ${what} ${value.toFixed(0)} ms, limit ${limit} ms`)
  }

  return misses
}

/** Formats a distribution as lines of text. */
export function formatDistribution(distribution: Distribution): string[] {
  const { name, sorted, limits } = distribution
  const [least, median, worst] = [sorted[0]!, medianOf(distribution), worstOf(distribution)].map((millis) => millis.toFixed(0))
  return [
    `${name}, ${sorted.length} runs: `
      + `min ${least}, median ${median} (limit ${limits.median}), worst ${worst} ms (limit ${limits.worst})`,
    `  ${sorted.map((millis) => millis.toFixed(0)).join(' ')}`,
  ]
}
