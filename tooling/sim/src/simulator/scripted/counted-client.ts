import type { ClientCore } from '@copycat/client/internal'
import type { OperationClient, ReadOptions } from '@copycat/core'
import { CopycatError, type Listener, type Timer } from '@copycat/utils'
import type { ClientWorld } from '../cluster/sim-client.ts'
import type { WorkloadPorts } from '../workload/workload.ts'
import type { SessionTally } from './session-tally.ts'

/** Default timeout of an operation, in milliseconds. */
const deadline = 10_000

/**
 * Milliseconds by which errors are delayed on their way to the caller. Without the delay, a caller that retries at once would
 * stop virtual time.
 */
const errorMillis = 20

/**
 * A client with one session. It counts its operations and checks their errors. After the end of the session or the run, new
 * operations never settle, so their caller stops there, as if its process had ended.
 */
export class CountedClient implements OperationClient {
  readonly client: ClientCore
  readonly world: ClientWorld
  /** Number of pending operations. */
  open = 0
  private readonly tally: SessionTally
  private readonly ports: WorkloadPorts

  constructor(client: ClientCore, world: ClientWorld, tally: SessionTally, ports: WorkloadPorts) {
    this.client = client
    this.world = world
    this.tally = tally
    this.ports = ports
  }

  get hasEnded(): boolean {
    return this.client.session.state === 'EXPIRED' || !this.world.mayStart
  }

  submitCommand: OperationClient['submitCommand'] = (write, decode, options = {}, scope) =>
    this.counted('a command', true, options, (bounded) => this.client.submitCommand(write, decode, bounded, scope))

  submitQuery: OperationClient['submitQuery'] = (write, decode, options = {}, scope) =>
    this.counted('a query', false, options, (bounded) => this.client.submitQuery(write, decode, bounded, scope))

  nextRequest(): number {
    return this.client.nextRequest()
  }

  backoff(average?: number): Promise<void> {
    return this.client.backoff(average)
  }

  monotonic(): number {
    return this.client.monotonic()
  }

  wall(): number {
    return this.client.wall()
  }

  after(milliseconds: number, callback: () => void): Timer {
    return this.client.after(milliseconds, callback)
  }

  get isOpen(): boolean {
    return this.client.isOpen
  }

  get callTimeout(): number {
    return this.client.callTimeout
  }

  get millisSinceLastAck(): number {
    return this.client.millisSinceLastAck
  }

  get lease(): OperationClient['lease'] {
    return this.client.lease
  }

  get closing(): AbortSignal {
    return this.client.closing
  }

  get stopping(): AbortSignal {
    return this.client.stopping
  }

  get isClosed(): boolean {
    return this.client.isClosed
  }

  get sessionId(): number {
    return this.client.sessionId
  }

  get revision(): number {
    return this.client.revision
  }

  get sessionTimeout(): number {
    return this.client.sessionTimeout
  }

  channel: OperationClient['channel'] = (name) => this.client.channel(name)

  beginWork(outlivesSession?: boolean): () => void {
    return this.client.beginWork(outlivesSession)
  }

  beginHandler: OperationClient['beginHandler'] = (outlivesSession) => this.client.beginHandler(outlivesSession)

  get isTooLateForWork(): boolean {
    return this.client.isTooLateForWork
  }

  onEvent(callback: (bytes: Uint8Array) => void): Listener {
    return this.client.onEvent(callback)
  }

  onEventBatch(callback: (events: readonly Uint8Array[]) => void): Listener {
    return this.client.onEventBatch(callback)
  }

  onGap(callback: () => void): Listener {
    return this.client.onGap(callback)
  }

  private async counted<R>(
    what: string,
    isCommand: boolean,
    options: ReadOptions,
    call: (options: ReadOptions) => Promise<R>,
  ): Promise<R> {
    if (this.hasEnded) return new Promise<R>(() => {})

    const { tally, world } = this
    const count = isCommand ? tally.command(this.client.session.id) : undefined
    const startedAt = world.now()
    tally.submitted += 1
    this.open += 1

    try {
      const result = await call({ timeout: deadline, ...options })
      tally.acknowledged += 1
      if (count !== undefined) count.acknowledged += 1
      return result
    } catch (error) {
      const outcome = CopycatError.is(error) ? error.outcome : 'unknown'
      if (outcome === 'applied') tally.acknowledged += 1
      else if (outcome === 'unknown') tally.unknown += 1
      else tally.failed += 1
      if (count !== undefined && outcome === 'applied') count.acknowledged += 1
      if (count !== undefined && outcome === 'not-applied') count.denied += 1

      // The caller has chosen a timeout or an abort signal, so the failure is no fault of the cluster.
      const isOwnLimit = options.timeout !== undefined || options.signal !== undefined
      if (CopycatError.is(error, unannounced)) tally.submitted -= 1
      else if (isCausedByFaults(error) && outcome !== 'applied' && !isOwnLimit)
        this.ports.missed(startedAt, `${what}: ${error.code}, ${error.message}`)

      await world.sleep(errorMillis)
      throw error
    } finally {
      this.open -= 1
    }
  }
}

/**
 * This error counts as caused by faults: creating a resource fails for as long as a member is down that has not yet told the
 * current leader which resource types it supports.
 */
const unannounced = 'COPYCAT_UNKNOWN_RESOURCE'

const faultCodes: ReadonlySet<string> = new Set([
  'COPYCAT_TIMEOUT',
  'COPYCAT_ABORTED',
  'COPYCAT_CLOSED',
  'COPYCAT_SESSION_EXPIRED',
  'COPYCAT_RESULT_EXPIRED',
  'COPYCAT_INDETERMINATE',
  'COPYCAT_NOT_LEADER',
  'COPYCAT_OVERLOADED',
  'COPYCAT_QUOTA',
  unannounced,
])

/** Whether faults of the cluster can cause this error, independent of the state machine. */
export function isCausedByFaults(error: unknown): error is CopycatError {
  return CopycatError.is(error) && (faultCodes.has(error.code) || error.code.startsWith('COPYCAT_TRANSPORT'))
}
