import type { Alarm } from '@copycat/client-service'
import { CopycatError } from '@copycat/utils'
import type { ResolvedRaftServerOptions } from '../base/options.ts'

/** Milliseconds for which a dial is remembered. Members dial a lost peer about once a second. */
const dialTtl = 10_000

/** The most hosts that are remembered, because strangers can dial from any number of them. */
const maxHosts = 8

/** Milliseconds between two warnings in the log. */
const warningInterval = 3_600_000

/**
 * The machines that dial a founder under its member id, but with another secret. That is what its former peers do after it was
 * reinstalled. Anybody can fake such a dial, so it may prevent a bootstrap, but must never stop a running member.
 */
export class FormerPeers {
  private readonly options: Pick<ResolvedRaftServerOptions, 'memberId' | 'context' | 'logger' | 'restore'>
  /** The monotonic time of each host's last dial, oldest first. */
  private readonly dialedAt = new Map<string, number>()
  private warnedAt = -Infinity

  constructor(options: FormerPeers['options']) {
    this.options = options
  }

  /** Why this server must not start a cluster, if it has been dialed. */
  get refusal(): CopycatError | undefined {
    const { evidence } = this
    if (evidence === undefined) return undefined

    const advice =
      this.options.restore === undefined
        ? 'To rejoin it, set join (COPYCAT_JOIN) to a token from one of its members. To start afresh, stop all of them first'
        : 'Stop all of its members before you restore'
    const message = `refusing to start a second cluster: ${evidence}, so its former cluster is probably running. ${advice}`
    return new CopycatError('COPYCAT_SPLIT_BRAIN', message, { outcome: 'not-applied' })
  }

  get problems(): Alarm[] {
    const { evidence } = this
    if (evidence === undefined) return []

    const message =
      `there may be two clusters: ${evidence}. If this machine was reinstalled and its former cluster still works, stop it, and `
      + 'let it join with an empty data directory and a token. If the other machines are left over, as after a restore, stop them'
    return [{ code: 'COPYCAT_SPLIT_BRAIN', message, key: 'former peers' }]
  }

  record(host: string): void {
    const { dialedAt } = this
    dialedAt.delete(host)
    dialedAt.set(host, this.options.context.monotonic())

    const [oldest] = dialedAt.keys()
    if (dialedAt.size > maxHosts) dialedAt.delete(oldest!)
  }

  /** Logs the problem, unless it was logged recently. */
  warn(): void {
    const { context, logger } = this.options
    if (context.monotonic() < this.warnedAt + warningInterval) return

    this.warnedAt = context.monotonic()
    for (const { message } of this.problems) logger.warn(message)
  }

  private get evidence(): string | undefined {
    const { context, memberId } = this.options
    const hosts = [...this.dialedAt].filter(([, time]) => context.monotonic() < time + dialTtl).map(([host]) => host)
    if (hosts.length === 0) return undefined

    return `${hosts.sort().join(' and ')} tried to reach member ${memberId} here with another secret`
  }
}
