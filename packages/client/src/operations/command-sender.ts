import type { BufferOutput } from '@copycat/buffer'
import { OverloadedError, SequenceError } from '@copycat/protocol'
import {
  decodeResults,
  encodeCommandFrameHeader,
  isOk,
  MessageType,
  recordHeaderBytes,
  resultsEventIndex,
  type ResultsHeader,
} from '@copycat/protocol/wire'
import { type Connection, retainBytes } from '@copycat/transport'
import { assert, CopycatError, copyError } from '@copycat/utils'
import { buggify, cover } from '@copycat/utils/instruments'
import { takeFirst } from '@copycat/utils/internal'
import { Frame, maxFrameBytes } from './frame.ts'
import { readClocks } from '../clock-reading.ts'
import { firstHeaderBytes, NumberedFrame } from './numbered-frame.ts'
import type { PendingOperation } from './pending-operation.ts'
import { type OperationScope, ScopeIndex } from './scope-index.ts'
import { SendWindow } from './send-window.ts'
import { Sender } from './sender.ts'

/** The index of scopes is dropped when it has grown to twice its first size plus this many commands. */
const scopeSlack = 256

/** The commands of one request. Its answer may hold the results of only the first ones. */
type Asked = Pick<NumberedFrame, 'operations' | 'firstSequence'>

/**
 * Sends the commands of one session. It puts them into frames, numbers them when a frame is first sent, and sends a frame again,
 * with the same numbers and in order, until it is answered. The cluster applies each number once. Answers can
 * arrive in any order, but the commands resolve in the order of their numbers.
 */
export class CommandSender extends Sender<Frame> {
  private readonly window = new SendWindow(this.options)
  private open: Frame | undefined
  private readonly sent: NumberedFrame[] = []
  private nextSequence = 1
  /** The `order` (position among this sender's frames) of the newest frame. */
  private lastOrder = 0
  /**
   * Covers at least the unanswered commands. It is built when a query needs it, so a client that only writes pays nothing.
   * Instead of removing answered commands one by one, we drop the index when it exceeds {@link maxScopes}.
   */
  private scopes: ScopeIndex | undefined
  private maxScopes = 0

  /** Every result up to this sequence number has reached the application. */
  get acknowledgedSequence(): number {
    return (this.sent[0]?.firstSequence ?? this.nextSequence) - 1
  }

  /**
   * A marker for the commands that a query must wait for, to pass to {@link hasSent} and {@link sequenceAt}. Without a scope,
   * these are all commands so far. With one, they end with the last unanswered command that overlaps it.
   * @returns 0 if there are none.
   */
  markFor(scope: OperationScope | undefined): number {
    if (scope === undefined) return this.lastOrder

    const oldest = this.sent[0] ?? this.ready[0] ?? this.open
    if (oldest === undefined) return 0

    this.scopes ??= this.indexScopes()
    const mark = this.scopes.lastMark(scope)
    return mark < oldest.order ? 0 : mark
  }

  /** The sequence number that a server must have applied to include all commands up to the mark, once they were sent. */
  sequenceAt(mark: number): number {
    const later = this.sent.find(({ order }) => order > mark)
    return (later?.firstSequence ?? this.nextSequence) - 1
  }

  /** Whether every command before the mark was sent or cancelled. */
  hasSent(mark: number): boolean {
    const waiting = this.ready[0] ?? this.open
    return waiting === undefined || waiting.order > mark
  }

  /**
   * Adds a command.
   * @param isRelease exempts it from the queue's limit. A refused release would only be retried, while others wait for it.
   * @throws {OverloadedError}, or what `write` throws.
   */
  add(operation: PendingOperation, write: (out: BufferOutput) => void, isRelease: boolean = false): void {
    if (!isRelease) this.admit(operation, this.open?.bytes ?? 0)

    if (this.open !== undefined && (buggify('command-sender.frame-of-one') || this.open.isFull)) this.closeFrames()
    this.open ??= new Frame(this.lastBytes, this.lastOrder + 1)
    const headerBytes = this.open.operations.length === 0 ? firstHeaderBytes : recordHeaderBytes
    this.open.add(operation, headerBytes, write, this.options.maxEntrySize)

    if (this.open.operations.length > 1 && this.open.bytes > maxFrameBytes) {
      // A server accepts a larger frame only if it holds a single command.
      const alone = this.open.takeLast({ here: recordHeaderBytes, there: firstHeaderBytes })
      this.closeFrames()
      this.open = alone
    }

    this.lastOrder = this.open.order
    this.scheduleSend(operation)

    if (this.scopes !== undefined && this.scopes.size >= this.maxScopes) this.scopes = undefined
    this.scopes?.add(operation.scope, this.lastOrder)
  }

