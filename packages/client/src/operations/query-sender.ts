import type { BufferOutput } from '@copycat/buffer'
import { putUint32 } from '@copycat/buffer/internal'
import { Consistency, OverloadedError } from '@copycat/protocol'
import {
  decodeResults,
  encodeQueryFrameHeader,
  MessageType,
  resultsAppliedIndex,
  resultsEventIndex,
  type ResultsHeader,
} from '@copycat/protocol/wire'
import { type Connection, retainBytes } from '@copycat/transport'
import { CopycatError, type LogIndex } from '@copycat/utils'
import { buggify, cover } from '@copycat/utils/instruments'
import type { CommandSender } from './command-sender.ts'
import { Frame } from './frame.ts'
import type { PendingOperation } from './pending-operation.ts'
import type { SenderEvents, SenderOptions } from './sender-ports.ts'
import { Sender } from './sender.ts'

/** A batch of queries with the same consistency requirements. */
class QueryFrame extends Frame {
  readonly demand: QueryConsistency
  /** The frame is sent only after all commands up to this mark were sent: see `CommandSender.markFor`. */
  mark = 0

  constructor(capacity: number, demand: QueryConsistency) {
    super(capacity)
    this.demand = demand
  }

  /** Each lane has its own limit in flight, so that queries which wait for commands cannot crowd out the others. */
  get lane(): 'free' | 'ordered' {
    return this.mark === 0 ? 'free' : 'ordered'
  }
}

/** What a {@link QuerySender} knows of the commands of its session. */
export type SentCommands = Pick<CommandSender, 'markFor' | 'hasSent' | 'sequenceAt'>

/** The consistency requirements of a query. */
export interface QueryConsistency {
  readonly consistency: Consistency
  readonly maxStaleness: number | undefined
}

/**
 * Sends queries. Queries of one turn of the event loop with the same consistency requirements share a frame, which is sent again
 * until it is answered: a query changes nothing, so repeating it is safe.
 *
 * Program order: a query sees every command in its scope that the client submitted before it. Without a scope, those are all
 * commands. `SERIALIZABLE` queries see only the commands whose answers the client has. Reads are monotonic: no result is older
 * than one that the application has already received.
 */
export class QuerySender extends Sender<QueryFrame> {
  private readonly commands: SentCommands
  /** Highest log index seen in a response or event. Only a server that has applied it may answer. */
  private seenIndex: LogIndex
  /** Highest log index seen in a response. A response from an older state is discarded, and the query is resent. */
  private answeredIndex: LogIndex = 0
  private open = new Map<string, QueryFrame>()
  private readonly sent = new Set<QueryFrame>()
  private inFlight = { free: 0, ordered: 0 }

  /** @param seenIndex highest index that the client has seen in an earlier session. */
  constructor(options: SenderOptions, events: SenderEvents, commands: SentCommands, seenIndex: LogIndex = 0) {
    super(options, events)
    this.commands = commands
    this.seenIndex = seenIndex
  }

  /** Highest log index seen in any response or event. */
  get seen(): LogIndex {
    return this.seenIndex
  }

  /** Records the log index of an event. */
  recordSeen(index: LogIndex): void {
    this.seenIndex = Math.max(this.seenIndex, index)
  }

  /** Records the log index of a response to commands or queries. */
  recordAnswered(index: LogIndex): void {
    this.answeredIndex = Math.max(this.answeredIndex, index)
    this.recordSeen(index)
  }

  /** Commands were sent or cancelled: sends the queries that had to wait for them. */
  handleCommandsSent(): void {
    this.send()
  }

