import { NotLeaderError, OverloadedError, SessionExpiredError } from '@copycat/protocol'
import {
  checkQueryFrame,
  type ClusterView,
  decodeKeepAliveRequest,
  decodeRegisterRequest,
  encodeFailure,
  encodeKeepAliveResponse,
  encodeOk,
  encodeRegisterResponse,
  MessageType,
  type QueryFrame,
  type RegisterRequest,
  ResultsWriter,
} from '@copycat/protocol/wire'
import {
  type Address,
  type CloseReason,
  type Connection,
  type ConnectOptions,
  type MessageHandler,
  type Parts,
  type Transport,
  TransportError,
} from '@copycat/transport'
import { AbortedError, silentLogger } from '@copycat/utils'
import type { RaftClientOptions } from '../src/index.ts'
import { ClientCore, resolveRaftClientOptions } from '../src/internal.ts'
import { VirtualContext } from './virtual-context.ts'

/** How the servers treat requests. */
export type Behavior = 'serving' | 'silent' | 'leaderless' | 'overloaded' | 'expired' | 'dead' | 'unreachable'

/** A frame of commands that was received. */
export interface ReceivedFrame {
  readonly session: number
  readonly firstSequence: number
  readonly count: number
}

/** What a frame of queries demanded. */
export type ReceivedQueries = Pick<QueryFrame, 'index' | 'sequence'>

/** A transport to servers that do what a test says, on virtual time. */
export class ScriptedCluster implements Transport {
  readonly name: string = 'scripted/1'
  readonly context: VirtualContext = new VirtualContext()
  behavior: Behavior = 'serving'
  /** Requests of these types are never answered. */
  readonly unanswered: Set<number> = new Set()
  /** Milliseconds until the servers answer commands and queries. */
  delay: number = 0
  /** Milliseconds until the servers answer keep-alives. */
  keepAliveDelay: number = 0
  /** Results that fit into an answer. */
  maxResults: number = Infinity
  /** Index of the last entry that each answer shows. */
  appliedIndex: number = 15
  /** Index of the last event before each answer. */
  eventIndex: number = 0
  /** What the servers say about their cluster. */
  view: ClusterView = {
    leader: 1,
    members: [
      { id: 1, host: 'a', port: 1 },
      { id: 9, host: 'learnt', port: 1 },
    ],
  }
  /** Hosts that never answer a dial. */
  readonly hidden: Set<string> = new Set()
  /** Milliseconds that a host needs to accept a connection. */
  readonly dialDelays: Map<string, number> = new Map()
  /** The session timeout that the servers grant. */
  sessionTimeout: number = 1_000
  readonly connections: ScriptedConnection[] = []
  readonly dials: Address[] = []
  readonly registrations: RegisterRequest[] = []
  readonly commands: ReceivedFrame[] = []
  readonly queries: ReceivedQueries[] = []
  readonly received: number[] = []
  /** When each message of `received` arrived, in milliseconds of virtual time. */
  readonly times: number[] = []
  /** Called with the type of each message before it is answered. */
  onRequest: (type: number) => void = () => {}
  /** Called with each message. */
  onMessage: (type: number, bytes: Uint8Array) => void = () => {}
  private lastSession = 0

  async connect(address: Address, { signal, timeout = 1_000 }: ConnectOptions = {}): Promise<Connection> {
    this.dials.push(address)
    const isHidden = this.behavior === 'unreachable' || this.hidden.has(address.host)
    const delay = isHidden ? Infinity : (this.dialDelays.get(address.host) ?? 0)

    if (delay > 0) {
      await new Promise<void>((resolve, reject) => {
        const timer = this.context.timer(this.context.monotonic() + Math.min(delay, timeout), () =>
          delay < timeout ? resolve() : reject(new TransportError('COPYCAT_TRANSPORT_CONNECT_TIMEOUT', 'no answer')),
        )
        signal?.addEventListener('abort', () => {
          timer.cancel()
          reject(new AbortedError('given up', { outcome: 'not-applied' }))
        })
      })
    }
    if (this.behavior === 'dead')
      throw new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', `nobody listens at ${address.host}`)

    const connection = new ScriptedConnection(this, `${address.host}:${address.port}`)
    this.connections.push(connection)
    return connection
  }

  listen(): never {
    throw new Error('it only dials')
  }

  async close(): Promise<void> {}

  async client(options: Partial<RaftClientOptions> = {}): Promise<ClientCore> {
    const resolved = resolveRaftClientOptions({
      members: ['a:1', 'b:1', 'c:1'],
      transport: this,
      context: this.context,
      logger: silentLogger,
      sessionTimeout: 1_000,
      ...options,
    })

    const opening = ClientCore.open(resolved)
    opening.catch(() => undefined)
    await this.context.advance(0)
    return opening
  }

