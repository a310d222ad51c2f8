import { formatAddress, type MemberAddress, parseAddress } from '@copycat/protocol'
import { type ClusterView, decodeClusterView, decodeRevisionNotice, MessageType } from '@copycat/protocol/wire'
import { type Address, type Connection, type Transport, TransportError } from '@copycat/transport'
import { type Context, ContextFreeAbortController, CopycatError, type Logger, type Timer, toError } from '@copycat/utils'
import { backoffDelay } from '@copycat/utils/flow'
import { buggify, cover } from '@copycat/utils/instruments'
import { isSameAddress } from '@copycat/protocol/internal'
import { checkCluster, isOtherData } from './check-cluster.ts'
import { type ConnectionStrategy, leaderFirst } from './connection-strategy.ts'

/**
 * Reconnect backoff: initial and maximum delay in milliseconds, and the growth factor. Jitter picks between half and all of the
 * delay. This keeps thousands of clients from flooding a leaderless or overloaded cluster, while a short outage is still noticed
 * to be over quickly.
 */
const minBackoff = 20
const maxBackoff = 1_000
const backoffFactor = 1.5

/**
 * Milliseconds after which the client dials the next server too, since waiting for a frozen one would use up the session lease.
 * The first attempt stays open: a server that is busy with a crowd's handshakes would only get busier if they all started over.
 */
const nextDialDelay = 1_000

/** Attempts on a server that is connected but fails requests, before the client tries the next server. */
const sameServerAttempts = 6

/**
 * Initial and maximum wait in milliseconds before a client tries again to switch from a follower to the same leader. The wait
 * doubles, because a leader that accepts connections and does not serve this client costs it a timeout each time.
 */
const minMovePause = 5_000
const maxMovePause = 300_000

/** What a {@link ClusterConnection} uses of its client's options. */
export interface ClusterConnectionOptions {
  readonly members: readonly MemberAddress[]
  readonly transport: Transport
  readonly context: Context
  readonly strategy: ConnectionStrategy
  readonly connectTimeout: number
  readonly clusterId?: string
  readonly followsServer?: boolean
  readonly logger?: Logger
}

/** Callbacks from a {@link ClusterConnection} to its client. */
export interface ClusterConnectionEvents {
  /**
   * Called after connecting, and before retrying the same server. Registers the session or binds it to that server.
   * @throws (rejects) if the server cannot serve the session now.
   */
  handshake(connection: Connection): Promise<void>
  /** The session is served over this connection. */
  onReady(connection: Connection): void
  /** The connection that served the session has failed or is being replaced. */
  onLost(): void
}

/**
 * Keeps one connection to a server that serves the session. It tries servers in the order of the strategy, continues to the next
 * one when one fails, and waits, with jitter, when all have failed. With {@link leaderFirst} it also moves to the leader.
 */
export class ClusterConnection {
  /** The highest revision of Copycat that a server has named. */
  revision = 1
  private readonly options: ClusterConnectionOptions
  private readonly events: ClusterConnectionEvents
  private readonly configured: readonly Address[]
  private view: ClusterView = { leader: 0, members: [] }
  /** The client stays with this cluster, because another one knows nothing of what it has done. */
  private firstClusterId: string | undefined
  private connection: Connection | undefined
  private address: Address | undefined
  private round: Address[] = []
  private rounds = 0
  /** The dials in progress, by address. They continue until some server serves the session. */
  private readonly dials = new Map<string, AbortController>()
  /** The dial for which the rest of the round is waiting. */
  private awaitedDial: AbortController | undefined
  /** Connections that have not been tried yet. The quickest server to connect may be unable to serve the session. */
  private readonly spares: { readonly connection: Connection; readonly address: Address }[] = []
  /** Failed attempts since a server last answered. It determines the backoff. */
  private attempts = 0
  private sameServer = 0
  private timer: Timer | undefined
  private working = false
  /** The leader that this client last tried to switch to, how often that has failed, and when it may try again. */
  private move = { leader: 0, failures: 0, againAt: 0 }
  private readonly stopping = new ContextFreeAbortController()
  /** The last failure of each address, for the message of a timeout. */
  private readonly failures = new Map<string, Error>()

