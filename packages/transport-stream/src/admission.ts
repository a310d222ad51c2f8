import { accountOf, type PeerIdentity, type ReachedLimit } from '@copycat/transport'
import { checkInteger, definedOptions } from '@copycat/utils'
import type { Context, Logger } from '@copycat/utils'
import { ClientConnections } from './client-connections.ts'
import { ConnectionLoad } from './connection-load.ts'
import { ConnectionScheduler } from './connection-scheduler.ts'

/** Limits for the connections of a server. `Infinity` disables a limit. */
export interface AdmissionLimits {
  /**
   * The maximum number of simultaneous connections to a server. Further ones are closed immediately. Each client gets a share of
   * them, half at most.
   * @default 20,000
   */
  readonly maxConnections?: number
  /**
   * The maximum number of bytes that the server keeps in memory for messages that have not arrived completely, and for answers
   * that their clients do not read. A client that needs more than its share loses connections. Members of the cluster do not
   * count. The server never uses more than half of the memory of its process for this.
   * @default 512 MiB
   */
  readonly maxBufferedBytes?: number
}

/**
 * The most connections that have not completed the handshake, and at most half of `maxConnections`. Beyond that, a new one evicts
 * the oldest, so that unauthenticated peers which send nothing cannot lock clients out.
 */
const maxPendingHandshakes = 1024

/** The defaults of {@link AdmissionLimits}. */
export const defaultAdmissionLimits: Required<AdmissionLimits> = Object.freeze({
  maxConnections: 20_000,
  maxBufferedBytes: 512 * 1024 * 1024,
})

/**
 * Takes the limits out of the options of a transport, and fills in the defaults.
 * @throws {ConfigurationError}
 */
export function resolveAdmissionLimits(options: AdmissionLimits): Required<AdmissionLimits> {
  const given = { ...defaultAdmissionLimits, ...definedOptions(options) }
  const names = Object.keys(defaultAdmissionLimits) as (keyof AdmissionLimits)[]
  for (const name of names) if (given[name] !== Infinity) checkInteger(name, given[name], 1)
  return Object.freeze(Object.fromEntries(names.map((name) => [name, given[name]])) as unknown as Required<AdmissionLimits>)
}

/** An accepted connection, as `Admission` counts it. */
export interface AdmittedConnection {
  /** Tracks how much of the server's event-loop time and buffer memory this connection uses. */
  readonly load: ConnectionLoad
  /**
   * Call this when the handshake is complete.
   * @returns false if the client already has too many connections, and this connection was closed.
   */
  opened(identity: PeerIdentity | undefined): boolean
  /** Call this when the connection has ended. Further calls do nothing. */
  ended(): void
}

/** An admitted connection: the peer's address, and a function that closes the connection. */
interface Holder {
  readonly address: string
  readonly dismiss: () => void
}

/** Decides which connections a server accepts, before it reads any of their bytes. */
export class Admission {
  private readonly limits: Required<AdmissionLimits>
  private readonly logger: Logger
  private readonly holders = new Set<Holder>()
  /** Connections that have not completed the handshake, oldest first. */
  private readonly handshaking = new Set<Holder>()
  private readonly clients: ClientConnections
  private readonly scheduler: ConnectionScheduler
  /** Members have their own scheduler, so that Raft messages never wait for clients. */
  private readonly memberScheduler: ConnectionScheduler

  constructor(
    limits: Required<AdmissionLimits>,
    context: Pick<Context, 'monotonic' | 'nextTurn' | 'memoryLimit'>,
    logger: Logger,
  ) {
    this.limits = limits
    this.logger = logger

    const maxBufferedBytes = Math.min(limits.maxBufferedBytes, (context.memoryLimit?.() ?? Infinity) / 2)
    this.clients = new ClientConnections({ ...limits, maxBufferedBytes }, context, logger)
    this.scheduler = new ConnectionScheduler(context)
    this.memberScheduler = new ConnectionScheduler(context)
  }

  /** The connection and memory limits that clients have hit recently. */
  get reachedLimits(): readonly ReachedLimit[] {
    return this.clients.reachedLimits
  }

  /**
   * Counts a connection that was just accepted.
   * @param address of the peer, without its port.
   * @param dismiss ends the connection; called when a newer connection replaces it.
   * @returns undefined when a limit is reached; this is logged, and the caller must close the connection.
   */
  admit(address: string, dismiss: () => void): AdmittedConnection | undefined {
    const { maxConnections } = this.limits
    const maxHandshakes = Math.min(maxPendingHandshakes, Math.ceil(maxConnections / 2))
    if (this.holders.size >= maxConnections) return this.refuse(address, `${maxConnections} connections are already open`)

    if (this.handshaking.size >= maxHandshakes) {
      const [oldest] = this.handshaking
      this.logger.warn(
        `closed a connection from ${oldest!.address}: ${maxHandshakes} connections have not completed the handshake`,
      )
      this.handshaking.delete(oldest!)
      oldest!.dismiss()
    }

    const holder: Holder = { address, dismiss }
    this.holders.add(holder)
    this.handshaking.add(holder)

    const load = new ConnectionLoad(this.scheduler, this.clients, accountOf(undefined, address), dismiss)
    return {
      load,
      opened: (identity) => {
        this.handshaking.delete(holder)
        if (identity?.role === 'member') load.belongsToMember(this.memberScheduler)
        else if (!load.belongsTo(accountOf(identity, address))) {
          dismiss()
          return false
        }
        return true
      },
      ended: () => {
        load.ended()
        this.handshaking.delete(holder)
        this.holders.delete(holder)
      },
    }
  }

  private refuse(address: string, reason: string): undefined {
    this.logger.warn(`rejected ${address}: ${reason}`)
    return undefined
  }
}
