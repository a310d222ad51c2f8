import type { SeededRandom } from '../../env/index.ts'
import type { RunOptions } from '../faults/run-options.ts'
import { transactionsOptions } from './transactions-profile.ts'

/**
 * Options of profile `quotas`: the faults of `transactions` on servers with little memory. Many servers restart, or need a
 * snapshot, while the memory alarm is raised.
 */
export function quotasOptions(resources: RunOptions, random: SeededRandom): RunOptions {
  const options = transactionsOptions(resources, random)
  const rates = { ...options.rates, kill: random.between(8, 14), killAll: 2, laggard: 4 }
  return {
    ...options,
    profile: 'quotas',
    servers: 3,
    clients: 2,
    maxMemoryBytes: 2 ** 20,
    recovery: 'recover',
    faultMillis: 30_000,
    // Long enough to finish draining the current resource, and then to fill and drain another one without faults.
    healedMillis: 60_000,
    always: random.chance(3, 4) ? ['snapshot-policy.small-log'] : [],
    faults: Object.keys(rates) as RunOptions['faults'],
    rates,
  }
}