  constructor(options: ClusterConnectionOptions, events: ClusterConnectionEvents) {
    this.options = options
    this.events = events
    this.configured = options.members.map((member) => parseAddress(member))
  }

  /** `host:port` of the connected server, if there is one. */
  get connectedTo(): string | undefined {
    return this.connection === undefined || this.address === undefined ? undefined : formatAddress(this.address)
  }

  /** Every address with the reason why it does not serve, as one line. */
  get connectionErrors(): string {
    return this.addresses
      .map((address) => `${formatAddress(address)}: ${this.failures.get(formatAddress(address))?.message ?? 'not tried yet'}`)
      .join('; ')
  }

  /** Why calls get no answer, as far as the client knows. */
  get unavailableReason(): string {
    if (this.failures.size === 0) return `the server ${this.connectedTo ?? 'that the client is connecting to'} has not answered`
    const isLeaderless = [...this.failures.values()].some((error) => CopycatError.is(error, 'COPYCAT_NOT_LEADER'))
    return isLeaderless ? 'no leader is known' : `no server is available: ${this.connectionErrors}`
  }

  /** Set while all servers that answer have other data than the client has seen. Only a restart lets it use them. */
  get strandedBy(): CopycatError | undefined {
    const answers = [...this.failures.values()].filter((error) => CopycatError.is(error) && !(error instanceof TransportError))
    return answers.every(isOtherData) ? answers[0] : undefined
  }

  /** The configured servers and those of the last known configuration. Addresses from older configurations are forgotten. */
  get addresses(): readonly Address[] {
    const discovered = this.view.members.filter((member) => !this.configured.some((address) => isSameAddress(address, member)))
    return [...this.configured, ...discovered.map(({ host, port }) => ({ host, port }))]
  }

  get cluster(): ClusterView {
    return this.view
  }

  start(): void {
    this.tryNext()
  }

  /** Records the members and the leader that a server has reported. */
  learn(view: ClusterView): void {
    if (this.options.followsServer !== true) this.firstClusterId ??= view.clusterId
    this.view = view
  }

  /**
   * A request failed. While the connection is open, the client asks the same server again a little later.
   * @param isRenewal whether the request renewed the session. The client switches servers if such a request times out.
   */
  retry(connection: Connection, error: unknown, isRenewal: boolean = false): void {
    if (this.stopping.signal.aborted || this.connection !== connection || this.working) return

    this.events.onLost()
    if (isRenewal) this.handleFailure(connection, error)
    else this.repeatHandshake(connection, error)
  }

  /** Resets the backoff, because a server has answered. */
  recordProgress(): void {
    this.attempts = 0
    this.moveToLeader()
  }

  stop(): void {
    this.stopping.abort()
    this.cancelDials()
    this.timer?.cancel()
    this.connection?.close()
    this.connection = undefined
  }

  /**
   * Handles a failed request. After a timeout it switches servers at once: another wait would use up the time in which another
   * server can still renew the session.
   */
  private handleFailure(connection: Connection, error: unknown): void {
    if (CopycatError.is(error, 'COPYCAT_TRANSPORT_REQUEST_TIMEOUT') || isOtherData(error)) this.giveUp(connection, error)
    else this.repeatHandshake(connection, error)
  }

  private repeatHandshake(connection: Connection, error: unknown): void {
    this.sameServer += 1
    this.recordFailure(this.address!, error)

    if (!connection.isOpen || this.sameServer > sameServerAttempts || buggify('cluster-connection.gives-up-early')) {
      cover('cluster-connection.gives-up')
      this.giveUp(connection, error)
      return
    }

    cover('cluster-connection.asks-again')
    this.working = true
    this.after(this.nextBackoff(), () => this.handshake(connection))
  }

