import type { Context } from '@copycat/utils'
import { LogLimit } from '@copycat/utils/flow'

/** The limit of each client: a burst of 100 audit lines, and then one every 10 seconds. */
const rate = { burst: 100, interval: 10_000 }

/** New client hosts keep appearing, so all limits are cleared at this number. */
const maxClients = 50_000

/**
 * Keeps clients from filling the disk with audit lines. Each client has its own limit, so a flood hides nothing that
 * another client does. The names come from secrets, certificates and hosts, so clients cannot simply invent more of them.
 */
export class AuditLimit {
  private readonly context: Pick<Context, 'monotonic'>
  private readonly limits = new Map<string, LogLimit>()

  constructor(context: Pick<Context, 'monotonic'>) {
    this.context = context
  }

  /**
   * Counts an audit event.
   * @returns how many of the client's events were omitted before it, or undefined if this one must be omitted too.
   */
  admit(client: string): number | undefined {
    let limit = this.limits.get(client)
    if (limit === undefined) {
      if (this.limits.size >= maxClients) this.limits.clear()
      limit = new LogLimit(rate)
      this.limits.set(client, limit)
    }

    return limit.admit(this.context.monotonic())
  }
}
