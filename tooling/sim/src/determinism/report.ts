import { align } from '../table.ts'

/** Runs made in one way, compared with the first time that they were made. */
export interface Comparison {
  readonly way: string
  readonly seeds: number
  /** Seeds whose runs differ, or did not end. */
  readonly differing: readonly number[]
  /** Whether they must differ, because they have planted randomness. */
  readonly mustDiffer: boolean
}

/** Whether the result is the expected one. */
export function isAsItMustBe({ seeds, differing, mustDiffer }: Comparison): boolean {
  return differing.length === (mustDiffer ? seeds : 0)
}

/** The comparisons as lines of text. */
export function formatComparisons(comparisons: readonly Comparison[]): string[] {
  return align([
    ['', 'seeds', 'differ', ''],
    ...comparisons.map((comparison) => {
      const { way, seeds, differing, mustDiffer } = comparison
      const problem = mustDiffer ? 'all must differ' : differing.slice(0, 10).join(', ')
      const verdict = isAsItMustBe(comparison) ? 'ok' : `WRONG: ${problem}`
      return [way, String(seeds), String(differing.length), verdict]
    }),
  ])
}
