import { assert, type Context, type LogIndex, type Term, type Timer } from '@copycat/utils'
import type { Block, LogPosition } from '@copycat/raft-types'
import { buggify, cover } from '@copycat/utils/instruments'
import { messageOf, StorageFailedError } from '../errors.ts'
import { storedBytes } from './block-format.ts'
import type { LogContents } from './log-contents.ts'
import type { SegmentWriter } from './segment-writer.ts'

/** Called when a sync has ended, with the error if it failed. */
export type SyncCallback = (error: Error | undefined) => void

/** An operation on the files of a log. */
export type WriteOperation =
  | { readonly type: 'append'; readonly block: Block; readonly previousTerm: Term }
  | { readonly type: 'truncate'; readonly fromIndex: LogIndex }
  | { readonly type: 'reset'; readonly start: LogPosition }
  | { readonly type: 'wait'; readonly work: () => Promise<void>; started?: Promise<void> }
  | { readonly type: 'sync'; readonly done: SyncCallback }

/**
 * Milliseconds from the last sync until an idle queue writes a sync mark. Without the delay, a lightly loaded queue would be idle
 * after every sync, and a mark each time would double the writes.
 */
const markDelay = 1_000

/**
 * Carries out the operations on the files of a log in the order of the calls. Blocks are written while a sync runs. Three things
 * make the queue wait: a new segment, a truncation or reset, and work that must be durable first.
 */
export class WriteQueue {
  /** Bytes of the blocks in the queue. */
  unwrittenBytes = 0
  private readonly context: Context
  private readonly contents: LogContents
  private readonly writer: SegmentWriter
  private readonly onFailed: (error: StorageFailedError) => void
  private operations: WriteOperation[] = []
  /** The callers that wait for the next sync. A sync that is running already may not cover their writes. */
  private callbacks: SyncCallback[] = []
  private isSyncing = false
  /** What the queue waits for: a new segment, a truncation, or work that must be durable first. */
  private blocker: Promise<void> | undefined
  /** Whether the queue waits for a new segment. On a full disk, that may take long. */
  private isRolling = false
  /** The last write barrier (`Log.wait`) that was started out of order, while the queue was waiting for a new segment. */
  private ahead: Promise<void> = Promise.resolve()
  private failure: StorageFailedError | undefined
  /**
   * Appends are skipped until this truncation or reset. It would remove them anyway, and the disk has no space for them.
   * Truncations on the way are skipped too. This is the first operation that removes all the skipped entries, so the earlier ones
   * cut only entries that never reached the files.
   */
  private skipsUntil: WriteOperation | undefined
  private isClosed = false
  private markTimer: Timer | undefined

  /** @param onFailed called once, when the first write or sync fails. */
  constructor(context: Context, contents: LogContents, writer: SegmentWriter, onFailed: (error: StorageFailedError) => void) {
    this.context = context
    this.contents = contents
    this.writer = writer
    this.onFailed = onFailed
  }

  add(operation: WriteOperation): void {
    assert(!this.isClosed, 'a closed log is not used')

    this.operations.push(operation)
    this.unwrittenBytes += bytesOf(operation)
    if (this.isRolling) this.startAhead()

    // Defer the write, so that the operations of one turn share it. Defer it twice, so that the connections send first: the
    // disks of the other members can then work while this write blocks the event loop.
    if (this.operations.length === 1 && this.blocker === undefined)
      this.context.execute(() => this.context.execute(() => this.run()))
  }

  /** Treats a failure of `work` as a failed write. The queue does not wait for it. */
  watch(work: Promise<void>): void {
    work.catch((error: unknown) => {
      cover('write-queue.compaction-failed')
      this.fail(error)
      this.failAll()
    })
  }

  /** Finishes all operations, and writes a last sync mark. Call nothing else after this. */
  async close(): Promise<void> {
    await this.sync()
    if (this.isIdle && this.mark()) await this.sync()

    this.isClosed = true
    this.markTimer?.cancel()
    await this.blocker
  }

  private sync(): Promise<void> {
    return new Promise((resolve) => {
      this.add({ type: 'sync', done: () => resolve() })
    })
  }

  private run(): void {
    if (this.blocker !== undefined) return

    if (this.operations.length > 0) this.write()
    if (this.failure !== undefined) this.failAll()
    else this.startSync()
  }

  /** Carries out the operations up to the first that must wait. */
  private write(): void {
    let finished = 0
    try {
      while (this.failure === undefined && this.blocker === undefined && finished < this.operations.length) {
        if (!this.start(this.operations[finished]!)) break
        finished += 1
      }
      this.writer.flush()
    } catch (error) {
      cover('write-queue.write-failed')
      this.fail(error)
    }

    for (let position = 0; position < finished; position++) this.unwrittenBytes -= bytesOf(this.operations[position]!)
    this.operations = finished === this.operations.length ? [] : this.operations.slice(finished)
  }

