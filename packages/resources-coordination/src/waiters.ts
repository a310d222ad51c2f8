import { RequestTable, IncrementalLoop } from '@copycat/kit'
import {
  type Executor,
  SlicedState,
  type SnapshotInstallation,
  SnapshotList,
  SnapshotParts,
  VersionedMap,
} from '@copycat/state-machine'
import type { LogIndex, SessionId } from '@copycat/utils'

interface Waiter {
  readonly session: SessionId
  readonly request: number
  /** Index of the log entry with the request. */
  readonly index: LogIndex
  /** The round in which the request arrived. Each call of `release` ends one round. */
  readonly round: number
}

/** A release whose waiters have not all been notified yet. */
interface Release<Outcome> {
  readonly outcome: Outcome
  readonly unnotified: number
}

/**
 * Requests that wait until all of them are released together, as at a latch or a barrier. A release takes effect at once. Its
 * events are published incrementally over several steps, in the order in which the requests arrived.
 */
export class Waiters<Outcome> extends SlicedState {
  /** Number of the current round, from 1. Each call of `release` ends one round. */
  round = 1
  /** Number of requests that wait in the current round. */
  size = 0
  private readonly requests = new RequestTable<Waiter>()
  private readonly inOrder = new Set<Waiter>()
  /** The releases whose waiters have not all been notified yet, keyed by round number. */
  private readonly releases = new VersionedMap<Release<Outcome>>()
  private readonly parts = new SnapshotParts(
    new SnapshotList<number>(
      () => [this.round, this.size],
      ([round, size]) => {
        this.round = round!
        this.size = size!
      },
    ),
    this.requests,
    this.releases,
  )
  private readonly loop = new IncrementalLoop((session) => (session === 0 ? this.notifyReleased() : this.end(session)))
  private readonly eventOf: (request: number, outcome: Outcome) => unknown
  private readonly onLost: (session: SessionId) => void
  private executor: Executor | undefined

  /** @param onLost called when a waiting request was removed because its session has ended. */
  constructor(eventOf: (request: number, outcome: Outcome) => unknown, onLost: (session: SessionId) => void = () => {}) {
    super()
    this.eventOf = eventOf
    this.onLost = onLost
  }

  configure(executor: Executor): void {
    this.executor = executor
    this.loop.configure(executor)
  }

  /** Whether the request will still get an event. */
  has(session: SessionId, request: number): boolean {
    return this.requests.has(session, request)
  }

  /** Whether the request waits for the next release. */
  isWaiting(session: SessionId, request: number): boolean {
    return this.requests.get(session, request)?.round === this.round
  }

  sessions(): Iterable<SessionId> {
    return this.requests.sessions()
  }

  /** Adds a waiting request. If the request is already known, it keeps its place in the order. */
  add(session: SessionId, request: number, index: LogIndex): void {
    if (this.has(session, request)) return

    const waiter = { session, request, index, round: this.round }
    this.requests.set(waiter)
    this.inOrder.add(waiter)
    this.size += 1
  }

  withdraw(session: SessionId, request: number): void {
    const waiter = this.requests.get(session, request)
    if (waiter !== undefined) this.remove(waiter)
  }

  /** Removes the requests of a session that has ended. */
  end(session: SessionId): void {
    for (const waiter of this.requests.of(session)) {
      if (this.loop.shouldYield(session)) return
      this.remove(waiter)
      if (waiter.round === this.round) this.onLost(session)
    }
  }

  /**
   * Releases all waiting requests.
   * @param outcome a plain value for their events.
   */
  release(outcome: Outcome): void {
    if (this.size > 0) this.releases.set(String(this.round), { outcome, unnotified: this.size })
    this.round += 1
    this.size = 0
    this.notifyReleased()
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    this.inOrder.clear()
    yield* this.parts.installInSlices(chunks)
    yield* this.requests.forEachInOrder(
      ({ index }) => index,
      (waiter) => this.inOrder.add(waiter),
    )
  }

  private notifyReleased(): void {
    for (const waiter of this.inOrder) {
      if (waiter.round === this.round || this.loop.shouldYield()) return

      const { outcome } = this.releases.get(String(waiter.round))!
      this.remove(waiter)
      this.executor!.context.sessions.get(waiter.session)?.publish(this.eventOf(waiter.request, outcome))
    }
  }

  private remove(waiter: Waiter): void {
    this.requests.delete(waiter)
    this.inOrder.delete(waiter)

    const round = String(waiter.round)
    const release = this.releases.get(round)
    if (release === undefined) this.size -= 1
    else if (release.unnotified === 1) this.releases.delete(round)
    else this.releases.set(round, { ...release, unnotified: release.unnotified - 1 })
  }
}
