import type { ReachedLimit } from '@copycat/transport'
import type { Context, Logger } from '@copycat/utils'
import { Quota } from '@copycat/utils/flow'

/** The server's limits, of which {@link ClientConnections} gives each client a fair share. */
export interface ConnectionQuotas {
  readonly maxConnections: number
  readonly maxBufferedBytes: number
}

/** A connection of a client. */
export interface ClientConnection {
  /** The name under which the client's usage is counted: its authenticated name, or else its host. */
  readonly account: string
  /** Ends the connection. */
  readonly dismiss: () => void
}

/** Milliseconds for which a limit is still reported as reached after it last caused a connection to be closed. */
const cooldownMillis = 10_000

/**
 * Keeps each client within its fair share of a server's connections, and of the memory for incomplete frames and unread
 * responses. When a client exceeds its memory, its connection that has been buffering the longest is closed. A healthy connection
 * buffers only for a moment.
 */
export class ClientConnections {
  private readonly context: Pick<Context, 'monotonic'>
  private readonly logger: Pick<Logger, 'warn'>
  /** Counts each client's connections, and the bytes that the server buffers for them. */
  private readonly quota: Quota
  /** For each client, the connections with buffered bytes. The one that has been buffering the longest is first. */
  private readonly holders = new Map<string, Map<ClientConnection, number>>()
  private reached: { readonly message: string; readonly since: number; last: number } | undefined

  constructor(quotas: ConnectionQuotas, context: Pick<Context, 'monotonic'>, logger: Pick<Logger, 'warn'>) {
    this.quota = new Quota({ count: quotas.maxConnections, bytes: quotas.maxBufferedBytes })
    this.context = context
    this.logger = logger
  }

  /** The connection or memory limit that a client has hit recently, if any. */
  get reachedLimits(): readonly ReachedLimit[] {
    return this.reached === undefined || this.context.monotonic() - this.reached.last > cooldownMillis ? [] : [this.reached]
  }

  /** Whether a client may have another connection. A refusal is logged. */
  admits(account: string): boolean {
    const own = this.quota.usageOf(account).count
    if (own < this.quota.fairShare(account, 'count')) return true

    this.report(`client '${account}' has ${own} connections`, 'maxConnections')
    return false
  }

  add({ account }: ClientConnection): void {
    if (!this.holders.has(account)) this.holders.set(account, new Map())
    this.quota.add(1, 0, account)
  }

  remove(connection: ClientConnection): void {
    const { account } = connection
    this.holds(connection, 0)
    this.quota.release(1, 0, account)
    if (this.quota.usageOf(account).count === 0) this.holders.delete(account)
  }

  /** Records how many bytes are buffered for a connection now. This may close a connection of the same client. */
  holds(connection: ClientConnection, bytes: number): void {
    const { account } = connection
    const holders = this.holders.get(account)!
    const added = bytes - (holders.get(connection) ?? 0)
    if (added === 0) return

    this.quota.add(0, added, account)
    if (bytes > 0) holders.set(connection, bytes)
    else holders.delete(connection)

    // Never close a client's only buffering connection, because a single message of any allowed size must get through.
    if (added < 0 || holders.size < 2) return
    const own = this.quota.usageOf(account).bytes
    if (own <= this.quota.fairShare(account, 'bytes')) return

    this.report(
      `client '${account}' is making this server hold ${own} bytes of incomplete frames and unread responses`,
      'maxBufferedBytes',
    )
    const [oldest] = holders.keys()
    oldest!.dismiss()
  }

  private report(use: string, limitName: keyof ConnectionQuotas): void {
    const message = `${use}, its whole share of ${limitName}: check that client, or raise the limit`
    const last = this.context.monotonic()
    if (this.reachedLimits.length === 0) this.reached = { message, since: last, last }
    else this.reached!.last = last
    this.logger.warn(`closed a connection: ${message}`)
  }
}