  /**
   * Adds a query.
   * @throws {OverloadedError}, or what `write` throws.
   */
  add(operation: PendingOperation, demand: QueryConsistency, write: (out: BufferOutput) => void): void {
    const { scope } = operation
    const mark = demand.consistency === Consistency.SERIALIZABLE ? 0 : this.commands.markFor(scope)
    // A frame is answered as a whole, so queries that wait for different commands must not share one.
    const kind = kindOf(demand, scope === undefined ? 'all' : mark)

    let open = this.open.get(kind)
    this.admit(operation, open?.bytes ?? 0)

    if (open === undefined || buggify('query-sender.frame-of-one') || open.isFull) {
      if (open !== undefined) this.enqueue(open)
      open = new QueryFrame(this.lastBytes, demand)
      this.open.set(kind, open)
    }

    open.add(operation, 4, write, this.options.maxEntrySize)
    open.mark = mark
    this.scheduleSend(operation)
  }

  protected sendAgain(connection: Connection): void {
    this.payForRetries()
    if (this.sent.size > 0) cover('query-sender.asked-again')
    for (const frame of this.sent) this.transmit(frame, connection)
  }

  get isAwaitingAnswers(): boolean {
    return this.sent.size > 0
  }

  /** Keeps the waiting queries for the next session, which inherits only {@link seen}. */
  prepareNextSession(): void {
    this.answeredIndex = 0
  }

  /** Rejects every query that is in flight or waits. A query never has an effect, so the outcome is always `not-applied`. */
  failAll(error: (outcome: 'unknown' | 'not-applied') => CopycatError): void {
    this.pause()
    this.closeFrames()

    const frames = [...this.sent, ...this.ready]
    this.sent.clear()
    this.ready.length = 0
    this.readyBytes = 0
    this.inFlight = { free: 0, ordered: 0 }

    for (const frame of frames) for (const { operation } of frame.operations) operation.reject(error('not-applied'))
  }

  protected closeFrames(): void {
    for (const open of this.open.values()) if (open.operations.length > 0) this.enqueue(open)
    // Do not use `clear()`: V8 links a cleared map's old table to the new one, which could keep all later frames in memory.
    this.open = new Map()
  }

  protected send(): void {
    let isOrderedLaneFull = false
    for (let index = 0; index < this.ready.length && this.connection !== undefined;) {
      const next = this.ready[index]!
      const { operations } = next
      if ((isOrderedLaneFull && next.lane === 'ordered') || !this.commands.hasSent(next.mark)) {
        cover('query-sender.waits-for-commands')
        index += 1
        continue
      }

      if (!this.hasRoomFor(next)) {
        if (next.lane === 'free') return
        isOrderedLaneFull = true
        continue
      }

      this.ready.splice(index, 1)
      this.readyBytes -= next.bytes
      this.inFlight[next.lane] += operations.length
      this.sent.add(next)

      for (const { operation } of operations) {
        if (operation.queue === undefined || operation.isSettled) continue
        operation.queue = undefined
        this.waitingCount -= 1
      }

      this.options.budget.deposit()
      this.finish(next)
      this.transmit(next, this.connection)
    }
  }

  private hasRoomFor({ lane, operations }: QueryFrame): boolean {
    // A single frame always fits.
    const maxOthers = Math.max(0, this.options.maxInFlight - operations.length)
    if (this.inFlight[lane] <= maxOthers) return true

    // Cancelled queries no longer count against the send window.
    for (const query of this.sent) if (query.isAbandoned) this.remove(query)
    return this.inFlight[lane] <= maxOthers
  }

  /** Writes the length of each query before it. */
  private finish(frame: QueryFrame): void {
    for (const { start, end } of frame.operations) putUint32(frame.memory, start, end - start - 4)
  }

  /** Sends the queries of the frame that somebody still waits for. */
  private transmit(query: QueryFrame, connection: Connection): void {
    const { demand } = query
    const live = query.operations.filter(({ operation }) => !operation.isSettled)
    if (live.length === 0) {
      this.remove(query)
      return
    }

    if (live.length < query.operations.length) cover('query-sender.withdrawn')
    const content = query.content()
    const operations = live.map(({ operation }) => operation)
    const header = encodeQueryFrameHeader({
      session: this.session,
      index: this.seenIndex,
      sequence: demand.consistency === Consistency.SERIALIZABLE ? 0 : this.commands.sequenceAt(query.mark),
      ...demand,
      count: live.length,
    })
    const pieces =
      live.length === query.operations.length ? [content] : live.map(({ start, end }) => content.subarray(start, end))

    connection.request(MessageType.queries, [header, ...pieces], { timeout: this.options.requestTimeout }).then(
      (response) => this.handleAnswer(query, operations, response, connection),
      (error: unknown) => this.handleFailure(query, error, connection),
    )
  }

