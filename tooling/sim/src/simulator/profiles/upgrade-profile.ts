import type { SeededRandom } from '../../env/index.ts'
import type { FaultClass } from '../faults/fault-classes.ts'
import { withRestores } from '../faults/restores.ts'
import type { RunOptions } from '../faults/run-options.ts'

/** Each of these faults is enabled in half of the runs, to disturb the rolling update. */
const disturbances: readonly FaultClass[] = [
  'kill',
  'powerCut',
  'pause',
  'partition',
  'reset',
  'latency',
  'slowDisk',
  'clientKill',
  'buggify',
]

/** Short runs of resources in which the members are updated. Snapshots are frequent, so that old and new code exchange them. */
export function upgradeOptions(resources: RunOptions, random: SeededRandom): RunOptions {
  const rates: Partial<Record<FaultClass, number>> = { release: random.between(30, 60), wallJump: 9 }
  for (const fault of disturbances) if (random.chance(1, 2)) rates[fault] = random.between(9, 15)

  // Membership changes create learners, and members that join with the old code release.
  if (random.chance(2, 3)) rates.memberChange = random.between(12, 24)
  const options: RunOptions = {
    ...resources,
    profile: 'upgrade',
    servers: random.pick([2, 3, 3, 3, 4]),
    clients: random.between(2, 3),
    loops: 1,
    thinkMillis: 300,
    faultFreeMillis: 3_000,
    faultMillis: 22_000,
    healedMillis: 24_000,
    maxSegmentSize: 2_048,
    always: random.chance(3, 4) ? ['snapshot-policy.small-log'] : [],
    faults: Object.keys(rates) as FaultClass[],
    rates,
  }

  // Every third run restores backups instead.
  return options.seed % 3 === 0 ? withRestores(options) : options
}