  private handshake(connection: Connection): void {
    this.working = true
    this.events.handshake(connection).then(
      () => {
        this.working = false
        if (this.stopping.signal.aborted || this.connection !== connection) return
        if (!connection.isOpen) {
          this.giveUp(connection, new Error('the connection closed'))
          return
        }

        this.sameServer = 0
        this.rounds = 0
        this.round = []
        this.failures.clear()
        this.cancelDials()

        this.events.onReady(connection)
      },
      (error: unknown) => {
        this.working = false
        if (!this.stopping.signal.aborted && this.connection === connection) this.handleFailure(connection, error)
      },
    )
  }

  private giveUp(connection: Connection, error: unknown): void {
    if (this.connection !== connection) return

    this.recordFailure(this.address!, error)
    this.connection = undefined
    this.sameServer = 0
    connection.close()
    this.tryNext()
  }

  private tryNext(): void {
    if (this.stopping.signal.aborted || this.connection !== undefined) return
    this.timer?.cancel()
    this.awaitedDial = undefined

    const spare = this.spares.shift()
    if (spare !== undefined) {
      if (spare.connection.isOpen) this.use(spare.connection, spare.address)
      else this.tryNext()
      return
    }

    const address = this.round.shift()
    if (address === undefined) this.startRound()
    else if (this.dials.has(formatAddress(address))) this.tryNext()
    else this.startDial(address)
  }

  /** Dials a server, and goes on to the next one if that fails or takes long. */
  private startDial(address: Address): void {
    const place = formatAddress(address)
    const attempt = new ContextFreeAbortController()
    this.dials.set(place, attempt)
    this.awaitedDial = attempt

    this.dial(address, attempt.signal).then(
      (connection) => {
        if (attempt.signal.aborted) return connection.close()

        this.dials.delete(place)
        this.spares.push({ connection, address })
        this.tryNext()
      },
      (error: unknown) => {
        if (attempt.signal.aborted) return

        this.dials.delete(place)
        this.recordFailure(address, error)
        if (this.awaitedDial === attempt) this.tryNext()
      },
    )

    this.after(nextDialDelay, () => {
      if (!this.failures.has(place)) this.recordFailure(address, new Error(`${place} did not answer within ${nextDialDelay} ms`))
      this.tryNext()
    })
  }

  private cancelDials(): void {
    for (const attempt of this.dials.values()) attempt.abort()
    this.dials.clear()

    for (const { connection } of this.spares.splice(0)) connection.close()
  }

  private dial({ host, port }: Address, signal: AbortSignal): Promise<Connection> {
    const { transport, connectTimeout, clusterId = this.firstClusterId } = this.options
    const connecting = transport.connect({ host, port }, { timeout: connectTimeout, signal })
    return clusterId === undefined ? connecting : connecting.then((connection) => this.verifyCluster(connection, clusterId))
  }

  /** Verifies the cluster id. Once per connection is enough: a server closes all connections if its cluster changes. */
  private async verifyCluster(connection: Connection, clusterId: string): Promise<Connection> {
    try {
      const isConfigured = this.options.clusterId !== undefined
      if (await checkCluster(connection, clusterId, this.options.connectTimeout, isConfigured)) return connection
      throw new Error(`the server has not joined cluster ${clusterId} yet`)
    } catch (error) {
      connection.close()
      throw error
    }
  }

  private use(connection: Connection, address: Address): void {
    this.connection = connection
    this.address = address
    connection.handle(MessageType.cluster, (bytes) => this.handleClusterView(connection, bytes))
    connection.handle(MessageType.revision, (bytes) => this.handleRevision(connection, bytes))
    connection.onClose(({ error }) => this.handleClose(connection, error))
    this.handshake(connection)
  }

