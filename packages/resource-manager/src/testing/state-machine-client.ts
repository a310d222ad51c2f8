import { HeapBuffer, type BufferOutput } from '@copycat/buffer'
import type { SessionLease } from '@copycat/client'
import { isInsideHandler, runningHandler } from '@copycat/client/internal'
import type { OperationClient } from '@copycat/core'
import { ApplicationError, type EncodedResult, SessionExpiredError } from '@copycat/protocol'
import { decodeResults, ResultsWriter } from '@copycat/protocol/wire'
import { unreadableResult } from '@copycat/protocol/internal'
import { type SessionEnd, type StateMachineRuntime, stopsServer } from '@copycat/state-machine/runtime'
import {
  bindAsyncContext,
  type Channel,
  ContextFreeAbortController,
  CopycatError,
  type Listener,
  listenerOf,
  Listeners,
  type SessionId,
  type Timer,
  warningLogger,
} from '@copycat/utils'
import { StateMachineCluster } from './state-machine-cluster.ts'

/**
 * A client of a {@link StateMachineCluster}. It encodes, applies and decodes each call at once, as servers do. Events arrive as
 * from a real cluster: each in a microtask of its own, and before the results of later calls.
 */
export class StateMachineClient implements OperationClient {
  readonly cluster: StateMachineCluster
  readonly callTimeout: number = Infinity
  readonly sessionTimeout: number = 5_000
  private readonly events = new Listeners<Uint8Array>(warningLogger())
  private readonly gaps = new Listeners<void>(warningLogger())
  private readonly batches = new Listeners<readonly Uint8Array[]>(warningLogger())
  /** Id of the current session. */
  sessionId: SessionId
  private stop = new ContextFreeAbortController()
  private endedAt = 0
  private currentLease = new TestLease()
  private lastRequest = 0
  private readonly farewell = new ContextFreeAbortController()
  private isEnded = false
  /** Number of unfinished pieces of work, from `beginWork`. */
  private workCount = 0
  /** Set while the client waits for its next session. Calls wait for it too. */
  private recovery: { readonly done: Promise<void>; readonly end: () => void } | undefined
  private isMissing = false
  private readonly failures: CopycatError[] = []
  /** Resolves when all events so far are delivered. */
  private delivered: Promise<void> = Promise.resolve()

  /**
   * Registers a session.
   * @param cluster a cluster, or the state machine for one that only this client uses.
   */
  constructor(cluster: StateMachineCluster | StateMachineRuntime) {
    this.cluster = cluster instanceof StateMachineCluster ? cluster : new StateMachineCluster(cluster)
    this.sessionId = this.register()
  }

  get revision(): number {
    return this.cluster.revision
  }

  /** Id of the current session. */
  get session(): SessionId {
    return this.sessionId
  }

  get lease(): OperationClient['lease'] {
    return this.currentLease
  }

  get closing(): AbortSignal {
    return this.farewell.signal
  }

  get stopping(): AbortSignal {
    return this.stop.signal
  }

  get isOpen(): boolean {
    return !this.closing.aborted && !this.isClosed
  }

  get isClosed(): boolean {
    return this.isEnded && this.recovery === undefined
  }

  /** An open session counts as renewed at every moment. */
  get millisSinceLastAck(): number {
    return this.isEnded ? this.cluster.time - this.endedAt : 0
  }

  /** Returns a diagnostics channel that never has subscribers. */
  channel(): Channel {
    return { hasSubscribers: false, publish: () => undefined }
  }

  /** Whether the application has work in progress, for which a draining client waits. */
  get hasWork(): boolean {
    return this.workCount > 0
  }

  beginWork(): () => void {
    let isDone = false
    this.workCount += 1
    return () => {
      if (!isDone) this.workCount -= 1
      isDone = true
    }
  }

  beginHandler(): ReturnType<OperationClient['beginHandler']> {
    return runningHandler(this.beginWork())
  }

  get isTooLateForWork(): boolean {
    return this.stopping.aborted && !isInsideHandler()
  }

  /**
   * Begins to drain: fires {@link closing}. The client still accepts all calls, as a real one does while there is work in
   * progress.
   */
  drain(): void {
    this.farewell.abort()
  }

  nextRequest(): number {
    this.lastRequest += 1
    return this.lastRequest
  }

  backoff(): Promise<void> {
    return Promise.resolve()
  }

  /** The cluster's logged time. */
  monotonic(): number {
    return this.cluster.time
  }

  /** The cluster's time of day. */
  wall(): number {
    return this.cluster.timeOfDay
  }

  /** Calls `callback` after this many milliseconds of the cluster's logged time. */
  after(milliseconds: number, callback: () => void): Timer {
    return this.cluster.after(milliseconds, bindAsyncContext(callback))
  }

  onEvent(callback: (bytes: Uint8Array) => void): Listener {
    return this.events.add(callback)
  }

  onEventBatch(callback: (events: readonly Uint8Array[]) => void): Listener {
    return this.batches.add(callback)
  }

  onGap(callback: () => void): Listener {
    return this.gaps.add(callback)
  }