  /** @returns false when the operation must stay in the queue: it needs a sync or a new segment first. */
  private start(operation: WriteOperation): boolean {
    if (this.skipsUntil === operation) this.skipsUntil = undefined
    if (this.skipsUntil !== undefined && operation.type === 'append') return true
    if (this.skipsUntil !== undefined && operation.type === 'truncate') {
      this.contents.handleFilesTruncated()
      return true
    }

    switch (operation.type) {
      case 'sync':
        this.callbacks.push(operation.done)
        return true
      case 'wait':
        this.block(operation.started ?? operation.work())
        return true
      case 'append':
        if (this.writer.hasRoom(operation.block)) {
          this.writer.append(operation.block)
          return true
        }
        if (this.flushAndCheckSynced()) this.roll(operation.block, operation.previousTerm)
        return false
      case 'truncate':
        if (!this.flushAndCheckSynced()) return false
        this.block(this.writer.truncate(operation.fromIndex))
        return true
      case 'reset':
        if (!this.flushAndCheckSynced()) return false
        this.block(this.writer.reset(operation.start))
        return true
    }
  }

  /** Finds a queued truncation or reset that would remove this block again. */
  private removalOf({ firstIndex }: Block): WriteOperation | undefined {
    return this.operations.find(
      (operation) => operation.type === 'reset' || (operation.type === 'truncate' && operation.fromIndex <= firstIndex),
    )
  }

  private roll(block: Block, previousTerm: Term): void {
    this.isRolling = true
    const rolled = this.writer.roll(block, previousTerm, () => {
      this.skipsUntil = this.removalOf(block)
      return this.skipsUntil !== undefined
    })

    const finished = rolled.finally(() => {
      this.isRolling = false
    })
    this.block(finished)
    this.startAhead()
  }

  /**
   * Starts the work of all queued write barriers (`Log.wait`) early, in order. Storing term and vote needs no new disk space, so
   * a server can still vote while its log is blocked by a full disk.
   */
  private startAhead(): void {
    for (const operation of this.operations) {
      if (operation.type !== 'wait' || operation.started !== undefined) continue

      this.ahead = this.ahead.then(operation.work)
      operation.started = this.ahead
      operation.started.catch((error: unknown) => {
        this.fail(error)
        this.failAll()
      })
    }
  }

  /** The log starts a new segment, or truncates, only when everything before is synced. */
  private flushAndCheckSynced(): boolean {
    this.writer.flush()
    return !this.writer.isDirty && !this.isSyncing
  }

  private block(work: Promise<void>): void {
    this.blocker = work.then(
      () => {
        this.blocker = undefined
        this.run()
      },
      (error: unknown) => {
        cover('write-queue.change-failed')
        this.blocker = undefined
        this.fail(error)
        this.failAll()
      },
    )
  }

  /** Starts a sync if someone waits for one, or if the next operation needs one. */
  private startSync(): void {
    const { writer, callbacks } = this
    if (this.isSyncing || this.blocker !== undefined) return

    const isNeeded = callbacks.length > 0 || (this.operations.length > 0 && writer.isDirty)
    if (!isNeeded) return

    this.callbacks = []
    const through = writer.writtenIndex
    if (!writer.isDirty) {
      this.context.execute(() => this.handleSynced(callbacks, through))
      return
    }

    writer.isDirty = false
    this.isSyncing = true
    writer.sync().then(
      () => {
        this.isSyncing = false
        this.handleSynced(callbacks, through)
      },
      (error: unknown) => this.handleSyncFailure(error, callbacks),
    )
  }

  private handleSynced(callbacks: readonly SyncCallback[], through: LogIndex): void {
    if (this.failure === undefined) this.contents.handleFilesSynced(through)
    for (const done of callbacks) done(this.failure)

    this.run()
    if (this.needsMark) this.scheduleMark()
  }

  private handleSyncFailure(error: unknown, callbacks: readonly SyncCallback[]): void {
    this.isSyncing = false
    this.callbacks.unshift(...callbacks)

    cover('write-queue.sync-failed')
    this.fail(error)
    this.failAll()
  }

  private get isIdle(): boolean {
    return this.operations.length === 0 && !this.writer.isDirty && !this.isSyncing && this.blocker === undefined
  }

  private get needsMark(): boolean {
    return !this.isClosed && this.failure === undefined && this.writer.needsMark
  }

  /**
   * Schedules a sync mark for when the queue is idle. A busy log needs none, because each block header records the synced index.
   */
  private scheduleMark(): void {
    const delay = buggify('write-queue.early-mark') ? 0 : markDelay
    this.markTimer ??= this.context.timer(this.context.monotonic() + delay, () => {
      this.markTimer = undefined
      if (!this.needsMark) return

      if (!this.isIdle) this.scheduleMark()
      else if (this.mark()) void this.sync()
    })
  }

  /**
   * Writes a sync mark if one is needed.
   * @returns whether a mark was written and must be synced.
   */
  private mark(): boolean {
    if (!this.needsMark) return false

    try {
      return this.writer.mark()
    } catch (error) {
      this.fail(error)
      return false
    }
  }

  /** Fails the log permanently: nothing becomes durable from now on. */
  private fail(error: unknown): void {
    if (this.failure !== undefined) return

    const failure =
      error instanceof StorageFailedError
        ? error
        : new StorageFailedError(`the log could not be written: ${messageOf(error)}`, { cause: error })

    this.failure = failure
    this.context.execute(() => this.onFailed(failure))
  }

  private failAll(): void {
    const { callbacks } = this
    this.callbacks = []
    for (const operation of this.operations) {
      if (operation.type === 'sync') callbacks.push(operation.done)
    }
    this.operations.length = 0
    this.unwrittenBytes = 0

    this.context.execute(() => {
      for (const done of callbacks) done(this.failure)
    })
  }
}

function bytesOf(operation: WriteOperation): number {
  return operation.type === 'append' ? storedBytes(operation.block) : 0
}
