import type { RaftCore, SendSnapshotEffect } from '@copycat/consensus'
import type { SnapshotStore } from '@copycat/storage'
import { CopycatError, type Logger } from '@copycat/utils'
import type { Incarnation } from '@copycat/raft-types'
import { buggify, cover } from '@copycat/utils/instruments'
import type { FilledInstallSnapshot } from '../wire/raft-message.ts'
import type { Driver } from '../replication/driver.ts'

/** The most bytes of a snapshot in one InstallSnapshot request. */
const maxChunkBytes = 1 << 20

/** Takes a new snapshot when the newest one is corrupt. */
export interface SnapshotRenewal {
  renew(): Promise<void>
}

/** Sends the chunks of stored snapshots to followers whose next entries have been compacted (dissertation §5.1, Figure 5.3). */
export class SnapshotSender {
  private readonly snapshots: SnapshotStore
  private readonly core: RaftCore
  private readonly driver: Driver
  private readonly renewal: SnapshotRenewal
  private readonly logger: Pick<Logger, 'warn'>

  constructor(snapshots: SnapshotStore, core: RaftCore, driver: Driver, renewal: SnapshotRenewal, logger: Pick<Logger, 'warn'>) {
    this.snapshots = snapshots
    this.core = core
    this.driver = driver
    this.renewal = renewal
    this.logger = logger
  }

  /** Reads one chunk and sends it. The core waits for the outcome, so a failure is reported to it too. */
  async send({ to, term, round, ...asked }: SendSnapshotEffect): Promise<void> {
    const { stored } = this.snapshots
    const same = stored.find(({ index }) => index === asked.lastIndex)
    const snapshot = same ?? stored[0]
    if (snapshot === undefined) return this.reportSent(to, undefined)

    const { index: lastIndex, term: lastTerm, size } = snapshot
    const offset = same === undefined ? 0 : asked.offset
    if (same === undefined && asked.offset > 0) cover('snapshot-sender.newer-snapshot')

    try {
      const length = buggify('snapshot-sender.small-chunk') ? 25 : maxChunkBytes
      const chunk = await this.driver.diskReads.watch(snapshot.read(offset, length), to)
      // This server may have lost leadership during the disk read.
      if (this.core.currentTerm !== term || this.core.role !== 'leader') return this.reportSent(to, undefined)

      const message: FilledInstallSnapshot = {
        type: 'InstallSnapshotRequest',
        term,
        lastIndex,
        lastTerm,
        size,
        offset,
        round,
        chunk,
      }
      this.driver.sendNow(to, message)
      this.reportSent(to, { index: lastIndex, term: lastTerm, size })
    } catch (error) {
      cover('snapshot-sender.unreadable')
      if (CopycatError.is(error, 'COPYCAT_STORAGE_CORRUPTION')) {
        this.logger.warn(`the snapshot at entry ${lastIndex} cannot be read for server ${to}`, error)
        // Only the file is corrupt, so a new snapshot of the state in memory can replace it.
        await this.renewal.renew()
      }

      this.reportSent(to, undefined)
    }
  }

  private reportSent(to: Incarnation, snapshot: { index: number; term: number; size: number } | undefined): void {
    this.driver.step({ type: 'snapshotSent', to, snapshot })
  }
}
