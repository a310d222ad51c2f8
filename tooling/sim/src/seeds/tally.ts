import type { FaultClass, ProfileName } from '../simulator/index.ts'
import type { Outcome } from '../pool/job.ts'
import { median } from '../table.ts'

/** How often a class of faults happened, and in how many runs it was enabled. */
export interface FaultTally {
  readonly happened: number
  readonly enabled: number
}

/** Sums over many runs. */
export interface Totals {
  readonly seeds: number
  /** The numbers of additional runs in other profiles. Only their failures and their coverage count here. */
  readonly extraRuns?: ReadonlyMap<ProfileName, number>
  /** Virtual milliseconds. */
  readonly millis: number
  readonly cpuMicros: number
  readonly events: number
  readonly acknowledged: number
  readonly failed: number
  readonly unknown: number
  readonly leaderChanges: { readonly least: number; readonly median: number; readonly most: number }
  /** The classes that were enabled in at least one run. */
  readonly faults: ReadonlyMap<FaultClass, FaultTally>
  /** Branches that were reached, and in how many runs. */
  readonly coverage: ReadonlyMap<string, number>
  /** In the order of their seeds. */
  readonly failures: readonly Outcome[]
}

/** Adds up runs in any order. */
export class Tally {
  private readonly sums = { seeds: 0, millis: 0, cpuMicros: 0, events: 0, acknowledged: 0, failed: 0, unknown: 0 }
  private readonly leaderChanges: number[] = []
  private readonly faults = new Map<FaultClass, { happened: number; enabled: number }>()
  private readonly coverage = new Map<string, number>()
  private readonly failures: Outcome[] = []
  private readonly extraRuns = new Map<ProfileName, number>()

  get seeds(): number {
    return this.sums.seeds
  }

  get failed(): number {
    return this.failures.length
  }

  add(outcome: Outcome): void {
    const { job, summary, failure } = outcome
    this.sums.seeds += 1
    if (failure !== undefined) this.failures.push(outcome)
    if (summary === undefined) return

    for (const sum of ['millis', 'cpuMicros', 'events', 'acknowledged', 'failed', 'unknown'] as const)
      this.sums[sum] += summary[sum]
    this.leaderChanges.push(summary.leaderChanges)

    for (const fault of job.options.faults) {
      const tally = this.faults.get(fault) ?? { happened: 0, enabled: 0 }
      this.faults.set(fault, { happened: tally.happened + (summary.faults[fault] ?? 0), enabled: tally.enabled + 1 })
    }
    for (const name of summary.coverage) increment(this.coverage, name)
  }

  addExtra(outcome: Outcome): void {
    increment(this.extraRuns, outcome.job.options.profile)
    if (outcome.failure !== undefined) this.failures.push(outcome)

    for (const name of outcome.summary?.coverage ?? []) increment(this.coverage, name)
  }

  totals(): Totals {
    return {
      ...this.sums,
      extraRuns: new Map(this.extraRuns),
      leaderChanges: {
        least: Math.min(...this.leaderChanges),
        median: median(this.leaderChanges),
        most: Math.max(...this.leaderChanges),
      },
      faults: new Map(this.faults),
      coverage: new Map(this.coverage),
      failures: [...this.failures].sort((a, b) => a.job.options.seed - b.job.options.seed),
    }
  }
}

function increment<K>(counts: Map<K, number>, key: K): void {
  counts.set(key, (counts.get(key) ?? 0) + 1)
}
