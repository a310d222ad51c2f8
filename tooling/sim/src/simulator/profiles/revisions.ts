import { copycatCode } from '@copycat/state-machine/runtime'
import { SeededRandom } from '../../env/index.ts'
import type { ProfileName, RunOptions } from '../faults/run-options.ts'

/** The other profiles have a script or a measurement that additional restarts would disturb. */
const switchingProfiles: ReadonlySet<ProfileName> = new Set([
  'default',
  'reads',
  'events',
  'sessions',
  'resources',
  'transactions',
  'jobs',
  'bullmq',
  'quotas',
  'snapshots',
  'membership',
  'long',
])

/**
 * Draws the revision of Copycat's own types. A quarter of the runs stay at an earlier one. Half of the others begin there and
 * switch under faults, if their profile allows it. Uses its own random numbers, so that the other options do not change.
 */
export function withRevisions(options: RunOptions): RunOptions {
  const { seed, profile, servers, joiners, faults, rates, faultMillis } = options
  const random = SeededRandom.of(seed, 'swarm-revisions', profile)
  const library = SeededRandom.of(seed, 'swarm-old-revision', profile).between(1, copycatCode.revision - 1)
  if (profile === 'speed') return options
  if (random.chance(1, 4)) return { ...options, library }

  // With a full disk on the leader, the other members must stay healthy.
  const maySwitch = switchingProfiles.has(profile) && !faults.includes('fullLeaderDisk')
  if (!maySwitch || random.chance(1, 2)) return options

  // About the first half of the steps update the servers, so that both revisions meet faults.
  const steps = 2 * (servers + joiners) + 5
  const libraryUpdate = Math.ceil((steps * 60_000) / faultMillis)
  return { ...options, library, faults: [...faults, 'libraryUpdate'], rates: { ...rates, libraryUpdate } }
}
