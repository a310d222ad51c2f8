import { ascending, middle } from './median.ts'

/** How many figures make up each of the two spans that are compared. A single figure is too noisy to show a trend. */
const span = 4

/** The rate is steady once the medians of two consecutive spans differ by at most this fraction. */
const tolerance = 0.05

/** On a noisy machine, the rate may never be steady. */
export const maxWarmUpFigures = 30

/**
 * Runs a workload until its rate is steady. A rate can rise for many seconds while the code is being compiled, and it can fall
 * once a store starts to take snapshots and to collect garbage.
 * @param take runs the workload for about a second, and returns its rate.
 * @param maxFigures how often to run it at most.
 */
export async function warmUp(take: () => Promise<number>, maxFigures: number): Promise<void> {
  const rates: number[] = []
  do rates.push(await take())
  while (rates.length < maxFigures && !isSteady(rates))
}

function isSteady(rates: readonly number[]): boolean {
  if (rates.length < 2 * span) return false
  const [earlier, later] = [rates.slice(-2 * span, -span), rates.slice(-span)].map((part) => middle(ascending(part)))
  return Math.abs(later! - earlier!) <= tolerance * earlier!
}