  /** Includes the commands whose callers have given up, because the cluster may still apply them. */
  private indexScopes(): ScopeIndex {
    const scopes = new ScopeIndex()
    for (const { operations, order } of this.sent) {
      for (const { scope } of operations) scopes.add(scope, order)
    }

    const queued = this.open === undefined ? this.ready : [...this.ready, this.open]
    for (const { operations, order } of queued) {
      for (const { operation } of operations) scopes.add(operation.scope, order)
    }

    this.maxScopes = 2 * scopes.size + scopeSlack
    return scopes
  }

  protected sendAgain(connection: Connection): void {
    this.payForRetries()

    if (this.sent.length > 0) cover('command-sender.sent-again')
    for (const frame of this.sent) {
      frame.cancelAbandoned()
      this.transmit(frame, connection)
    }
  }

  protected override sweep(): void {
    super.sweep()
    this.events.onCommandsSent()
  }

  get isAwaitingAnswers(): boolean {
    return this.sent.length > 0
  }

  /** Whether anybody still waits for a command. Unlike `isIdle`, this ignores commands that were cancelled in flight. */
  get hasUnsettled(): boolean {
    return this.waitingCount > 0 || this.sent.some(({ operations }) => operations.some(({ isSettled }) => !isSettled))
  }

  /** Keeps the waiting commands for the next session, whose sequence numbers start again. */
  prepareNextSession(): void {
    assert(!this.isAwaitingAnswers, 'a command that was sent never moves to another session')
    this.nextSequence = 1
  }

  /** Rejects every command that is in flight or waits. */
  failAll(error: (outcome: 'unknown' | 'not-applied') => CopycatError): void {
    this.pause()
    this.closeFrames()

    const operations = [
      ...this.sent.flatMap((frame) => frame.operations),
      ...this.ready.flatMap((frame) => frame.operations.map(({ operation }) => operation)),
    ]

    while (this.sent.length > 0) this.remove(this.sent.at(-1)!)
    this.ready.length = 0
    this.readyBytes = 0

    for (const operation of operations) operation.fail(error)
  }

  protected closeFrames(): void {
    if (this.open === undefined) return
    if (this.open.operations.length > 0) this.enqueue(this.open)
    this.open = undefined
  }

  protected send(): void {
    if (this.ready.length === 0 || this.connection === undefined) return

    this.sendReady()
    this.events.onCommandsSent()
  }

  private sendReady(): void {
    while (this.ready.length > 0 && this.connection !== undefined) {
      const frame = this.ready[0]!
      if (!this.window.admits(frame.operations.length, frame.bytes)) {
        cover('command-sender.window-is-full')
        return
      }

      takeFirst(this.ready)
      this.readyBytes -= frame.bytes
      const numbered = this.assignSequences(frame)
      if (numbered === undefined) continue

      this.sent.push(numbered)
      this.window.occupy(numbered.operations.length, numbered.bytes)
      this.options.budget.deposit()
      this.transmit(numbered, this.connection)
    }
  }

  /** Numbers the commands of a frame that were not cancelled. A command that was cancelled before it was sent uses no number. */
  private assignSequences(frame: Frame): NumberedFrame | undefined {
    const live = frame.operations.filter(({ operation }) => !operation.isSettled)
    if (live.length < frame.operations.length) cover('command-sender.given-up-before-sent')
    if (live.length === 0) return undefined

    const sent = new NumberedFrame(frame, live, this.nextSequence, readClocks(this.options.context))
    // Do this before `nextSequence` advances: the frame's acknowledged sequence must not cover the frame itself.
    sent.writeHeaders(this.session, this.acknowledgedSequence)

    this.nextSequence += live.length
    this.waitingCount -= live.length
    for (const operation of sent.operations) {
      operation.isSent = true
      operation.queue = undefined
    }
    return sent
  }