  /** When messages of this type arrived. */
  timesOf(type: number): number[] {
    return this.times.filter((_, at) => this.received[at] === type)
  }

  /** Milliseconds until the servers answer a message of this type. */
  delayOf(type: number): number {
    if (type === MessageType.commands || type === MessageType.queries) return this.delay
    return type === MessageType.keepAlive ? this.keepAliveDelay : 0
  }

  /** Ends all connections, as when the servers are killed. */
  kill(): void {
    this.behavior = 'dead'
    for (const connection of this.connections) connection.ended({ error: new Error('reset') })
  }

  answer(type: number, bytes: Uint8Array): Parts | undefined {
    this.received.push(type)
    this.times.push(this.context.monotonic())
    this.onRequest(type)
    this.onMessage(type, bytes)

    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    if (type === MessageType.register) this.registrations.push(decodeRegisterRequest(bytes))
    if (type === MessageType.commands)
      this.commands.push({
        session: Number(view.getBigUint64(0, true)),
        firstSequence: Number(view.getBigUint64(8, true)),
        count: view.getUint32(16, true),
      })

    if (type === MessageType.queries) {
      const { index, sequence } = checkQueryFrame(bytes, view)
      this.queries.push({ index, sequence })
    }

    if (this.behavior === 'silent' || this.unanswered.has(type)) return undefined
    if (this.behavior === 'leaderless') return encodeFailure(new NotLeaderError(undefined))

    const isOperation = type === MessageType.commands || type === MessageType.queries
    if (this.behavior === 'overloaded' && isOperation) return encodeFailure(new OverloadedError('too much'))

    const viewOfCluster = this.view
    if (type === MessageType.register) {
      if (this.behavior === 'expired') this.behavior = 'serving'
      this.lastSession += 10
      return encodeOk(encodeRegisterResponse({ session: this.lastSession, timeout: this.sessionTimeout, ...viewOfCluster }))
    }

    if (this.behavior === 'expired') return encodeFailure(new SessionExpiredError('session has ended'))
    if (type === MessageType.keepAlive) {
      decodeKeepAliveRequest(bytes)
      return encodeOk(encodeKeepAliveResponse({ eventIndex: 0, ...viewOfCluster }))
    }
    if (type === MessageType.unregister) return encodeOk()

    const writer = new ResultsWriter(64)
    const count = view.getUint32(type === MessageType.commands ? 16 : 29, true)
    for (let result = 0; result < Math.min(count, this.maxResults); result++) writer.add(undefined)
    return [writer.finish(this.appliedIndex, this.eventIndex)]
  }
}

class ScriptedConnection implements Connection {
  readonly remoteAddress: string
  readonly identity: undefined = undefined
  readonly maxMessageBytes: number = Infinity
  isOpen: boolean = true
  readonly handlers: Map<number, MessageHandler> = new Map()
  private readonly cluster: ScriptedCluster
  private readonly pending = new Set<(error: Error) => void>()
  private closeCallback: ((reason: CloseReason) => void) | undefined

  constructor(cluster: ScriptedCluster, remoteAddress: string) {
    this.cluster = cluster
    this.remoteAddress = remoteAddress
  }

  request(type: number, parts: Parts, { timeout }: { readonly timeout: number }): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      if (!this.isOpen) {
        reject(new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', 'closed', { outcome: 'not-applied' }))
        return
      }

      const { context } = this.cluster
      const answer = this.cluster.answer(type, joined(parts))
      if (answer !== undefined) {
        const delay = this.cluster.delayOf(type)
        if (delay === 0) {
          context.nextTurn(() => resolve(joined(answer)))
          return
        }

        if (delay < timeout) {
          context.timer(context.monotonic() + delay, () => resolve(joined(answer)))
          return
        }
      }

      const fail = (error: Error): void => {
        this.pending.delete(fail)
        timer.cancel()
        reject(error)
      }

      const timer = context.timer(context.monotonic() + timeout, () =>
        fail(new TransportError('COPYCAT_TRANSPORT_REQUEST_TIMEOUT', 'no response')),
      )
      this.pending.add(fail)
    })
  }

  send(): boolean {
    return true
  }

  handle(type: number, handler: MessageHandler): void {
    this.handlers.set(type, handler)
  }

  onDrain(): void {}

  onClose(callback: (reason: CloseReason) => void): void {
    this.closeCallback = callback
  }

  close(): void {
    this.ended({})
  }

  ended(reason: CloseReason): void {
    if (!this.isOpen) return

    this.isOpen = false
    for (const fail of [...this.pending]) fail(new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', 'closed'))
    this.cluster.context.nextTurn(() => this.closeCallback?.(reason))
  }
}

function joined(parts: Parts): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }

  return bytes
}
