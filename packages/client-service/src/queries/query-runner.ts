import { takeUint32 } from '@copycat/buffer/internal'
import { ApplicationError, Consistency } from '@copycat/protocol'
import {
  encodeFailure,
  errorAtRevision,
  type OperationResult,
  type QueryFrame,
  queryFrameHeaderBytes,
  ResultsWriter,
} from '@copycat/protocol/wire'
import { maxTurnMillis, type ReplicatedState, resultOfError } from '@copycat/replicated-state'
import { DeferredQueryError, stopsServer } from '@copycat/state-machine/runtime'
import type { Channel, Context, CopycatError, LogIndex, MemberId, SessionId } from '@copycat/utils'
import { raftChannel } from '@copycat/utils/internal'
import { TimeSlice } from '@copycat/utils/flow'
import type { Caller } from '../auth/permissions.ts'
import type { FairScheduler } from '../flow-control/fair-scheduler.ts'
import type { ReadState } from '../interfaces/replicated-log.ts'

/** Published on `raftChannel` when queries were answered without asking another member: by a lease, or as a serializable read. */
export interface QueriesAnswered {
  readonly type: 'answered'
  readonly member: MemberId
  readonly consistency: Consistency
  /** The last entry that was applied. */
  readonly through: LogIndex
  readonly maxStaleness: number
}

/** The part of the replicated state that is needed to answer queries. */
export type QueriedState = Pick<ReplicatedState, 'lastApplied' | 'query' | 'accessOf'> & {
  readonly sessions: Pick<ReplicatedState['sessions'], 'live' | 'get'>
  readonly control: Pick<ReplicatedState['control'], 'revision'>
}

/** Settings of a {@link QueryRunner}. */
export interface QueryOptions {
  readonly context: Pick<Context, 'monotonic' | 'channel'>
  readonly electionTimeout: number
}

/** Runs queries on this server's state, and decides whether that state is new enough for their consistency level. */
export class QueryRunner {
  /** Decides when each client's queries may run, so that clients take turns. */
  readonly scheduler: FairScheduler
  private readonly core: ReadState
  private readonly state: QueriedState
  private readonly context: Pick<Context, 'monotonic' | 'channel'>
  private readonly electionTimeout: number
  private readonly halted: (error: unknown) => void
  private readonly channel: Channel
  /** Measures how long the queries of the current frame have run, to stop before they block the event loop. */
  private readonly turn: TimeSlice
  /**
   * The expected bytes per result, estimated from the last frame. It sizes the response buffer, so that it rarely has to grow.
   */
  private resultBytes = 32

  /** @param halted called when a query throws an error that must stop the server. */
  constructor(
    core: ReadState,
    state: QueriedState,
    { context, electionTimeout }: QueryOptions,
    halted: (error: unknown) => void,
    scheduler: FairScheduler,
  ) {
    this.scheduler = scheduler
    this.core = core
    this.state = state
    this.context = context
    this.electionTimeout = electionTimeout
    this.halted = halted
    this.channel = context.channel(raftChannel)
    this.turn = new TimeSlice(context, maxTurnMillis)
  }

  /** Answers from the local state if the frame's consistency level allows that now. Otherwise returns undefined. */
  answerAtOnce(bytes: Uint8Array, frame: QueryFrame, caller: Caller): readonly Uint8Array[] | undefined {
    switch (frame.consistency) {
      case Consistency.SERIALIZABLE:
        return this.isInStep(frame) ? this.answerAs(bytes, frame, caller) : undefined
      case Consistency.LINEARIZABLE_LEASE:
        return this.answerByLease(bytes, frame, caller)
      default:
        return undefined
    }
  }

  /**
   * Whether this server's state is new enough for the frame. It must include what a leader recently reported
   * as committed, everything that the client has seen, and the commands that the client sent before these queries.
   */
  isInStep(frame: QueryFrame): boolean {
    const isFresh = this.context.monotonic() - this.core.freshAt <= (frame.maxStaleness ?? this.electionTimeout)
    // A session's id is the index of its registration, so it covers all that the client saw in earlier sessions.
    const hasSeenIt = this.state.lastApplied >= Math.max(frame.index, frame.session)
    return isFresh && hasSeenIt && this.hasCommandsBefore(frame)
  }