  private transmit(sent: NumberedFrame, connection: Connection): void {
    const header = encodeCommandFrameHeader({
      session: this.session,
      firstSequence: sent.firstSequence,
      count: sent.operations.length,
    })
    const asked: Asked = { operations: sent.operations, firstSequence: sent.firstSequence }
    const parts = [header, ...sent.records()]

    sent.outstanding += 1
    sent.attempts += 1
    const attempt = sent.attempts
    const { requestTimeout } = this.options
    const timeout = buggify('command-sender.impatient') ? requestTimeout / 50 : requestTimeout

    connection.request(MessageType.commands, parts, { timeout }).then(
      (response) => {
        sent.outstanding -= 1
        this.handleAnswer(sent, asked, response, connection)
      },
      (error: unknown) => {
        sent.outstanding -= 1

        // The first timeout resends all frames. If the other old requests did the same, they would multiply an overload.
        const isReplaced = attempt < sent.attempts && sent.outstanding > 0
        if (isReplaced && CopycatError.is(error, 'COPYCAT_TRANSPORT_REQUEST_TIMEOUT')) sent.mayBeLogged = true
        else this.handleFailure(sent, error, connection)
      },
    )
  }

  private handleAnswer(sent: NumberedFrame, asked: Asked, response: Uint8Array, connection: Connection): void {
    if (!this.sent.includes(sent)) {
      cover('command-sender.answered-twice')
      return
    }

    // Measure latency on arrival: time spent here waiting for earlier events says nothing about the server's load.
    this.window.recordAnswer(sent.sentAt.monotonic)

    const eventIndex = resultsEventIndex(response)
    // Only results wait for their turn. A refusal must pause the sender at once.
    if ((sent === this.sent[0] || !isOk([response])) && !this.events.mustWait(eventIndex)) {
      this.settle(sent, asked, response, connection)
      this.settleEarlyAnswers()
      return
    }

    // Keep the frame in `sent`, so that it is resent after a reconnect. Its commands are in the log, so their sequence numbers
    // must never be reused.
    sent.mayBeLogged = true
    const kept = retainBytes(response)

    const awaitTurn = (): void => {
      if (this.sent.indexOf(sent) > 0) cover('command-sender.answered-out-of-order')
      sent.earlyAnswers ??= []
      sent.earlyAnswers.push(() => this.settle(sent, asked, kept, connection))
      this.settleEarlyAnswers()
    }

    if (this.events.mustWait(eventIndex)) this.events.hold(eventIndex, awaitTurn)
    else awaitTurn()
  }

  /** Settles the oldest frames for as long as their answers are already here. */
  private settleEarlyAnswers(): void {
    for (;;) {
      const settle = this.sent[0]?.earlyAnswers?.shift()
      if (settle === undefined) return
      settle()
    }
  }

  private settle(sent: NumberedFrame, { operations, firstSequence }: Asked, response: Uint8Array, connection: Connection): void {
    let results: ResultsHeader
    this.events.onSettling()
    // A listener may have ended the session.
    if (!this.sent.includes(sent)) return

    try {
      results = decodeResults(response, operations.length, {
        value: (position, bytes) => operations[position]!.resolve(bytes, true),
        error: (position, error) => operations[position]!.reject(error),
      })
    } catch (error) {
      this.handleFailure(sent, error, connection)
      return
    }

    const count = firstSequence + results.count - sent.firstSequence
    if (count < sent.operations.length) {
      if (count > 0) {
        const freedBytes = sent.dropAnswered(count)
        this.window.release(count, freedBytes)
      }

      // The remaining results did not fit into the response: request them, unless another request already does.
      if (sent.outstanding === 0 && this.connection === connection) this.transmit(sent, connection)
    } else {
      this.remove(sent)
      sent.onAnswered()
    }

    this.events.onAnswered(sent.sentAt, results.appliedIndex)
    this.send()
    this.limit.recordAnswers(results.count, this.ready.length > 0 ? this.waitingCount : 0)
  }

