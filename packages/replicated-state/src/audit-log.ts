import type { ClientOrigin } from '@copycat/protocol'
import { originText } from '@copycat/protocol/internal'
import type { Channel, LogIndex, MemberId, SessionId } from '@copycat/utils'
import { AuditLimit } from './audit-limit.ts'
import type { ReportingOptions } from './slow-commands.ts'

/** The diagnostics channel on which members publish an `AuditEvent` for each audited action. */
export const auditChannel = 'copycat.audit'

/**
 * A deletion, an audited command or an operator's call. Every member reports a deletion or a command when it applies it, so use
 * `index` to deduplicate their events. An operator's call is reported only by the member that ran it.
 */
export interface AuditEvent {
  /** The member that reports the action. */
  readonly member: MemberId
  /** The index of the command in the Raft log, or 0 for an operator's call. */
  readonly index: LogIndex
  /** The time of day, in milliseconds since 1970. */
  readonly at: number
  /** `delete`; a command that is `audited`, such as `clear`; or the method that an operator called, such as `backup`. */
  readonly action: string
  /** The path of the affected resource, or `''` for an operator's call. */
  readonly path: string
  /** For display: the type of the resource, or the arguments of the call. */
  readonly details: string
  /** The session that sent the command, or 0 for an operator's call. */
  readonly session: SessionId
  readonly origin: ClientOrigin
}

/** Reports audited actions to the diagnostics channel and, at a limited rate per client, to the logger. It stores nothing. */
export class AuditLog {
  private readonly options: ReportingOptions
  private readonly channel: Channel
  private readonly lineLimit: AuditLimit

  constructor(options: ReportingOptions) {
    this.options = options
    this.channel = options.context.channel(auditChannel)
    this.lineLimit = new AuditLimit(options.context)
  }

  write(event: Omit<AuditEvent, 'member'>): void {
    const { memberId, logger } = this.options
    if (this.channel.hasSubscribers) this.channel.publish({ ...event, member: memberId } satisfies AuditEvent)

    const { action, path, details, session, origin } = event
    const omitted = this.lineLimit.admit(origin.account)
    if (omitted === undefined) return

    const what = path === '' ? `${action}(${details})` : `${action} ${JSON.stringify(path)} (${details})`
    const who = session === 0 ? originText(origin) : `session ${session} of ${originText(origin)}`
    const note = omitted === 0 ? '' : `; ${omitted} lines from this client were omitted`
    logger.info?.(`audit: ${what} by ${who}${note}`)
  }
}
