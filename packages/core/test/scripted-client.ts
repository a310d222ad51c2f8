import { setImmediate } from 'node:timers/promises'
import { type BufferOutput, HeapBuffer } from '@copycat/buffer'
import { runningHandler } from '@copycat/client/internal'
import { type EncodedResult, readOperationName } from '@copycat/protocol'
import { opaqueBytes } from '@copycat/protocol/codecs'
import { Serializer } from '@copycat/serializer'
import { type Channel, type Listener, listenerOf, Listeners, type Logger, silentLogger, type Timer } from '@copycat/utils'
import { VirtualClock } from '@copycat/utils/testing'
import { expect } from 'vitest'
import { type OperationClient, type Resource, ResourceClient, type ResourceType } from '../src/index.ts'
import { encodeCreation, encodeEvent, ManagerTag, operationHeaderBytes } from '../src/internal.ts'
import type { QueryRequirements } from '../src/operation-client.ts'

type Write = (out: BufferOutput) => void
type Decode<R> = (bytes: Uint8Array | undefined) => R

export const serializer: Serializer = new Serializer()

/** An operation that waits for the test to answer it. */
export interface Call {
  /** The name of a resource's operation, or else that of the manager's tag. */
  readonly name: string
  readonly isQuery: boolean
  readonly bytes: Uint8Array
  readonly options: QueryRequirements | undefined
  answer(result?: EncodedResult): Promise<void>
  fail(error: Error): Promise<void>
}

class Clock extends VirtualClock {
  fireNext(end: number): boolean {
    const timer = this.takeNext(end)
    timer?.callback()
    return timer !== undefined
  }
}

/** A client without a cluster: the test answers each operation, publishes the events and moves the clock. */
export class ScriptedClient implements OperationClient {
  readonly callTimeout: number = 30_000
  readonly sessionTimeout: number = 5_000
  readonly revision: number = 2
  readonly sessionId: number = 1
  readonly unavailableReason: string = 'no leader is known'
  readonly stopping: AbortSignal = new AbortController().signal
  readonly logged: string[] = []
  readonly resources: ResourceClient
  millisSinceLastAck = 0
  isClosed = false
  private readonly calls: Call[] = []
  private readonly clock = new Clock()
  private readonly events = new Listeners<Uint8Array>(silentLogger)
  private readonly batches = new Listeners<readonly Uint8Array[]>(silentLogger)
  private readonly gaps = new Listeners<void>(silentLogger)
  private readonly closer = new AbortController()
  private leaseEnd = new AbortController()
  private lastRequest = 0

  constructor() {
    const log = (message: string): void => void this.logged.push(message)
    const logger: Logger = { ...silentLogger, warn: log, error: log }
    this.resources = new ResourceClient(this, serializer, logger)
  }

  get lease(): OperationClient['lease'] {
    const { signal } = this.leaseEnd
    return { signal, isValid: () => !signal.aborted, hold: () => listenerOf(() => undefined) }
  }

  get closing(): AbortSignal {
    return this.closer.signal
  }

  get isOpen(): boolean {
    return !this.closing.aborted
  }

  submitCommand<R>(write: Write, decode: Decode<R>, options?: QueryRequirements): Promise<R> {
    return this.submit(false, write, options).then(decode)
  }

  submitQuery<R>(write: Write, decode: Decode<R>, options?: QueryRequirements): Promise<R> {
    return this.submit(true, write, options).then(decode)
  }

  nextRequest = (): number => ++this.lastRequest
  backoff = (): Promise<void> => Promise.resolve()
  monotonic = (): number => this.clock.monotonic()
  wall = (): number => this.clock.monotonic()
  after = (milliseconds: number, callback: () => void): Timer => this.clock.timer(this.monotonic() + milliseconds, callback)
  beginWork = () => (): void => {}
  beginHandler: OperationClient['beginHandler'] = () => runningHandler(() => {})
  isTooLateForWork = false
  channel = (): Channel => ({ hasSubscribers: false, publish() {} })
  onEvent = (callback: (bytes: Uint8Array) => void): Listener => this.events.add(callback)
  onEventBatch = (callback: (events: readonly Uint8Array[]) => void): Listener => this.batches.add(callback)
  onGap = (callback: () => void): Listener => this.gaps.add(callback)

  /** Takes the oldest operation, which must have this name. */
  async next(name: string): Promise<Call> {
    expect((await this.waiting())[0]).toBe(name)
    return this.calls.shift()!
  }

  /** The names of the operations that the test has not taken yet. */
  async waiting(): Promise<string[]> {
    await setImmediate()
    return this.calls.map(({ name }) => name)
  }

  async answer(name: string, result?: EncodedResult): Promise<Call> {
    const call = await this.next(name)
    await call.answer(result)
    return call
  }

  async fail(name: string, error: Error): Promise<void> {
    const call = await this.next(name)
    await call.fail(error)
  }

  async create<R extends Resource>(path: string, type: ResourceType<R>, id: number): Promise<R> {
    const created = this.resources.create(path, type)
    await this.answer('create', encodeCreation({ id, type: type.type }))
    return created
  }

  /** Delivers the events of one entry. */
  publish(id: number, ...events: unknown[]): void {
    const batch = events.map((event) => encodeEvent(id, serializer.encode(event)))
    this.batches.notify(batch)
    for (const bytes of batch) this.events.notify(bytes)
  }

  loseEvents(): void {
    this.gaps.notify()
  }

  endLease(): void {
    const { leaseEnd } = this
    this.leaseEnd = new AbortController()
    leaseEnd.abort()
  }

  beginClosing(): void {
    this.closer.abort()
  }

  async advance(milliseconds: number): Promise<void> {
    await setImmediate()
    for (const end = this.monotonic() + milliseconds; this.clock.fireNext(end);) await setImmediate()
  }

  private submit(isQuery: boolean, write: Write, options: Call['options']): Promise<Uint8Array | undefined> {
    return new Promise((resolve, reject) => {
      const out = HeapBuffer.allocate()
      write(out)

      const bytes = out.flip().readBytes(out.remaining)
      this.calls.push({
        name: nameOf(bytes),
        isQuery,
        bytes,
        options,
        answer: (result) => {
          resolve(typeof result === 'string' ? opaqueBytes(result) : result)
          return setImmediate()
        },
        fail: (error) => {
          reject(error)
          return setImmediate()
        },
      })
    })
  }
}

function nameOf(bytes: Uint8Array): string {
  const [tag] = Object.entries(ManagerTag).find(([, value]) => value === bytes[0])!
  return tag === 'command' || tag === 'query' ? readOperationName(bytes, operationHeaderBytes, bytes.length) : tag
}

/** Follows a promise, so that a test can also assert that it is still pending. */
export function watch(promise: Promise<unknown>): { value?: unknown; error?: unknown } {
  const seen: { value?: unknown; error?: unknown } = {}
  promise.then(
    (value) => (seen.value = value),
    (error: unknown) => (seen.error = error),
  )
  return seen
}
