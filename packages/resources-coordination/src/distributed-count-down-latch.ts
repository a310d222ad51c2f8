import { type CallOptions, EventType } from '@copycat/core'
import {
  booleanResult,
  callRules,
  type CommandType,
  type CommitOf,
  countField,
  countResult,
  defineCommand,
  defineQuery,
  noField,
  noResult,
  notifyDeletion,
  type QueryType,
} from '@copycat/kit'
import type { StateSummary } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import {
  type ClientSession,
  type Executor,
  SlicedStateMachine,
  type SnapshotInstallation,
  SnapshotList,
  SnapshotParts,
} from '@copycat/state-machine'
import { checkInteger, checkOptions, type InstanceTest, type SessionId, shareClass } from '@copycat/utils'
import { CoordinationResource, type StrongReadOptions, strongReadRules } from './coordination-resource.ts'
import type { AcquireOptions } from './permits/permit-resource.ts'
import { Waiters } from './waiters.ts'

/** The event for each waiting request when the latch opens. */
const opened = new EventType<{ readonly request: number }>('opened')

export const TrySetCount: CommandType<number, boolean> = defineCommand('trySetCount', countField, booleanResult)

export const CountDown: CommandType<void, number> = defineCommand('countDown', noField, countResult, { allowedOverQuota: true })

/** The request with this number waits until the count is 0. Returns whether it is 0 now. */
export const AwaitOpen: CommandType<number, boolean> = defineCommand('await', countField, booleanResult, { needsOnlyRead: true })

export const LeaveLatch: CommandType<number> = defineCommand('leave', countField, noResult, {
  needsOnlyRead: true,
  allowedOverQuota: true,
})

export const IsWaiting: QueryType<number, boolean> = defineQuery('isWaiting', countField, booleanResult)

export const GetCount: QueryType<void, number> = defineQuery('getCount', noField, countResult)

/** The replicated state of a latch: its count, and the waiting requests. */
export class LatchStateMachine extends SlicedStateMachine {
  static override readonly deterministic = true
  static readonly '~builtIn' = true

  private count = 0
  private readonly waiting = new Waiters<void>((request) => opened.of({ request }))
  private executor: Executor | undefined
  private readonly parts = new SnapshotParts(
    new SnapshotList<number>(
      () => [this.count],
      ([count]) => {
        this.count = count!
      },
    ),
    this.waiting,
  )

  configure(executor: Executor): void {
    this.executor = executor
    this.waiting.configure(executor)

    executor.register(TrySetCount, ({ operation: { input: count } }) => {
      if (count < 1) throw new RangeError('the count of a latch must be at least 1')
      if (this.count > 0) return false

      this.count = count
      return true
    })
    executor.register(CountDown, this.countDown)
    executor.register(AwaitOpen, ({ operation, session, index }) => {
      if (this.count === 0) return true
      this.waiting.add(session.id, operation.input, index)
      return false
    })
    executor.register(LeaveLatch, ({ operation, session }) => this.waiting.withdraw(session.id, operation.input))

    executor.register(IsWaiting, ({ operation, session }) => this.waiting.has(session.id, operation.input))
    executor.register(GetCount, () => this.count)
  }

  override onClose({ id }: ClientSession): void {
    this.waiting.end(id)
  }

  override owningSessions(): Iterable<SessionId> {
    return this.waiting.sessions()
  }

  override summarize(): StateSummary {
    return { counts: { count: this.count, waiting: this.waiting.size } }
  }

  override onDelete(): void {
    notifyDeletion(this.executor!, this.owningSessions())
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    yield* this.parts.installInSlices(chunks)
  }

  private countDown(_commit: CommitOf<typeof CountDown>): number {
    if (this.count === 0) return 0

    this.count -= 1
    if (this.count > 0) return this.count

    this.waiting.release()
    return 0
  }
}

/**
 * A latch with a count. Clients wait until the other clients have counted it down to 0.
 *
 * @example
 * ```ts
 * const imports = await copycat.create('/imports', DistributedCountDownLatch)
 * await imports.trySetCount(3)
 * await imports.countDown()
 * await imports.await() // resolves when two others have counted down too
 * ```
 */
export class DistributedCountDownLatch extends CoordinationResource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedCountDownLatch')

  static readonly type = 'count-down-latch'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new LatchStateMachine()
  }

  /** Sets the count if it is 0. Returns whether it did. */
  async trySetCount(count: number, options?: CallOptions): Promise<boolean> {
    checkOptions(options, callRules, 'trySetCount(options)')
    checkInteger('trySetCount(count)', count, 1)
    return this.submit(new TrySetCount(count), options)
  }

  /** Reduces the count by 1, but not below 0. Returns the new count. */
  async countDown(options?: CallOptions): Promise<number> {
    checkOptions(options, callRules, 'countDown(options)')
    return this.submit(new CountDown(), options)
  }

  /** Returns the count. 0: the latch is open. */
  async getCount(options?: StrongReadOptions): Promise<number> {
    checkOptions(options, strongReadRules, 'getCount(options)')
    return this.submit(new GetCount(), options)
  }

  /**
   * Resolves when the count is 0.
   * @throws {AbortedError} if the signal fires; {TimeoutError} if the timeout expires; {SessionExpiredError} if the session ends
   * in the meantime.
   */
  async await(options: AcquireOptions = {}): Promise<void> {
    checkOptions(options, callRules, 'await(options)')

    const request = this.nextRequest()
    await this.awaitEvent<{ readonly request: number }, void>(
      {
        operation: 'await',
        type: opened,
        request,
        answer: () => undefined,
        ask: async (limits) => {
          const isOpen = await this.submit(new AwaitOpen(request), limits)
          return isOpen ? { value: undefined } : undefined
        },
        isPending: () => this.submitWithRetry(new IsWaiting(request)),
        isKept: false,
        // If the event was lost, the count still shows whether the latch is open.
        recall: async () => {
          const count = await this.submitWithRetry(new GetCount())
          return count === 0 ? { value: undefined } : undefined
        },
        withdraw: () => this.submitRelease(new LeaveLatch(request)),
      },
      options,
    )
  }
}
