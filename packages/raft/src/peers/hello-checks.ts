import type { Member } from '@copycat/protocol'
import type { Incarnation } from '@copycat/raft-types'
import type { Connection } from '@copycat/transport'
import { CopycatError, type Logger, type MemberId } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { oldCopyError, WrongMemberError } from '../base/errors.ts'
import { anyAddresses } from '../base/options.ts'
import type { Hello } from '../wire/hello.ts'
import type { DialFailures } from './dial-failures.ts'
import type { HelloExchange } from './hello-exchange.ts'
import type { PeerLink } from './peer-link.ts'

/** How many different reasons for rejecting hellos are remembered, so that a server that keeps dialing is logged once. */
const maxRejections = 32

/** What a server learns from its {@link HelloChecks}. */
export interface HelloCheckEvents {
  /** Called when the handshake with a member of another cluster was refused. */
  onOtherCluster(hello: Hello): void
  /** Called when a peer's hello shows that this server's directory is an old copy from when it was the only voter. */
  onOldCopy(): void
}

/** A server's outbound connections. */
interface Links {
  wanted(): readonly Member[]
  linkOf(member: MemberId): PeerLink | undefined
  linkTo(server: Incarnation): PeerLink | undefined
  unlink(member: MemberId): void
  /** The member's address, as text. */
  whereIs(member: MemberId): string
}

/** Recognizes the hellos of foreign clusters, of clones, and of servers that use another member's id. */
export class HelloChecks {
  private readonly hellos: HelloExchange
  private readonly failures: DialFailures
  private readonly logger: Logger
  private readonly events: HelloCheckEvents
  private readonly links: Links
  private readonly rejections = new Set<string>()

  constructor(hellos: HelloExchange, failures: DialFailures, logger: Logger, events: HelloCheckEvents, links: Links) {
    this.hellos = hellos
    this.failures = failures
    this.logger = logger
    this.events = events
    this.links = links
  }

  check(hello: Hello, expected: MemberId | undefined): void {
    try {
      this.hellos.check(hello, expected)
    } catch (error) {
      // Before the bootstrap, a hello that was meant for this server and fails the check counts as a refusal. Afterwards this
      // server counts only the answers of the members that it dials itself.
      if (hello.to === this.hellos.own.id && !this.hellos.isBootstrapped && CopycatError.is(error))
        this.failures.countRefusal(hello.memberId, error)
      if (this.hellos.isBootstrapped && CopycatError.is(error, 'COPYCAT_IDENTITY')) this.events.onOtherCluster(hello)
      throw error
    }

    // A sole voter elects itself without asking anybody. As a second leader, it must not get a connection to the real members.
    if (!this.hellos.showsOldCopy(hello)) return
    this.events.onOldCopy()
    throw oldCopyError(this.hellos.own.id)
  }

  /**
   * Rejects a hello if another connected server already uses its member id. If the configuration lists the sender's incarnation,
   * the other server is disconnected instead.
   * @throws {WrongMemberError}
   */
  checkIsAlone({ memberId, incarnation, host, port }: Hello): void {
    const present = this.hellos.incarnationOf(memberId)
    if (present === undefined || present === incarnation || this.links.linkTo(present)?.isOpen !== true) return

    if (this.hellos.isListed(incarnation)) this.links.unlink(memberId)
    else
      throw new WrongMemberError(
        `two servers have the id ${memberId}, but different directories: `
          + `one at ${this.links.whereIs(memberId)}, and one at ${host}:${port}`,
      )
  }

  /**
   * A hello from a member's directory but from a new process means either a restart that left a dead connection behind, or a
   * copied directory. Only a fresh answer from the first process tells them apart.
   * @throws (rejects) {WrongMemberError}
   */
  async checkIsNoClone(hello: Hello): Promise<void> {
    const { memberId } = hello
    const isResponding = await this.links.linkTo(hello.incarnation)!.probe()
    if (!isResponding || !this.hellos.isOtherProcess(hello)) return

    cover('peers.clone-rejected')
    throw new WrongMemberError(
      `member ${memberId} is already running at ${this.links.whereIs(memberId)}, and a second process has a copy of its data `
        + 'directory. If its machine was cloned, stop the clone',
    )
  }

  /** Whether the sender claims to have moved, and this server has yet to look for it at the address that it knows. */
  mayBeClone({ memberId, incarnation, host }: Hello): boolean {
    const known = this.links.wanted().find(({ id }) => id === memberId)
    return (
      this.hellos.isListed(incarnation)
      && !anyAddresses.has(host)
      && known?.host !== host
      && this.links.linkOf(memberId)?.hasDialed === false
    )
  }

  warnOfRejection({ remoteAddress }: Connection, reason: string): void {
    const { rejections, logger } = this
    const level = rejections.has(reason) ? 'debug' : 'warn'
    logger[level](`the hello from ${remoteAddress} was rejected: ${reason}`)

    rejections.add(reason)
    if (rejections.size > maxRejections) rejections.clear()
  }
}
