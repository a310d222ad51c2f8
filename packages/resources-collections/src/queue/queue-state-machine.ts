import { EventType } from '@copycat/core'
import {
  type CommitOf,
  type FieldCodec,
  IncrementalLoop,
  notifyDeletion,
  opaqueText,
  RequestTable,
  restField,
  usersOf,
  type Versioned,
  versionedMapOf,
} from '@copycat/kit'
import type { Command, StateSummary } from '@copycat/protocol'
import {
  cannotFail,
  type ClientSession,
  type Executor,
  hashText,
  SlicedStateMachine,
  type SnapshotInstallation,
  SnapshotList,
  SnapshotParts,
} from '@copycat/state-machine'
import type { LogIndex, SessionId } from '@copycat/utils'
import {
  AwaitItem,
  ClearQueue,
  IsWaiting,
  Add,
  Peek,
  Poll,
  PutBack,
  QueueSize,
  StopWaiting,
  Take,
  TakeNumbered,
} from './queue-operations.ts'
import { hasCollectionRule } from '../revisions.ts'

/** Notifies a waiting request that the queue has an item for it. */
export const itemAvailable: EventType<{ readonly request: number }> = new EventType<{ readonly request: number }>('itemAvailable')

/** An {@link AwaitItem} request. */
interface Waiter {
  readonly session: SessionId
  readonly request: number
  /** Whether it was notified of an item, and is expected to take it. */
  readonly isNotified: boolean
  /** Index of the log entry with the request. */
  readonly index: LogIndex
  /** The time of day at which it began to wait. Only operators see it. */
  readonly since: number
}

/** Digits of a position in a key. All keys have the same length, so their order is the order of the positions. */
// Decides replicated state.
const digits = 11

const itemField: FieldCodec<string> = { write: restField.write, read: (input) => input.rest() }

/**
 * The replicated state of a queue: its items in order, and the requests that wait for one.
 *
 * For each item one waiter is notified, and takes the item with a further command. The event does not carry the item, because the
 * item would then be lost with a waiter that has just cancelled or crashed. If a notified waiter leaves, the next one is
 * notified.
 */
export class QueueStateMachine extends SlicedStateMachine {
  static override readonly deterministic = true
  static readonly '~builtIn' = true

  /** The items, keyed by their zero-padded position in the queue. */
  private readonly items = versionedMapOf(itemField, { hash: hashItem })
  private lastPosition = 0
  /** The last position at the latest `clear`, from revision 2 on. */
  private clearedThrough = 0
  private readonly waiters = new RequestTable<Waiter>()
  /** The waiters that are not notified, in the order in which they arrived. */
  private readonly waitQueue = new Set<Waiter>()
  private readonly loop = new IncrementalLoop((session) => this.endSession(session))
  private executor: Executor | undefined
  private readonly parts = new SnapshotParts(
    this.items,
    new SnapshotList<number>(
      () => (this.clearedThrough === 0 ? [this.lastPosition] : [this.lastPosition, this.clearedThrough]),
      ([position, clearedThrough = 0]) => {
        this.lastPosition = position!
        this.clearedThrough = clearedThrough
      },
    ),
    this.waiters,
  )

  configure(executor: Executor): void {
    this.loop.configure(executor)
    this.executor = executor

    executor.register(Add, this.add, cannotFail)
    executor.register(Poll, this.removeFirst)
    executor.register(AwaitItem, this.awaitItem)
    executor.register(Take, ({ operation, session }) => {
      const item = this.removeFirst()
      this.stopWaiting(session.id, operation.input)
      return item
    })
    executor.register(TakeNumbered, this.takeNumbered)
    executor.register(PutBack, this.putBack)
    executor.register(StopWaiting, ({ operation, session }) => this.stopWaiting(session.id, operation.input))

    executor.register(IsWaiting, ({ operation, session }) => this.waiters.has(session.id, operation.input))
    executor.register(Peek, () => this.items.first()?.[1])
    executor.register(QueueSize, () => this.items.size, cannotFail)
    executor.register(ClearQueue, ({ revision }) => {
      this.items.clear()
      if (hasCollectionRule(revision, 'itemsPutBack')) this.clearedThrough = this.lastPosition
    })
  }

