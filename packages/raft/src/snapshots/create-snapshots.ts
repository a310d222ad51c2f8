import type { LogIndex } from '@copycat/utils'
import type { Feature } from '../base/feature.ts'
import type { FeatureDependencies } from '../replication/create-replication.ts'
import { type SnapshotInstaller, SnapshotReceiver } from './snapshot-receiver.ts'
import { SnapshotSender } from './snapshot-sender.ts'
import { Snapshotter } from './snapshotter.ts'

/** Takes snapshots, sends them to followers, and receives them from the leader. */
export interface SnapshotsFeature extends Feature {
  readonly snapshotter: Snapshotter
  readonly sender: SnapshotSender
  readonly receiver: SnapshotReceiver
  /**
   * Makes this member send a snapshot instead of the entries up to `index`, even while its log has them. Its code did not produce
   * the logged hashes from these entries, so a follower with the same code might stop if it replayed them.
   */
  sendNothingUpTo(index: LogIndex): void
}

export function createSnapshots(
  { core, driver, log, state, storage: { snapshots }, options }: FeatureDependencies,
  installer: SnapshotInstaller,
): SnapshotsFeature {
  const { snapshotThresholdBytes } = options
  const snapshotter = new Snapshotter({ state, log, snapshots, snapshotThresholdBytes }, core, driver, options)
  const sendNothingUpTo = (through: LogIndex): void => driver.step({ type: 'compacted', through })

  return {
    snapshotter,
    sender: new SnapshotSender(snapshots, core, driver, snapshotter, options.logger),
    receiver: new SnapshotReceiver(snapshots, driver, installer, options),
    sendNothingUpTo,
    start() {
      if (state.lastApplied > 0) sendNothingUpTo(state.lastApplied)
    },
    everySecond: () => snapshotter.coverIgnoredHashes(),
    stop: () => snapshotter.stop(),
  }
}
