import type { Alarm } from '@copycat/client-service'
import type { Member } from '@copycat/protocol'
import { CopycatError, type Logger, type MemberId, messageOf } from '@copycat/utils'
import { IdentityError } from '../base/errors.ts'
import type { HelloExchange } from './hello-exchange.ts'
import { wrongSecretAlarm, wrongSecretError } from './wrong-secret.ts'

/** The verdicts of {@link DialFailures}. */
export interface DialFailureEvents {
  /** Called when this server cannot be part of the cluster, for example because handshakes with most members are refused. */
  onRefused(error: CopycatError): void
  /** Called repeatedly while a majority of the voters reject this server's secret. Their answers are not authenticated. */
  onSecretRejected(error: CopycatError): void
}

/** What {@link DialFailures} asks `Peers`, where these are documented. */
interface Members {
  listed(): readonly Member[]
  wanted(): readonly Member[]
  voters(): readonly Member[]
  isInWorkingMajority(): boolean
}

/** Remembers why each member could not be reached, warns operators, and decides when this server is the one at fault. */
export class DialFailures {
  private readonly hellos: HelloExchange
  private readonly members: Members
  private readonly logger: Logger
  private readonly events: DialFailureEvents
  private readonly reasons = new Map<MemberId, string>()
  private readonly refusals = new Map<MemberId, CopycatError>()
  /** A warning for each member whose address has last answered for another cluster. */
  private readonly foreign = new Map<MemberId, Alarm>()
  /** The members that have rejected this server's secret at the last dial, each with the warnings that were logged about it. */
  private readonly withOtherSecret = new Map<MemberId, Set<string>>()

  constructor(hellos: HelloExchange, members: Members, logger: Logger, events: DialFailureEvents) {
    this.hellos = hellos
    this.members = members
    this.logger = logger
    this.events = events
  }

  /** The error message of each member's last dial, if that has failed. */
  get byMember(): ReadonlyMap<MemberId, string> {
    return this.reasons
  }

  /** Whether the member has rejected this server's secret at the last dial. */
  rejectsSecret(member: MemberId): boolean {
    return this.withOtherSecret.has(member)
  }

  /** The dialed addresses that answer for another cluster or with another secret. */
  alarms(isDialed: (id: MemberId) => boolean): Alarm[] {
    const foreign = [...this.foreign].flatMap(([id, alarm]) => (isDialed(id) ? [alarm] : []))
    const rejecting = this.members.wanted().filter(({ id }) => this.rejectsSecret(id))
    return [...foreign, ...rejecting.map((member) => wrongSecretAlarm(member, this.members.isInWorkingMajority()))]
  }

  handleConnected(id: MemberId): void {
    this.reasons.delete(id)
    this.refusals.delete(id)
    this.foreign.delete(id)
    this.withOtherSecret.delete(id)
  }

  handleUnlinked(id: MemberId): void {
    this.withOtherSecret.delete(id)
  }

  /** Called when a dial has failed. */
  record(id: MemberId, error: unknown): void {
    this.reasons.set(id, messageOf(error))
    this.noteOtherCluster(id, error)
    if (CopycatError.is(error, 'COPYCAT_TRANSPORT_AUTHENTICATION')) this.noteOtherSecret(id)
    else this.withOtherSecret.delete(id)

    if (CopycatError.is(error, 'COPYCAT_IDENTITY') || CopycatError.is(error, 'COPYCAT_FORBIDDEN')) this.countRefusal(id, error)
    // The options of the transport are wrong, so no retry and no other member can help.
    if (CopycatError.is(error, 'COPYCAT_CONFIGURATION')) this.events.onRefused(error)
  }

  /** Counts a failed handshake with the member, whichever side has dialed. */
  countRefusal(id: MemberId, error: CopycatError): void {
    // Not fatal: `members` options differ for a while as a cluster grows, and the others may still bootstrap a cluster that this
    // server can join.
    if (error.code === 'COPYCAT_BOOTSTRAP_MISMATCH') return
    // Initial members refuse a joining server until they have bootstrapped, so this refusal is temporary.
    if (this.hellos.isWaiting) return
    // A refusal counts only if it comes from a member, because any server may say hello.
    if (!this.members.listed().some((member) => member.id === id)) return
    // The real initial member with this id is known. So the refusal comes from another server that uses the same id.
    if (this.hellos.isInitialMember(id)) return

    this.refusals.set(id, error)
    // A single member that refuses this server may itself be misconfigured. If a majority refuses, this server is at fault.
    if (2 * this.refusals.size > this.members.listed().length) {
      this.events.onRefused(new IdentityError(`this server was rejected by its cluster: ${error.message}`, { cause: error }))
    }
  }

  private noteOtherSecret(id: MemberId): void {
    const member = this.members.wanted().find((each) => each.id === id)
    if (member === undefined) return

    const logged = this.withOtherSecret.get(id) ?? new Set<string>()
    const { message } = wrongSecretAlarm(member, this.members.isInWorkingMajority())
    if (this.hellos.isBootstrapped && !logged.has(message)) this.logger.warn(message)
    logged.add(message)
    this.withOtherSecret.set(id, logged)

    const voters = this.members.voters()
    const rejecting = voters.filter((voter) => this.rejectsSecret(voter.id))
    if (2 * rejecting.length > voters.length) this.events.onSecretRejected(wrongSecretError(rejecting))
  }

  private noteOtherCluster(id: MemberId, error: unknown): void {
    const member = this.members.wanted().find((each) => each.id === id)
    const alarm = member === undefined || !this.hellos.isBootstrapped ? undefined : otherClusterAlarm(member, error)
    if (alarm === undefined) {
      this.foreign.delete(id)
      return
    }

    if (this.foreign.get(id)?.code !== alarm.code) this.logger.warn(alarm.message)
    this.foreign.set(id, alarm)
  }
}

/** What to report if the error of a dial suggests that the member's address belongs to another cluster. */
function otherClusterAlarm({ id, host, port }: Member, error: unknown): Alarm | undefined {
  const key = `cluster of ${id}`
  if (!CopycatError.is(error, 'COPYCAT_IDENTITY') && !CopycatError.is(error, 'COPYCAT_SPLIT_BRAIN')) return undefined

  const message =
    `${host}:${port} is listed as a member, but answers for another cluster (${error.message}). `
    + 'The two share no data or locks. Correct the member list, or decide which cluster to keep and stop the other'
  return { code: 'COPYCAT_SPLIT_BRAIN', message, key }
}