  private remove(query: QueryFrame): void {
    if (this.sent.delete(query)) this.inFlight[query.lane] -= query.operations.length
  }

  /** After an overload, frames are sent again within the retry budget. Beyond it they fail. */
  private payForRetries(): void {
    const { overload } = this
    this.overload = undefined

    if (overload === undefined) {
      this.options.budget.forceSpend(this.sent.size)
      return
    }
    if (this.options.budget.trySpend(this.sent.size)) return

    cover('query-sender.overload-is-told')
    for (const query of [...this.sent]) {
      this.remove(query)
      for (const { operation } of query.operations)
        operation.reject(new OverloadedError(overload.error.message, { cause: overload.error }))
    }
  }

  private handleAnswer(
    query: QueryFrame,
    operations: readonly PendingOperation[],
    response: Uint8Array,
    connection: Connection,
  ): void {
    if (!this.sent.has(query)) return

    const eventIndex = resultsEventIndex(response)
    if (!this.events.mustWait(eventIndex)) {
      this.settle(query, operations, response, connection)
      return
    }

    const kept = retainBytes(response)
    this.events.hold(eventIndex, () => {
      if (this.sent.has(query)) this.settle(query, operations, kept, connection)
    })
  }

  private settle(query: QueryFrame, operations: readonly PendingOperation[], response: Uint8Array, connection: Connection): void {
    this.events.onSettling()
    if (!this.sent.has(query)) return

    const index = resultsAppliedIndex(response)
    if (index > 0 && index < this.answeredIndex) {
      cover('query-sender.overtaken')
      // This response is older than one already delivered, so resend the queries. A reconnect has already done that.
      if (this.connection === connection) this.transmit(query, connection)
      return
    }

    let results: ResultsHeader
    try {
      results = decodeResults(response, operations.length, {
        value: (position, bytes) => operations[position]!.resolve(bytes),
        error: (position, error) => operations[position]!.reject(error),
      })
      this.recordAnswered(results.appliedIndex)
    } catch (error) {
      this.handleFailure(query, error, connection)
      return
    }

    if (results.count === operations.length) this.remove(query)
    else if (this.connection === connection) {
      // The remaining results did not fit into the response, so request them. A reconnect has already done that.
      this.transmit(query, connection)
    }

    this.events.onProgress()
    this.send()
    this.limit.recordAnswers(results.count, this.ready.length > 0 ? this.waitingCount : 0)
  }

  private handleFailure(query: QueryFrame, error: unknown, connection: Connection): void {
    if (this.connection !== connection || !this.sent.has(query)) return

    if (CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED')) {
      this.events.onSessionLost(error)
      return
    }

    if (CopycatError.is(error, 'COPYCAT_PROTOCOL') || CopycatError.is(error, 'COPYCAT_TRANSPORT_FRAME_TOO_LARGE')) {
      this.remove(query)
      for (const { operation } of query.operations) operation.reject(error)
      this.send()
      return
    }

    if (CopycatError.is(error, 'COPYCAT_OVERLOADED')) this.overload = { error, connection }
    this.pause()
    this.events.onInterrupted(connection, error)
  }
}

/** Queries of the same kind can share a frame. */
function kindOf({ consistency, maxStaleness }: QueryConsistency, waitsFor: number | 'all'): string {
  if (maxStaleness === undefined && waitsFor === 0) return consistency
  return `${consistency}/${maxStaleness}/${waitsFor}`
}
