import { Consistency, NotLeaderError } from '@copycat/protocol'
import {
  checkQueryFrame,
  decodeResponse,
  encodeFailure,
  type QueryFrame,
  requestSession,
  resultsAppliedIndex,
} from '@copycat/protocol/wire'
import type { ReplicatedState } from '@copycat/replicated-state'
import { retainBytes, type Respond } from '@copycat/transport'
import type { Context, CopycatError, LogIndex } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import type { Caller } from '../auth/permissions.ts'
import type { LeaderLink } from '../interfaces/leader-link.ts'
import type { ReplicatedLog } from '../interfaces/replicated-log.ts'
import type { QueryRunner } from './query-runner.ts'
import { decodeReadIndex, encodeReadIndexRequest } from './read-index.ts'

/** The newest state that a client has seen over one connection. It keeps the client's reads from going back in time. */
export interface SeenIndex {
  /** The highest applied index in any response that this client got over the connection. No later response may be older. */
  index: LogIndex
}

/** The client that sent a frame of queries, with the means to answer it or to forward the frame. */
export interface QueryOrigin {
  readonly respond: Respond
  readonly seen: SeenIndex
  readonly caller: Caller
  /** Forwards the frame to the leader. */
  readonly forwardFrame: (bytes: Uint8Array) => void
}

/** A frame of queries that waits until its read index is known and applied. */
interface Read {
  readonly bytes: Uint8Array
  readonly frame: QueryFrame
  readonly origin: QueryOrigin
}

/** The queries that arrived in one turn of the event loop. They share one request for a read index. */
interface Batch {
  readonly reads: Read[]
  /** The read index, which this server must apply before it answers. It is undefined until the leader has replied. */
  index: LogIndex | undefined
}

/** The most frames of queries that may wait on this follower. Further ones are forwarded to the leader. */
const maxReads = 4_096

/** The minimum milliseconds between two signals from `signalLocalReads` to the leader. The leader remembers each for a second. */
const signalInterval = 500

/**
 * Queries on a server that does not lead (§6.4). It asks the leader for a read index, once for all queries that arrived in one
 * event loop turn. It answers them when it has applied the log up to this index, so that the leader need not run them. A server
 * that lags behind forwards them instead.
 */
export class FollowerReads {
  private readonly context: Pick<Context, 'nextTurn' | 'monotonic'>
  private readonly queries: QueryRunner
  private readonly state: ReplicatedState
  private readonly leader: Pick<LeaderLink, 'requestReadIndex'>
  private readonly core: Pick<ReplicatedLog['core'], 'currentTerm'>
  private gathering: Batch | undefined
  /** The monotonic time at which `signalLocalReads` last told the leader that clients read on this follower. */
  private signaledAt = -Infinity
  private readonly batches = new Set<Batch>()
  private count = 0

  constructor(
    context: Pick<Context, 'nextTurn' | 'monotonic'>,
    queries: QueryRunner,
    state: ReplicatedState,
    leader: Pick<LeaderLink, 'requestReadIndex'>,
    core: Pick<ReplicatedLog['core'], 'currentTerm'>,
  ) {
    this.context = context
    this.queries = queries
    this.state = state
    this.leader = leader
    this.core = core
  }

  /** Answers or forwards a frame of queries, when the scheduler gives its client a turn. */
  serve(received: Uint8Array, origin: QueryOrigin): void {
    const bytes = retainBytes(received)
    this.runInTurn(bytes, origin, () => {
      if (!this.receive(bytes, origin)) origin.forwardFrame(bytes)
    })
  }

  /**
   * Answers a frame of queries on this follower, now or once its read index is applied.
   * @returns false when the leader must answer it.
   * @throws {ProtocolError}
   */
  receive(bytes: Uint8Array, origin: QueryOrigin): boolean {
    // The client may have had the result of a command from the leader before this server has applied that command.
    if (this.isBehind(origin)) return false

    const frame = checkQueryFrame(bytes, new DataView(bytes.buffer, bytes.byteOffset, bytes.length))
    const answer = this.queries.answerAtOnce(bytes, frame, origin.caller)
    if (answer !== undefined) {
      this.respond(origin, answer)
      this.signalLocalReads()
      return true
    }

    if (frame.consistency !== Consistency.LINEARIZABLE || this.count >= maxReads || !this.queries.isInStep(frame)) {
      cover('follower-reads.forwarded')
      return false
    }

    this.count += 1
    this.openBatch().reads.push({ bytes: retainBytes(bytes), frame, origin })
    return true
  }

  /** Entries up to `index` are applied here. */
  applied(index: LogIndex): void {
    for (const batch of this.batches) {
      if (batch.index !== undefined && batch.index <= index) this.answer(batch)
    }
  }

