import { SeededRandom, nextEventLoopTurn } from '../env/index.ts'
import { drawPlan } from './faults/fault-plan.ts'
import type { RunOptions } from './faults/run-options.ts'
import { Run } from './run.ts'
import type { RunHooks, RunResult } from './run-result.ts'

/**
 * Runs one simulated cluster, from its start to the last check. After the fault `restore`, a new cluster with a new workload
 * continues with the remaining time and faults. Nothing else may run on the thread meanwhile.
 */
export async function runOnce(options: RunOptions, hooks: RunHooks): Promise<RunResult> {
  // Let pending work of the module loader finish first. Otherwise its use of real timers or clocks would be reported against the
  // run.
  await nextEventLoopTurn()
  const plan = hooks.plan ?? drawPlan(options)
  let run = new Run(options, hooks, plan)
  let result = await run.run()

  while (run.restore !== undefined && result.violation === undefined) {
    const { restore } = run

    // Derive a new seed: with the same seed, the new machines would draw the same incarnation ids as the old ones.
    const seed = SeededRandom.of(options.seed, 'restore', result.hash).integer(2 ** 31)
    const rest = plan.filter(({ at }) => at > restore.at)

    await nextEventLoopTurn()
    run = new Run({ ...options, seed, hasPriorities: false }, hooks, rest, restore)
    result = joined(result, await run.run())
  }

  return result
}

/**
 * Combines the results of the clusters before and after a restore. The later hash already depends on the earlier one, via the
 * seed.
 */
function joined(earlier: RunResult, later: RunResult): RunResult {
  const result = {
    ...later,
    options: earlier.options,
    plan: earlier.plan,
    faults: summed([...earlier.faults, ...later.faults, ['restore', 1]]),
    coverage: summed([...earlier.coverage, ...later.coverage]),
  }
  for (const count of ['events', 'acknowledged', 'failed', 'unknown', 'leaderChanges'] as const) result[count] += earlier[count]
  return result
}

function summed<Name extends string>(counts: readonly (readonly [Name, number])[]): Map<Name, number> {
  const sums = new Map<Name, number>()
  for (const [name, count] of counts) sums.set(name, (sums.get(name) ?? 0) + count)
  return sums
}