  private handleFailure(sent: NumberedFrame, error: unknown, connection: Connection): void {
    // `not-applied` from a server proves that it logged nothing, even if the frame has been sent to another server since.
    const isRefused = CopycatError.is(error) && error.outcome === 'not-applied'
    if (!isRefused) sent.mayBeLogged = true

    // The frame is on another connection by now, or an earlier failure has already paused this sender.
    if (this.connection !== connection || !this.sent.includes(sent)) return

    if (CopycatError.is(error, 'COPYCAT_TRANSPORT_FRAME_TOO_LARGE') && !isRefused) {
      // The server applied all commands, and their numbers are used. Only the answer is too large for this client.
      this.remove(sent)
      for (const operation of sent.operations) operation.reject(error)
      this.settleEarlyAnswers()
      this.send()
      return
    }

    if (CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED')) {
      this.events.onSessionLost(error)
      return
    }

    if (error instanceof SequenceError && error.expected < this.sent[0]!.firstSequence) {
      const reason = `it expects command ${error.expected}, which it already answered`
      const message = `the cluster has lost the state of this session: ${reason}`
      this.events.onSessionLost(new CopycatError('COPYCAT_SESSION_EXPIRED', message, { outcome: 'unknown', cause: error }))
      return
    }

    if (isRefused && isPermanent(error) && !sent.isRefused) this.refuse(sent, error)
    if (CopycatError.is(error, 'COPYCAT_OVERLOADED')) this.overload = { error, connection }
    if (error instanceof SequenceError) cover('command-sender.gap-told')
    cover('command-sender.interrupted')

    if (CopycatError.is(error, 'COPYCAT_OVERLOADED') || CopycatError.is(error, 'COPYCAT_TRANSPORT_REQUEST_TIMEOUT'))
      this.window.close()
    this.pause()
    this.events.onInterrupted(connection, error)
  }

  /**
   * Fails commands that the cluster will never accept. The frame is still sent, with error records in their place, because later
   * frames may be in flight and sequence numbers must have no gap.
   */
  private refuse(sent: NumberedFrame, error: CopycatError): void {
    cover('command-sender.refused-for-good')
    const isValid = sent.outstanding === 0 && !sent.mayBeLogged
    for (const operation of sent.operations) {
      operation.reject(isValid ? error : copyError(error, { outcome: 'unknown', cause: error }))
    }

    sent.refuse(error)
  }

  /**
   * After an overload, frames are sent again within the retry budget. Beyond it, the frames that cannot be in the log fail,
   * beginning with the last one. A frame that may be in the log is sent again regardless of the budget: only the response reveals
   * the outcome of its commands.
   */
  private payForRetries(): void {
    const { overload } = this
    this.overload = undefined

    const { budget } = this.options
    if (overload === undefined) {
      if (this.sent.length > 0) budget.forceSpend(this.sent.length)
      return
    }
    if (budget.trySpend(this.sent.length)) return

    let kept = this.sent.length
    while (kept > 0 && this.sent[kept - 1]!.outstanding === 0 && !this.sent[kept - 1]!.mayBeLogged) kept -= 1

    const shed = this.sent.slice(kept)
    if (shed.length > 0) {
      cover('command-sender.overload-is-told')
      this.nextSequence = shed[0]!.firstSequence
      for (const frame of shed) this.remove(frame)
      for (const { operations } of shed)
        for (const operation of operations)
          operation.reject(new OverloadedError(overload.error.message, { cause: overload.error }))
    }

    budget.forceSpend(this.sent.length)
  }

  private remove(sent: NumberedFrame): void {
    this.sent.splice(this.sent.indexOf(sent), 1)
    this.window.release(sent.operations.length, sent.bytes)
    if (this.isIdle) this.scopes = undefined
  }
}

/** Whether the error is about the command itself, so that resending it to another server would not help. */
function isPermanent({ code }: CopycatError): boolean {
  return [
    'COPYCAT_PROTOCOL',
    'COPYCAT_UNKNOWN_RESOURCE',
    'COPYCAT_TYPE_ACTIVATING',
    'COPYCAT_TRANSPORT_FRAME_TOO_LARGE',
  ].includes(code)
}
