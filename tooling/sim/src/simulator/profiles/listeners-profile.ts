import type { SeededRandom } from '../../env/index.ts'
import type { RunOptions } from '../faults/run-options.ts'

/** Options of profile `listeners`: a short phase with faults, and then a healthy cluster, in which waits can be judged. */
export function listenersOptions(drawn: RunOptions, random: SeededRandom): RunOptions {
  const rates = { kill: 6, clientCut: 6, reset: 6, transfer: 6 }
  return {
    ...drawn,
    servers: random.pick([1, 3, 3]),
    clients: random.between(3, 4),
    depth: 'message',
    // A busy listener must keep its session.
    sessionTimeout: 10_000,
    requestTimeout: 5_000,
    recovery: 'recover',
    maxInFlight: 1_024,
    maxEventsPerSession: 600,
    // Every new segment costs syncs, which would look like waiting for a listener.
    maxSegmentSize: 1_048_576,
    cacheBytes: 1_048_576,
    hasPriorities: false,
    faults: Object.keys(rates) as RunOptions['faults'],
    rates,
    faultMillis: 10_000,
    healedMillis: 40_000,
    healing: 'all',
  }
}