  /** Fails all waiting queries when the leader or the term changes, or the server stops. Their clients ask again. */
  failAll(): void {
    for (const batch of [...this.batches]) this.fail(batch)
  }

  /** Forwards all waiting queries to the leader, because this server drops its state. */
  forwardAll(): void {
    for (const batch of [...this.batches]) {
      this.end(batch)
      for (const { bytes, origin } of batch.reads) this.runInTurn(bytes, origin, () => origin.forwardFrame(bytes))
    }
  }

  private openBatch(): Batch {
    if (this.gathering !== undefined) return this.gathering

    const batch: Batch = { reads: [], index: undefined }
    this.gathering = batch
    this.batches.add(batch)

    this.context.nextTurn(() => {
      this.gathering = undefined
      if (this.batches.has(batch)) this.ask(batch)
    })
    return batch
  }

  /**
   * The term must be read after the queries arrived, because the leader counts it as this server's confirmation of leadership.
   */
  private requestReadIndex(): Promise<Uint8Array> {
    return this.leader.requestReadIndex(encodeReadIndexRequest(this.core.currentTerm))
  }

  private ask(batch: Batch): void {
    this.requestReadIndex()
      .then((answer) => {
        const index = decodeReadIndex(decodeResponse(answer))
        batch.index = index
        if (index <= this.state.lastApplied) this.answer(batch)
        else cover('follower-reads.waits-for-apply')
      })
      .catch(() => this.fail(batch))
  }

  private answer(batch: Batch): void {
    if (!this.end(batch)) return

    for (const { bytes, frame, origin } of batch.reads) {
      this.runInTurn(bytes, origin, () => {
        const isOvertaken = this.isBehind(origin)
        if (isOvertaken) cover('follower-reads.overtaken')

        const answer = isOvertaken ? undefined : this.queries.answer(bytes, frame, origin.caller)
        if (answer === undefined) origin.forwardFrame(bytes)
        else this.respond(origin, answer)
      })
    }
  }

  private runInTurn(bytes: Uint8Array, { caller, respond }: QueryOrigin, run: () => void): void {
    const fail = (error: CopycatError): void => respond(encodeFailure(error))
    this.queries.scheduler.add(caller, requestSession(bytes), { bytes: bytes.length, run, fail })
  }

  /**
   * Called with the leader's answer to forwarded queries. If the client has seen a newer state meanwhile, that answer would take
   * it back in time, so this server runs the queries again. That is safe when its state is newer than the one that the leader
   * used.
   * @returns the response for the client.
   */
  answered(bytes: Uint8Array, answer: Uint8Array, { seen, caller }: Pick<QueryOrigin, 'seen' | 'caller'>): readonly Uint8Array[] {
    const index = resultsAppliedIndex(answer)
    if (index === 0) return [answer]
    if (index >= seen.index) {
      seen.index = index
      return [answer]
    }

    cover('follower-reads.answered-anew')
    // The client has seen a newer state than both this answer and this server have, so it must ask again.
    if (this.isBehind({ seen })) return encodeFailure(new NotLeaderError(undefined))

    seen.index = this.state.lastApplied
    const frame = checkQueryFrame(bytes, new DataView(bytes.buffer, bytes.byteOffset, bytes.length))
    return this.queries.answer(bytes, frame, caller) ?? encodeFailure(new NotLeaderError(undefined))
  }

  /**
   * Lets the leader know that clients read here, by asking for a read index that is not needed. The leader then sends each new
   * commit index at once and not with the next heartbeat, which keeps these reads fresh.
   */
  private signalLocalReads(): void {
    const now = this.context.monotonic()
    if (now < this.signaledAt + signalInterval) return

    this.signaledAt = now
    this.requestReadIndex().catch(() => {})
  }

  private respond({ respond, seen }: QueryOrigin, answer: readonly Uint8Array[]): void {
    seen.index = Math.max(seen.index, this.state.lastApplied)
    respond(answer)
  }

  /** Whether this server cannot answer: the client has seen a newer state, or a snapshot is being installed. */
  private isBehind({ seen }: Pick<QueryOrigin, 'seen'>): boolean {
    return this.state.isInstalling || seen.index > this.state.lastApplied
  }

  private fail(batch: Batch): void {
    if (!this.end(batch)) return

    cover('follower-reads.failed')
    for (const { origin } of batch.reads) origin.respond(encodeFailure(new NotLeaderError(undefined)))
  }

  /**
   * Removes a batch from the waiting ones.
   * @returns false if it was already answered, failed or forwarded.
   */
  private end(batch: Batch): boolean {
    if (!this.batches.delete(batch)) return false

    if (this.gathering === batch) this.gathering = undefined
    this.count -= batch.reads.length
    return true
  }
}
