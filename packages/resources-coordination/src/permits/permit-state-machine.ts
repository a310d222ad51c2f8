import { EventType } from '@copycat/core'
import { type CommitOf, IncrementalLoop, notifyDeletion, opaqueBytes, opaqueText, RequestTable, usersOf } from '@copycat/kit'
import type { StateSummary } from '@copycat/protocol'
import {
  cannotFail,
  type ClientSession,
  type Executor,
  forEachInSlices,
  type SnapshotInstallation,
  runToEnd,
  type Scheduled,
  SnapshotList,
  SnapshotParts,
  type Snapshottable,
  StateMachine,
} from '@copycat/state-machine'
import type { LogIndex, SessionId } from '@copycat/utils'
import {
  Acquire,
  AddPermits,
  heldAnswer,
  type Holder,
  Holders,
  IsPending,
  Permits,
  maxPermits,
  Release,
  SetPermits,
  Waiting,
  maxWait,
  WaitOver,
} from './permit-operations.ts'
import { limitedList } from '../list-limit.ts'

/** The event that ends the wait of a request. */
export interface WaitResult {
  readonly request: number
  /** The fencing token. Undefined: the wait has timed out. */
  readonly token: LogIndex | undefined
}

export const waitEnded: EventType<WaitResult> = new EventType<WaitResult>('waitEnded')

interface Request {
  /** Index of the log entry with the request. It becomes the fencing token. */
  readonly token: LogIndex
  readonly session: SessionId
  readonly request: number
  readonly permits: number
  /** The data of its {@link Acquire}, one character for each byte. */
  readonly data: string
  readonly isHeld: boolean
  /** The time of day at which the request got its permits, or began to wait. Only shown to operators. */
  readonly since: number
}

/**
 * The replicated state of locks, semaphores and elections. It grants permits strictly in the order of the requests, also if a
 * later request needs fewer permits. So no request starves, and fencing tokens ascend.
 *
 * A lock has one permit. A read-write lock has very many: a reader takes one, and a writer takes all.
 */
export class PermitStateMachine extends StateMachine implements Snapshottable {
  static override readonly deterministic = true

  private readonly size: 'fixed' | 'changeable'
  private total: number
  private available: number
  private isSized = false
  /** Requests that hold permits, in the order of their tokens. */
  private readonly held = new Map<LogIndex, Request>()
  private readonly waiting = new Map<LogIndex, Request>()
  private readonly requests = new RequestTable<Request>()
  private readonly loop = new IncrementalLoop((session) => this.endSession(session))
  private readonly timers = new Map<LogIndex, Scheduled>()
  private executor: Executor | undefined
  private readonly parts = new SnapshotParts(
    new SnapshotList<number | boolean>(
      () => [this.total, this.isSized],
      ([total, isSized]) => {
        this.total = total as number
        this.isSized = isSized as boolean
      },
    ),
    this.requests,
  )

  /**
   * @param permits the initial number of permits.
   * @param size whether clients may change the number of permits. If it is fixed, requests for more permits are rejected.
   */
  constructor(permits: number, size: 'fixed' | 'changeable' = 'changeable') {
    super()
    this.size = size
    this.total = permits
    this.available = permits
  }

  configure(executor: Executor): void {
    this.executor = executor
    this.loop.configure(executor)
    executor.register(Acquire, this.acquire)
    executor.register(Release, ({ operation, session }) => this.release(session.id, operation.input))
    executor.register(WaitOver, this.waitOver)
    executor.register(IsPending, ({ operation, session }) => this.requests.has(session.id, operation.input), cannotFail)
    executor.register(Permits, () => [this.total, Math.max(0, this.available)] as const)
    executor.register(Holders, () => this.holders())
    executor.register(Waiting, () => this.waiting.size)
    executor.register(AddPermits, this.addPermits)
    executor.register(SetPermits, this.setPermits)
  }

  /**
   * Releases the session's permits and removes its requests. Waiters get the permits in the same step, as far as its work budget
   * allows.
   */
  override onClose({ id }: ClientSession): void {
    if (this.requests.countOf(id) > 0) this.endSession(id)
  }

  override isHeld(): boolean {
    return this.held.size > 0
  }

  override summarize(): StateSummary {
    const { held, waiting } = this
    const users = [...usersOf('holder', held.values()), ...usersOf('waiter', waiting.values())]
    return { counts: { held: held.size, waiting: waiting.size }, users }
  }

  override onDelete(): void {
    notifyDeletion(this.executor!, this.owningSessions())
  }

  /** The sessions that hold permits or wait for them. */
  override owningSessions(): Iterable<SessionId> {
    return this.requests.sessions()
  }

  /** The current holders, in the order of their requests. */
  protected holders(): Holder[] {
    return limitedList(this.held.values()).map(({ token, session, data }) => [token, session, opaqueBytes(data)] as const)
  }

