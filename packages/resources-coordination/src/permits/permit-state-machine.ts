import { EventType } from '@copycat/core'
import {
  type CommitOf,
  IncrementalLoop,
  KeyTable,
  notifyDeletion,
  opaqueBytes,
  opaqueText,
  RequestTable,
  usersOf,
} from '@copycat/kit'
import type { ResourceUser, StateSummary } from '@copycat/protocol'
import {
  cannotFail,
  type ClientSession,
  type Executor,
  forEachInSlices,
  type Scheduled,
  SlicedStateMachine,
  type SnapshotInstallation,
  SnapshotList,
  SnapshotParts,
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
  noKey,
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

/** The requests for one key, in the order of their tokens. It exists only while there are any. */
interface Queue {
  readonly holders: Map<LogIndex, Request>
  readonly waiters: Map<LogIndex, Request>
  /** The permits that the holders have. It exceeds the total for a while after a semaphore was made smaller. */
  taken: number
}

/**
 * The replicated state of locks, semaphores and elections. It grants permits strictly in the order of the requests, also if a
 * later request needs fewer permits. So no request starves, and fencing tokens ascend.
 *
 * A lock has one permit. A read-write lock has very many: a reader takes one, and a writer takes all.
 *
 * Each key has its own permits and its own queue. Only locks have more than one key: see {@link keyOf}.
 */
export class PermitStateMachine extends SlicedStateMachine {
  static override readonly deterministic = true
  static readonly '~builtIn' = true

  private readonly size: 'fixed' | 'changeable'
  private total: number
  private isSized = false
  /** The requests of all keys that hold permits, by their tokens. */
  private readonly held = new Map<LogIndex, Request>()
  private readonly waiting = new Map<LogIndex, Request>()
  private readonly queues = new KeyTable<Queue>()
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
  }

  configure(executor: Executor): void {
    this.executor = executor
    this.loop.configure(executor)

    executor.register(Acquire, this.acquire)
    executor.register(Release, ({ operation, session }) => this.release(session.id, operation.input))
    executor.register(WaitOver, this.handleWaitOver)
    executor.register(IsPending, ({ operation, session }) => this.requests.has(session.id, operation.input), cannotFail)
    executor.register(Permits, ({ operation }) => [this.total, Math.max(0, this.available(opaqueText(operation.input)))] as const)
    executor.register(Holders, ({ operation }) => this.holders(opaqueText(operation.input)))
    executor.register(Waiting, ({ operation }) => this.waiterCount(opaqueText(operation.input)))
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
    const permits = this.size === 'changeable' && { permits: this.total, free: Math.max(0, this.available(noKey)) }
    return { counts: { held: held.size, waiting: waiting.size, ...permits }, users }
  }

  override listUsers(key?: string): Iterable<ResourceUser> {
    return key === undefined ? this.lineOf(noKey) : []
  }

  override onDelete(): void {
    notifyDeletion(this.executor!, this.owningSessions())
  }

  /** The sessions that hold permits or wait for them. */
  override owningSessions(): Iterable<SessionId> {
    return this.requests.sessions()
  }

  /** The current holders of a key, in the order of their requests. */
  protected holders(key: string = noKey): Holder[] {
    const holders = limitedList(this.queues.get(key)?.holders.values() ?? [])
    return holders.map(({ token, session, data }) => [token, session, opaqueBytes(data)] as const)
  }

  /** The holders of a key, and then its waiters. */
  protected *lineOf(key: string): Iterable<ResourceUser> {
    const queue = this.queues.get(key)
    if (queue === undefined) return

    const userOf = ({ session, since, permits }: Request) => ({ session, since, ...(permits !== 1 && { permits }) })
    for (const request of queue.holders.values()) yield { ...userOf(request), role: 'holder' }

    let place = 0
    for (const waiter of queue.waiters.values()) {
      place += 1
      yield { ...userOf(waiter), role: 'waiter', place }
    }
  }

  /** The keys that are waited for, the one with the longest wait first, and then those that are only held. */
  protected *keysInUse(): Iterable<string> {
    const seen = new Set<Queue | undefined>()
    for (const requests of [this.waiting, this.held]) {
      for (const { data } of requests.values()) {
        const key = this.keyOf(data)
        const queue = this.queues.get(key)
        if (!seen.has(queue)) yield key
        seen.add(queue)
      }
    }
  }

  /** The key whose permits a request with this data asks for. Override it only if there is one permit: see {@link grant}. */
  protected keyOf(_data: string): string {
    return noKey
  }

  /** Called at the end of each step in which the set of holders may have changed. */
  protected onHoldersChanged(): void {}

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    for (const map of [this.held, this.waiting, this.queues, this.timers]) map.clear()
    yield* this.parts.installInSlices(chunks)

    yield* this.requests.forEachInOrder(
      ({ token }) => token,
      (request) => this.index(request),
    )
    yield* forEachInSlices(this.executor!.eachScheduled(), (timer) => {
      if (timer.operation instanceof WaitOver) this.timers.set(timer.operation.input, timer)
    })
  }

  private endSession(session: SessionId): void {
    for (const request of this.requests.of(session)) {
      if (this.loop.shouldYield(session)) return this.onHoldersChanged()

      this.remove(request)
      // A later slice would not know which keys this one has freed.
      const key = this.keyOf(request.data)
      if (key !== noKey) this.grant(key)
    }

    this.grant(noKey)
    this.onHoldersChanged()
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
    const key = this.keyOf(asked.data)

    if (this.waiterCount(key) === 0 && permits <= this.available(key)) {
      this.add({ ...asked, isHeld: true })
      this.onHoldersChanged()
      return heldAnswer(index, true)
    }

    if (wait === 0) return undefined
    this.add(asked)
    if (wait > 0) this.timers.set(index, this.executor!.schedule(wait, new WaitOver(index)))
    return heldAnswer(index, false)
  }

  private release(session: SessionId, number: number): boolean {
    const request = this.requests.get(session, number)
    if (request === undefined) return false

    this.remove(request)
    this.grant(this.keyOf(request.data))
    this.onHoldersChanged()
    return request.isHeld
  }

  private handleWaitOver({ operation: { input: token } }: CommitOf<typeof WaitOver>): void {
    const request = this.waiting.get(token)
    if (request === undefined) return

    this.remove(request)
    this.notifyWaiter(request, undefined)

    // The next request may need fewer permits, so that it can get them now.
    this.grant(this.keyOf(request.data))
    this.onHoldersChanged()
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

  /** Holders keep their permits, so nothing may be available until enough are released. */
  private resize(total: number): number {
    this.isSized = true
    this.total = total
    this.grant(noKey)
    return total
  }

  private available(key: string): number {
    return this.total - (this.queues.get(key)?.taken ?? 0)
  }

  private waiterCount(key: string): number {
    return this.queues.get(key)?.waiters.size ?? 0
  }

  /** Only the loop for {@link noKey} can be long and is resumed. Other keys have one permit, so they grant at most once. */
  private grant(key: string): void {
    const queue = this.queues.get(key)
    if (queue === undefined) return

    for (const request of queue.waiters.values()) {
      if (request.permits > this.total - queue.taken || (key === noKey && this.loop.shouldYield())) return

      queue.waiters.delete(request.token)
      this.waiting.delete(request.token)
      this.stopTimer(request.token)

      this.add({ ...request, isHeld: true, since: this.executor!.context.timeOfDay() })
      this.notifyWaiter(request, request.token)
    }
  }

  private add(request: Request): void {
    this.requests.set(request)
    this.index(request)
  }

  /** Adds a request to the structures that a snapshot does not contain. */
  private index(request: Request): void {
    const key = this.keyOf(request.data)
    let queue = this.queues.get(key)
    if (queue === undefined) {
      queue = { holders: new Map(), waiters: new Map(), taken: 0 }
      this.queues.set(key, queue)
    }

    if (request.isHeld) {
      this.held.set(request.token, request)
      queue.holders.set(request.token, request)
      queue.taken += request.permits
    } else {
      this.waiting.set(request.token, request)
      queue.waiters.set(request.token, request)
    }
  }

  private notifyWaiter({ session, request }: Request, token: LogIndex | undefined): void {
    this.executor!.context.sessions.get(session)?.publish(waitEnded.of({ request, token }))
  }

  private remove(request: Request): void {
    const { token, permits } = request
    const key = this.keyOf(request.data)
    const queue = this.queues.get(key)!

    if (this.held.delete(token)) {
      queue.holders.delete(token)
      queue.taken -= permits
    } else {
      this.waiting.delete(token)
      queue.waiters.delete(token)
    }

    if (queue.holders.size + queue.waiters.size === 0) this.queues.delete(key)
    this.stopTimer(token)
    this.requests.delete(request)
  }

  private stopTimer(token: LogIndex): void {
    this.timers.get(token)?.cancel()
    this.timers.delete(token)
  }
}