  /**
   * Connects to the leader in the background and then switches to it, so that an unreachable leader delays no call.
   *
   * Switching delays the calls in flight, because they are sent again. That is why it begins after an answer, and not as soon as
   * a server is connected: after a failover, the waiting calls get their results first.
   */
  private moveToLeader(): void {
    const { connection: present, leader, move } = this
    if (present === undefined || leader === undefined || this.working || this.options.strategy !== leaderFirst) return
    if (isSameAddress(leader, this.address) || !this.dialsMembers) return

    const now = this.options.context.monotonic()
    const isAgain = move.leader === this.view.leader
    if (isAgain && now < move.againAt) return

    const failures = isAgain ? move.failures + 1 : 0
    this.move = { leader: this.view.leader, failures, againAt: now + backoffDelay(failures, minMovePause, maxMovePause) }

    this.dial(leader, this.stopping.signal).then(
      (connection) => {
        if (this.connection !== present || this.working || !isSameAddress(leader, this.leader)) return connection.close()

        cover('cluster-connection.moves-to-leader')
        this.events.onLost()
        this.use(connection, leader)
        present.close()
      },
      () => {
        // The current server keeps serving, so callers need not see this failure.
        cover('cluster-connection.leader-out-of-reach')
      },
    )
  }

  private get leader(): Address | undefined {
    return this.view.members.find((member) => member.id === this.view.leader)
  }

  /**
   * Whether the client was given several addresses and uses the members' advertised ones, rather than those of a proxy or a
   * WebSocket port.
   */
  private get dialsMembers(): boolean {
    return this.configured.length > 1 && this.view.members.some((member) => isSameAddress(member, this.address))
  }

  /**
   * Handles a membership update pushed by the server. Without it, all known members could be replaced before the next keep-alive.
   */
  private handleClusterView(connection: Connection, bytes: Uint8Array): void {
    try {
      this.learn(decodeClusterView(bytes))
    } catch (error) {
      this.giveUp(connection, error)
    }
  }

  private handleRevision(connection: Connection, bytes: Uint8Array): void {
    try {
      this.revision = Math.max(this.revision, decodeRevisionNotice(bytes))
    } catch (error) {
      this.giveUp(connection, error)
    }
  }

  private handleClose(connection: Connection, error: unknown): void {
    if (this.stopping.signal.aborted || this.connection !== connection) return

    this.timer?.cancel()
    cover('cluster-connection.closed')
    this.working = false

    this.events.onLost()
    this.giveUp(connection, error ?? new Error('the server closed the connection'))
  }

  private startRound(): void {
    const { strategy, context } = this.options
    const random = context.random('client-connect')
    // The leader's advertised address may be unreachable for this client (a browser, for example), so do not try it first.
    const leader = strategy === leaderFirst && !this.dialsMembers ? undefined : this.leader

    const wait = this.rounds === 0 ? 0 : this.nextBackoff()
    if (this.rounds > 0) cover('cluster-connection.whole-round-failed')
    this.rounds += 1

    this.after(wait, () => {
      this.round = [
        ...strategy({
          addresses: this.addresses,
          leader: leader === undefined ? undefined : { host: leader.host, port: leader.port },
          random,
        }),
      ]

      // The server that has just failed is tried last.
      const last = this.round.findIndex((address) => isSameAddress(address, this.address))
      if (last !== -1 && this.rounds === 1) this.round.push(...this.round.splice(last, 1))

      this.tryNext()
    })
  }

  /**
   * Counts an attempt.
   * @returns how many milliseconds to wait before it.
   */
  private nextBackoff(): number {
    const longest = backoffDelay(this.attempts, minBackoff, maxBackoff, backoffFactor)
    this.attempts += 1
    return longest * (0.5 + 0.5 * this.options.context.random('client-retry').float())
  }

  private after(wait: number, callback: () => void): void {
    const { context } = this.options
    this.timer?.cancel()
    this.timer = context.timer(context.monotonic() + wait, () => {
      if (!this.stopping.signal.aborted) callback()
    })
  }

  private recordFailure(address: Address, error: unknown): void {
    const place = formatAddress(address)
    if (isOtherData(error) && error.message !== this.failures.get(place)?.message) this.options.logger?.warn(error.message)
    this.failures.set(place, toError(error))
  }
}
