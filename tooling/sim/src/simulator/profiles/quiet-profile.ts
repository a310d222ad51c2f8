import type { SeededRandom } from '../../env/index.ts'
import { drawQuietPlan } from '../faults/quiet-plan.ts'
import type { RunOptions } from '../faults/run-options.ts'

/** Long runs with one client that hardly writes, and few faults. They cost little, because so little happens. */
export function quietOptions(drawn: RunOptions, random: SeededRandom): RunOptions {
  const servers = random.pick([1, 3, 3, 3, 3, 5])
  const plan = drawQuietPlan(drawn.seed, servers)
  return {
    ...drawn,
    servers,
    clients: 1,
    depth: 'message',
    electionTimeout: 1_000,
    heartbeatInterval: 300,
    // The session must outlast each fault. Registering a new one would log entries, which would advance logged time.
    sessionTimeout: 30_000,
    recovery: 'recover',
    hasPriorities: false,
    always: random.chance(1, 2) ? ['snapshot-policy.small-log'] : [],
    faults: [...new Set(plan.map(({ fault }) => fault))],
    rates: {},
    faultMillis: plan.at(-1)!.at + 20_000,
    healedMillis: 60_000,
    healing: 'all',
  }
}