  /** Whether this server has applied the commands that the client sent before these queries, which must see their effects. */
  hasCommandsBefore({ session, sequence }: Pick<QueryFrame, 'session' | 'sequence'>): boolean {
    // A session that has ended counts as up to date: its queries fail at once, so there is nothing to wait for.
    return sequence === 0 || sequence <= (this.state.sessions.get(session)?.lastSequence ?? Infinity)
  }

  /**
   * Runs the queries on the present state. A query that the caller has no permission for gets an error as its result.
   * @returns undefined if another member must answer, because this one lacks the right version of a definition.
   */
  answer(bytes: Uint8Array, frame: QueryFrame, caller: Caller): readonly Uint8Array[] | undefined {
    try {
      const session = this.state.sessions.live(frame.session)
      const writer = new ResultsWriter(64 + Math.ceil(this.resultBytes * frame.count))

      this.turn.begin()
      let offset = queryFrameHeaderBytes
      for (let query = 0; query < frame.count; query++) {
        const start = offset + 4
        offset = start + takeUint32(bytes, offset)
        const result = this.run(bytes, start, offset, frame.session, caller)

        // Stop when the answer is full or the turn is over. The client sends the remaining queries again.
        if (!writer.add(result)) break
        // An untrusted client could hide slow queries among fast ones, so for named clients the clock is read after each query.
        const measured = this.turn.count(caller.isNamed)
        if (measured !== undefined && this.isTurnOver) break
      }

      const answer = writer.finish(this.state.lastApplied, session.eventIndex)
      this.resultBytes = Math.max(32, (1.1 * answer.length) / frame.count)
      return [answer]
    } catch (error) {
      return error instanceof DeferredQueryError ? undefined : encodeFailure(this.handleError(error))
    }
  }

  private get isTurnOver(): boolean {
    return this.turn.isOver || this.scheduler.shouldYield(this.turn.usedMillis)
  }

  /** Answers under the leader lease. It is checked again afterwards, because the process may have been paused. */
  private answerByLease(bytes: Uint8Array, frame: QueryFrame, caller: Caller): readonly Uint8Array[] | undefined {
    if (!this.hasLease || !this.hasCommandsBefore(frame)) return undefined

    const answer = this.answerAs(bytes, frame, caller)
    return this.hasLease ? answer : undefined
  }

  /**
   * Whether the lease holds and all committed entries are applied. A follower may have applied them first and shown them to a
   * client, and the leader must not answer with an older state after that.
   */
  private get hasLease(): boolean {
    return this.core.leaseUntil > this.context.monotonic() && this.state.lastApplied >= this.core.commitIndex
  }

  private answerAs(bytes: Uint8Array, frame: QueryFrame, caller: Caller): readonly Uint8Array[] | undefined {
    const answer = this.answer(bytes, frame, caller)
    if (answer !== undefined && this.channel.hasSubscribers) {
      const { consistency, maxStaleness = this.electionTimeout } = frame
      this.channel.publish({
        type: 'answered',
        member: this.core.id,
        consistency,
        through: this.state.lastApplied,
        maxStaleness,
      } satisfies QueriesAnswered)
    }

    return answer
  }

  private run(bytes: Uint8Array, start: number, end: number, session: SessionId, caller: Caller): OperationResult {
    try {
      return caller.refusalOf(this.state, bytes, start, end, session) ?? this.state.query(bytes, start, end, session)
    } catch (error) {
      if (error instanceof DeferredQueryError) throw error
      return this.handleError(error)
    }
  }

  /**
   * Turns what a query threw into its result. The client gets an answer even if the error stops this server. Otherwise it would
   * retry the query on one server after the other, and stop them all.
   */
  private handleError(error: unknown): CopycatError {
    if (!stopsServer(error)) return errorAtRevision(resultOfError(error), this.state.control.revision)

    this.halted(error)
    return new ApplicationError(String(error), { cause: error })
  }
}
