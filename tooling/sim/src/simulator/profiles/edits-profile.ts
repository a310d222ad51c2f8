import type { SeededRandom } from '../../env/index.ts'
import { editPhases } from '../faults/edited-deploy.ts'
import type { FaultClass } from '../faults/fault-classes.ts'
import type { RunOptions } from '../faults/run-options.ts'

/** Each of these faults is enabled in half of the runs, so that the log and the snapshots have a history before the deploy. */
const disturbances: readonly FaultClass[] = ['kill', 'killAll', 'powerCut', 'pause', 'partition', 'transfer', 'clientKill']

/** Short runs in which an edited class is deployed without a new revision. */
export function editsOptions(drawn: RunOptions, random: SeededRandom): RunOptions {
  const rates = Object.fromEntries(disturbances.filter(() => random.chance(1, 2)).map((fault) => [fault, 20]))
  return {
    ...drawn,
    servers: random.pick([3, 3, 5]),
    joiners: 0,
    clients: 3,
    depth: 'message',
    electionTimeout: 500,
    heartbeatInterval: 150,
    recovery: 'recover',
    hasPriorities: false,
    maxSegmentSize: 2_048,
    // A snapshot after every block would hold the wrong state, unless it waits for a hash.
    always: random.pick([[], [], ['snapshot-policy.small-log'], ['snapshot-policy.early']]),
    faults: [...(Object.keys(rates) as FaultClass[]), 'edit', 'handover'],
    rates,
    faultFreeMillis: 1_500,
    faultMillis: editPhases.deployedBy + 5_000,
    healedMillis: 18_000,
    healing: 'all',
  }
}