  async submitCommand<R>(write: (out: BufferOutput) => void, decode: (bytes: Uint8Array | undefined) => R): Promise<R> {
    const bytes = encode(write)
    if (this.recovery !== undefined) await this.recovery.done

    const { runtime } = this.cluster
    this.checkSession()
    const failure = this.nextFailure()
    const refusal = runtime.admit(bytes, 0, bytes.length)
    if (typeof refusal === 'object') return throughWire(refusal, decode)

    const result = captureResult(() => this.cluster.command(bytes, this.sessionId))
    if (failure !== undefined) throw failure

    await this.delivered
    return throughWire(result, (answer) => {
      try {
        return decode(answer)
      } catch (error) {
        throw unreadableResult(error)
      }
    })
  }

  async submitQuery<R>(write: (out: BufferOutput) => void, decode: (bytes: Uint8Array | undefined) => R): Promise<R> {
    const bytes = encode(write)
    if (this.recovery !== undefined) await this.recovery.done

    this.checkSession()
    const failure = this.nextFailure()
    if (failure !== undefined) throw failure

    const result = captureResult(() => this.cluster.query(bytes, this.sessionId))
    await this.delivered
    return throughWire(result, decode)
  }

  /**
   * Makes the next operation fail with this error, as a real cluster would: if the outcome is `unknown`, the operation is applied
   * and only its answer is lost.
   */
  failNext(error: CopycatError): void {
    this.failures.push(error)
  }

  /**
   * Ends the session lease as if the session had not been renewed in time, and begins a new one. The cluster still has the
   * session.
   */
  suspend(): void {
    this.currentLease.end()
    this.currentLease = new TestLease()
  }

  /**
   * Ends the session. Later calls reject.
   * @param isRecovering if true, later calls wait for {@link recover} instead, as with a real client that registers a new
   *   session.
   */
  end(end: SessionEnd, isRecovering: boolean = false): void {
    this.isEnded = true
    this.endedAt = this.cluster.time
    if (isRecovering) {
      const { promise: done, resolve } = Promise.withResolvers<void>()
      this.recovery = { done, end: resolve }
    }

    if (!isRecovering) this.stop.abort()
    this.currentLease.end()
    this.cluster.endSession(this.sessionId, end)
  }

  /** Registers a new session in place of one that has ended. */
  recover(): void {
    this.isEnded = false
    if (this.stop.signal.aborted) this.stop = new ContextFreeAbortController()
    this.currentLease = new TestLease()
    this.sessionId = this.register()
    this.gaps.notify()

    this.recovery?.end()
    this.recovery = undefined
  }

  /** Simulates lost events: `miss(true)` drops all events from now on, and `miss(false)` stops that and reports the gap. */
  miss(isMissing: boolean): void {
    this.isMissing = isMissing
    if (!isMissing) this.gaps.notify()
  }

  private register(): SessionId {
    let latest = { index: 0, events: [] as Uint8Array[] }
    return this.cluster.register((event) => {
      if (this.isMissing) return

      if (latest.index !== this.cluster.index) latest = { index: this.cluster.index, events: [] }
      const { events } = latest
      const isFirst = events.length === 0
      events.push(event)

      this.delivered = this.delivered.then(() => {
        if (isFirst) this.batches.notify(events)
        this.events.notify(event)
      })
    })
  }

  /**
   * The next error queued by {@link failNext}, if any.
   * @throws that error if its outcome is `not-applied`.
   */
  private nextFailure(): CopycatError | undefined {
    const failure = this.failures.shift()
    if (failure?.outcome === 'not-applied') throw failure
    return failure
  }

  private checkSession(): void {
    if (this.isEnded) throw new SessionExpiredError(`session ${this.sessionId} has ended`, { outcome: 'not-applied' })
  }
}

class TestLease implements Pick<SessionLease, 'signal' | 'isValid' | 'hold'> {
  private readonly controller = new ContextFreeAbortController()

  get signal(): AbortSignal {
    return this.controller.signal
  }

  isValid(): boolean {
    return !this.signal.aborted
  }

  /** This lease needs no renewals. */
  hold(): Listener {
    return listenerOf(() => undefined)
  }

  end(): void {
    this.controller.abort(new SessionExpiredError('the session may have ended'))
  }
}

function encode(write: (out: BufferOutput) => void): Uint8Array {
  const out = HeapBuffer.allocate(256)
  write(out)
  return out.flip().readBytes(out.remaining)
}

function captureResult(apply: () => EncodedResult): EncodedResult | CopycatError {
  try {
    return apply()
  } catch (error) {
    if (stopsServer(error)) throw error
    return CopycatError.is(error) ? error : ApplicationError.from(error)
  }
}

/** Encodes and decodes a result, so that the caller gets what a real client would. */
function throughWire<R>(result: EncodedResult | CopycatError, decode: (bytes: Uint8Array | undefined) => R): R {
  const writer = new ResultsWriter(64)
  writer.add(result)

  let settle: () => R = () => decode(undefined)
  decodeResults(writer.finish(0, 0), 1, {
    value: (_position, bytes) => {
      settle = () => decode(bytes)
    },
    error: (_position, error) => {
      settle = () => {
        throw error
      }
    },
  })
  return settle()
}