  override onClose({ id }: ClientSession): void {
    if (this.waiters.countOf(id) > 0) this.endSession(id)
  }

  override owningSessions(): Iterable<SessionId> {
    return this.waiters.sessions()
  }

  override summarize(): StateSummary {
    return { counts: { ready: this.items.size, waiting: this.waitQueue.size }, users: usersOf('waiter', this.waitQueue) }
  }

  override *recreate(): Iterable<Command<unknown>> {
    for (const [, item] of this.items.entries()) yield new Add(item)
  }

  override onDelete(): void {
    notifyDeletion(this.executor!, this.waiters.sessions())
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    this.waitQueue.clear()
    yield* this.parts.installInSlices(chunks)
    yield* this.waiters.forEachInOrder(
      ({ index }) => index,
      (waiter) => {
        if (!waiter.isNotified) this.waitQueue.add(waiter)
      },
    )
  }

  private add({ operation }: CommitOf<typeof Add>): void {
    this.lastPosition += 1
    this.items.set(keyOf(this.lastPosition), opaqueText(operation.input))
    this.notifyWaiters()
  }

  private takeNumbered({ operation: { input: request }, session }: CommitOf<typeof TakeNumbered>): Versioned | undefined {
    const first = this.items.first()
    if (first !== undefined) this.items.delete(first[0])
    if (request !== undefined) this.stopWaiting(session.id, request)

    return first && { version: Number.parseInt(first[0], 36), value: first[1] }
  }

  private putBack({ operation }: CommitOf<typeof PutBack>): void {
    const { position, item } = operation.input
    const wasTaken = position <= this.lastPosition && !this.items.has(keyOf(position))
    if (!wasTaken || position <= this.clearedThrough) return

    this.items.set(keyOf(position), opaqueText(item))
    this.notifyWaiters()
  }

  private awaitItem({ operation: { input: request }, session, index, timeOfDay }: CommitOf<typeof AwaitItem>): boolean {
    const known = this.waiters.get(session.id, request)
    if (known !== undefined) return known.isNotified

    const isNotified = this.waitQueue.size === 0 && this.hasSpareItem
    const waiter: Waiter = { session: session.id, request, isNotified, index, since: timeOfDay }
    this.waiters.set(waiter)
    if (!isNotified) this.waitQueue.add(waiter)
    return isNotified
  }

  private stopWaiting(session: SessionId, request: number): void {
    const waiter = this.waiters.get(session, request)
    if (waiter === undefined) return

    this.forget(waiter)
    this.notifyWaiters()
  }

  private endSession(session: SessionId): void {
    for (const waiter of this.waiters.of(session)) {
      if (this.loop.shouldYield(session)) return
      this.forget(waiter)
    }

    this.notifyWaiters()
  }

  /** Whether there are more items than notified waiters. */
  private get hasSpareItem(): boolean {
    return this.items.size > this.waiters.size - this.waitQueue.size
  }

  private notifyWaiters(): void {
    for (const waiter of this.waitQueue) {
      if (!this.hasSpareItem || this.loop.shouldYield()) return

      const session = this.executor!.context.sessions.get(waiter.session)
      // Requests of an ended session are removed incrementally, so some may still be here.
      if (session === undefined) this.forget(waiter)
      else {
        this.waitQueue.delete(waiter)
        this.waiters.set({ ...waiter, isNotified: true })
        session.publish(itemAvailable.of({ request: waiter.request }))
      }
    }
  }

  private removeFirst(): string | undefined {
    const first = this.items.first()
    if (first !== undefined) this.items.delete(first[0])
    return first?.[1]
  }

  private forget(waiter: Waiter): void {
    this.waitQueue.delete(waiter)
    this.waiters.delete(waiter)
  }
}

function keyOf(position: number): string {
  return position.toString(36).padStart(digits, '0')
}

/** Hashes only a few characters of the item, for speed. Its key in `items` already identifies the command that added it. */
function hashItem(item: string): number {
  return hashText(item, 8)
}
