import type { SeededRandom } from '../../env/index.ts'
import { harmlessToDrains } from '../faults/drain-all.ts'
import type { RunOptions } from '../faults/run-options.ts'
import { transactionsOptions } from './transactions-profile.ts'

/**
 * Options for runs with job workers: the faults of profile `transactions`, with more client crashes and more starts from
 * snapshots.
 */
export function workerOptions(resources: RunOptions, random: SeededRandom): RunOptions {
  const options = transactionsOptions(resources, random)
  const rates = { ...options.rates, kill: random.between(6, 12), clientKill: random.between(6, 12) }
  return {
    ...options,
    thinkMillis: 800,
    servers: options.seed % 16 === 5 ? 5 : 3,
    // Some runs are long enough for a handler to outlast its grace period.
    healedMillis: options.seed % 8 === 0 ? 50_000 : options.healedMillis,
    // With a tiny event buffer, workers miss notifications and must ask for jobs themselves.
    maxEventsPerSession: random.chance(1, 3) ? 2 : options.maxEventsPerSession,
    always: random.chance(3, 4) ? ['snapshot-policy.small-log'] : [],
    faults: Object.keys(rates) as RunOptions['faults'],
    rates,
  }
}

/**
 * Options of profile `jobs`. Sessions are short, so that job locks, which last at least a session timeout, expire several times.
 */
export function jobsOptions(resources: RunOptions, random: SeededRandom): RunOptions {
  const { seed } = resources
  const options = workerOptions(resources, random)
  return {
    ...(seed % 5 === 2 ? withFullLeaderDisk(options) : seed % 5 === 4 ? withDrainAll(options) : options),
    profile: 'jobs',
    clients: random.pick([2, 3, 3, 4]),
    thinkMillis: 500,
    sessionTimeout: random.pick([1_500, 1_500, 2_500]),
    recovery: seed % 4 === 0 ? 'close' : 'recover',
    faultMillis: 24_000,
    // Some runs are long enough for a worker to abandon more than 100 handlers.
    healedMillis: seed % 8 === 3 ? 40_000 : 28_000,
  }
}

/** Adds drains of all processes together. Every other run keeps only the faults that excuse no server for leaving early. */
function withDrainAll(options: RunOptions): RunOptions {
  const kept = options.faults.filter((fault) => options.seed % 2 === 1 || harmlessToDrains.has(fault))
  const rates = Object.fromEntries(kept.map((fault) => [fault, options.rates[fault]]))
  return { ...options, faults: [...kept, 'drainAll'], rates: { ...rates, drainAll: 10 } }
}

/**
 * Replaces the faults of the servers and of the network with a full disk on the leader. The other members then always form a
 * healthy majority, so no call may be rejected, and no step or result may be lost.
 */
function withFullLeaderDisk(options: RunOptions): RunOptions {
  const kept = options.faults.filter((fault) => fault.startsWith('client') || fault === 'endSession')
  const rates = Object.fromEntries(kept.map((fault) => [fault, options.rates[fault]]))
  return { ...options, faults: [...kept, 'fullLeaderDisk'], rates: { ...rates, fullLeaderDisk: 24 } }
}