  /** Called at the end of each step in which the set of holders may have changed. */
  protected holdersChanged(): void {}

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    runToEnd(this.installInSlices(chunks))
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    for (const map of [this.held, this.waiting, this.timers]) map.clear()
    yield* this.parts.installInSlices(chunks)
    this.available = this.total
    yield* this.requests.forEachInOrder(
      ({ token }) => token,
      (request) => {
        if (request.isHeld) this.hold(request)
        else this.waiting.set(request.token, request)
      },
    )
    yield* forEachInSlices(this.executor!.eachScheduled(), (timer) => {
      if (timer.operation instanceof WaitOver) this.timers.set(timer.operation.input, timer)
    })
  }

  private endSession(session: SessionId): void {
    for (const request of this.requests.of(session)) {
      if (this.loop.shouldYield(session)) return this.holdersChanged()
      this.remove(request)
    }
    this.grant()
    this.holdersChanged()
  }

  private acquire({ operation, session, index, timeOfDay }: CommitOf<typeof Acquire>): number | undefined {
    const { request, permits, wait, data } = operation.input
    const most = this.size === 'fixed' ? this.total : maxPermits
    // A request for 0 permits would always succeed, and one for too many would block all later ones.
    if (permits < 1 || permits > most) throw new RangeError(`a request must be for 1 to ${most} permits, not ${permits}`)
    if (wait > maxWait) throw new RangeError(`a request must not wait for more than ${maxWait} ms`)
    const known = this.requests.get(session.id, request)
    if (known !== undefined) return heldAnswer(known.token, this.held.has(known.token))
    const asked: Request = {
      token: index,
      session: session.id,
      request,
      permits,
      data: opaqueText(data),
      isHeld: false,
      since: timeOfDay,
    }
    if (this.waiting.size === 0 && this.mayHold(asked)) {
      this.hold(asked)
      this.holdersChanged()
      return heldAnswer(index, true)
    }
    if (wait === 0) return undefined
    this.requests.set(asked)
    this.waiting.set(index, asked)
    if (wait > 0) this.timers.set(index, this.executor!.schedule(wait, new WaitOver(index)))
    return heldAnswer(index, false)
  }

  private release(session: SessionId, number: number): boolean {
    const request = this.requests.get(session, number)
    if (request === undefined) return false
    const isHeld = this.held.has(request.token)
    this.remove(request)
    this.grant()
    this.holdersChanged()
    return isHeld
  }

  private waitOver({ operation: { input: token } }: CommitOf<typeof WaitOver>): void {
    const request = this.waiting.get(token)
    if (request === undefined) return
    this.remove(request)
    this.tell(request, undefined)
    // The next request may need fewer permits, so that it can get them now.
    this.grant()
    this.holdersChanged()
  }

  private addPermits({ operation: { input: count } }: CommitOf<typeof AddPermits>): number {
    this.checkResize(count)
    if (!Number.isSafeInteger(this.total + count) || this.total + count < 0)
      throw new RangeError(`cannot change the number of permits by ${count}: it is currently ${this.total}`)
    // A `count` of 0 only asks for the number of permits.
    return count === 0 ? this.total : this.resize(this.total + count)
  }

  private setPermits({ operation }: CommitOf<typeof SetPermits>): number {
    const { permits, ifUnset } = operation.input
    this.checkResize(permits)
    if (ifUnset && permits < 1) throw new RangeError('the initial number of permits must be at least 1')
    return ifUnset && this.isSized ? this.total : this.resize(permits)
  }

  private checkResize(permits: number): void {
    if (this.size === 'fixed') throw new RangeError('only the permits of a semaphore can be changed')
    if (Math.abs(permits) > maxPermits) throw new RangeError(`one call can specify at most ${maxPermits} permits, not ${permits}`)
  }

  /** Holders keep their permits, so `available` may be negative until enough are released. */
  private resize(total: number): number {
    this.isSized = true
    this.available += total - this.total
    this.total = total
    this.grant()
    return total
  }

  private mayHold({ permits }: Request): boolean {
    return permits <= this.available
  }

  private grant(): void {
    for (const request of this.waiting.values()) {
      if (!this.mayHold(request) || this.loop.shouldYield()) return
      this.waiting.delete(request.token)
      this.stopTimer(request.token)
      this.hold({ ...request, since: this.executor!.context.timeOfDay() })
      this.tell(request, request.token)
    }
  }

  private hold(request: Request): void {
    const held = { ...request, isHeld: true }
    this.requests.set(held)
    this.held.set(request.token, held)
    this.available -= request.permits
  }

  private tell({ session, request }: Request, token: LogIndex | undefined): void {
    this.executor!.context.sessions.get(session)?.publish(waitEnded.of({ request, token }))
  }

  private remove(request: Request): void {
    const { token, permits } = request
    if (this.held.delete(token)) this.available += permits
    else this.waiting.delete(token)
    this.stopTimer(token)
    this.requests.delete(request)
  }

  private stopTimer(token: LogIndex): void {
    this.timers.get(token)?.cancel()
    this.timers.delete(token)
  }
}
