import type { SeededRandom } from '../../env/index.ts'
import type { FaultClass } from '../faults/fault-classes.ts'
import type { RunOptions } from '../faults/run-options.ts'

/** Each of these faults is enabled in half of the runs. They make responses, events and sessions get lost or delayed. */
const disturbances: readonly FaultClass[] = [
  'kill',
  'powerCut',
  'pause',
  'partition',
  'latency',
  'slowDisk',
  'maxClockDriftRatio',
  'clientCut',
  'clientPause',
  'clientKill',
  'buggify',
]

/**
 * Options of profile `transactions`: short runs with frequent faults and leader changes, in which few clients share the same
 * keys.
 */
export function transactionsOptions(resources: RunOptions, random: SeededRandom): RunOptions {
  const rates: Partial<Record<FaultClass, number>> = {
    deposedLeader: random.between(10, 16),
    transfer: random.between(6, 12),
    reset: 15,
    endSession: 9,
  }

  for (const fault of disturbances) if (random.chance(1, 2)) rates[fault] = random.between(10, 16)
  return {
    ...resources,
    profile: 'transactions',
    servers: random.pick([3, 3, 3, 3, 3, 5]),
    clients: random.between(2, 3),
    loops: 1,
    thinkMillis: 600,
    faultFreeMillis: 2_000,
    faultMillis: 20_000,
    healedMillis: 22_000,
    always: random.chance(1, 2) ? ['snapshot-policy.small-log'] : [],
    faults: Object.keys(rates) as FaultClass[],
    rates,
  }
}

/** Options of profile `defined`: the same faults, while members are restarted with edited handlers and rolled back. */
export function definedOptions(resources: RunOptions, random: SeededRandom): RunOptions {
  const options = transactionsOptions(resources, random)
  const rates = { ...options.rates, release: random.between(9, 18) }
  return {
    ...options,
    profile: 'defined',
    servers: 3,
    thinkMillis: 1_200,
    faultMillis: 14_000,
    faults: Object.keys(rates) as FaultClass[],
    rates,
  }
}
