import type { PersistEffect } from '@copycat/consensus'
import type { Block, HardState } from '@copycat/raft-types'
import type { Log, MemberStorage } from '@copycat/storage'
import type { Context } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { takeFirst } from '@copycat/utils/internal'
import type { MetricsRecorder } from '../base/metrics-recorder.ts'
import type { Applier } from './applier.ts'
import type { Driver } from './driver.ts'

/** A disk counts as slow after this many syncs in a row that each took at least this many milliseconds. */
const slowDisk = { syncs: 3, millis: 200 }

/**
 * Writes the core's persist effects to disk. Term and vote become durable before any entry of that term is written, which costs
 * a second sync only when they change. Effects become durable in order, and one sync of the log can serve several.
 */
export class Persister {
  private readonly storage: MemberStorage
  private readonly log: Log
  private readonly context: Pick<Context, 'monotonic'>
  private readonly metrics: MetricsRecorder
  private readonly driver: Driver
  private readonly applier: Applier
  /** Monotonic times at which the effects that are not durable yet were started. */
  private readonly starts: number[] = []
  /** The durations of the latest syncs since the last quick one, and when the last of them ended. */
  private slowSyncs: { readonly millis: readonly number[]; readonly endedAt: number } | undefined

  constructor(
    { storage, log }: { readonly storage: MemberStorage; readonly log: Log },
    context: Pick<Context, 'monotonic'>,
    metrics: MetricsRecorder,
    driver: Driver,
    applier: Applier,
  ) {
    this.storage = storage
    this.log = log
    this.context = context
    this.metrics = metrics
    this.driver = driver
    this.applier = applier
  }

  /** For how many milliseconds the oldest unfinished write has waited for the disk, or 0 if there is none. */
  get pendingWriteMillis(): number {
    return this.starts.length === 0 ? 0 : this.context.monotonic() - this.starts[0]!
  }

  /** The monotonic time at which the newest unfinished write was started. */
  get newestWriteAt(): number | undefined {
    return this.starts.at(-1)
  }

  /** About how many milliseconds a sync takes if the disk is persistently slow, and otherwise 0. */
  get slowSyncMillis(): number {
    const { millis = [] } = this.slowSyncs ?? {}
    return millis.length < slowDisk.syncs ? 0 : Math.min(...millis)
  }

  /** Whether the disk is full. Pending writes then wait for free space, not for a slow device. */
  get isDiskFull(): boolean {
    return this.storage.pressure === 'full'
  }

  persist(effect: PersistEffect, blocks: readonly Block[]): void {
    this.starts.push(this.context.monotonic())
    this.metrics.recordAppend(blocks)

    const { hardState } = effect
    if (hardState !== undefined) this.log.wait(() => this.store(effect, hardState))

    // Update the in-memory log at once, even while the disk is busy: its readers must see the same log as the core.
    if (effect.resetTo !== undefined) this.log.reset(effect.resetTo)
    if (effect.truncateFrom !== undefined) this.log.truncate(effect.truncateFrom)
    for (const block of blocks) this.log.append(block)
    this.log.sync((error) => this.handleSynced(effect, error))

    // The applier may be waiting for these blocks, if they were known to be committed before they reached the log.
    if (blocks.length > 0) this.applier.proceed()
  }

  private store(effect: PersistEffect, hardState: HardState): Promise<void> {
    return new Promise((resolve, reject) => {
      this.storage.storeHardState(hardState, (error) => {
        if (error === undefined) {
          resolve()
          this.driver.handleHardStateStored(effect)
          return
        }

        cover('persister.term-and-vote-not-stored')
        reject(error)
      })
    })
  }

  private handleSynced(effect: PersistEffect, error: Error | undefined): void {
    // The log has reported the error to the server already.
    if (error !== undefined) {
      cover('persister.sync-failed')
      return
    }

    const start = takeFirst(this.starts)!
    this.metrics.recordDuration('sync', start)
    this.measure(start, this.context.monotonic())
    this.driver.handlePersisted(effect)
  }

  /** Overlapping writes count once, because one stall of the disk or the event loop delays them all. */
  private measure(start: number, end: number): void {
    const { slowSyncs } = this
    if (end - start < slowDisk.millis) {
      this.slowSyncs = undefined
    } else if (slowSyncs === undefined || start >= slowSyncs.endedAt) {
      const durations = [...(slowSyncs?.millis ?? []), end - start]
      this.slowSyncs = { millis: durations.slice(-slowDisk.syncs), endedAt: end }
    }
  }
}
