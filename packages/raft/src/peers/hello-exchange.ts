import type { Member } from '@copycat/protocol'
import type { Capabilities } from '@copycat/state-machine/runtime'
import type { BootstrapRecord, Identity, InitialMember } from '@copycat/storage'
import type { MemberId } from '@copycat/utils'
import type { Configuration, Incarnation, Server } from '@copycat/raft-types'
import { anyAddresses } from '../base/options.ts'
import { encodeHello, type Hello, type MemberMemory, memoryField, serverVersions } from '../wire/hello.ts'
import type { StopNotification } from '../wire/stop-notification.ts'
import { checkCluster, checkParties, type Bootstrapper, unknownInitialMembers, uniqueIdOf } from './handshake.ts'
import type { OldCopyCheck } from './old-copy-check.ts'

/** Writes this server's hello, checks the hellos of other servers, and remembers the latest one of each member. */
export class HelloExchange {
  readonly bootstrapper: Bootstrapper
  private readonly capabilities: Capabilities
  private readonly memoryBytes: number
  private readonly processId: number
  private readonly hellos = new Map<MemberId, Hello>()
  private readonly stops = new Map<MemberId, StopNotification>()
  private servers: readonly Server[] | undefined
  /** Set once this server has recovered its log. */
  oldCopyCheck: OldCopyCheck | undefined
  /** The identity of this server. */
  identity: Identity
  /** The unique id of the cluster, which clients check. Undefined before the bootstrap, or if the id is not unique. */
  clusterId: string | undefined
  /** The address at which others reach this server. */
  readonly own: Member

  constructor(bootstrapper: Bootstrapper, own: Member, capabilities: Capabilities, memoryBytes: number, processId: number) {
    this.processId = processId
    this.memoryBytes = memoryBytes
    this.bootstrapper = bootstrapper
    this.identity = bootstrapper.identity
    this.own = own
    if (this.identity.bootstrap !== undefined) this.setBootstrap(this.identity.bootstrap)
    this.capabilities = capabilities
  }

  get isBootstrapped(): boolean {
    return this.identity.bootstrap !== undefined
  }

  /** Whether this server waits for a cluster that it can join. */
  get isWaiting(): boolean {
    return this.bootstrapper.isJoining && !this.isBootstrapped
  }

  /**
   * Returns the bootstrap record of a new single-member cluster. Undefined if other members are needed, or if the cluster is
   * bootstrapped already.
   */
  begin(): BootstrapRecord | undefined {
    return this.isBootstrapped ? undefined : this.bootstrapper.bootstrap
  }

  /** Called when the cluster is bootstrapped, and when further incarnations are added to its record. */
  setBootstrap(bootstrap: BootstrapRecord): void {
    this.identity = { ...this.identity, bootstrap }
    this.clusterId = uniqueIdOf(bootstrap)
  }

  /** Called when the current configuration changes. */
  setConfiguration({ servers }: Configuration): void {
    this.servers = servers
  }

  /** Encodes this server's hello (handshake message) for the member `to`. */
  hello(to: MemberId): Uint8Array {
    return encodeHello({
      minVersion: serverVersions.min,
      maxVersion: serverVersions.max,
      features: 0,
      memberId: this.own.id,
      to,
      incarnation: this.identity.incarnation,
      processId: this.processId,
      host: this.own.host,
      port: this.own.port,
      ...memoryField(this.memoryBytes),
      bootstrap: this.identity.bootstrap,
      capabilities: this.capabilities,
      backup: this.bootstrapper.backup,
      wall: this.bootstrapper.wall,
      initialMembers: this.bootstrapper.initialMembers,
      listsReceiver: this.servers?.some(({ id }) => id === to) === true,
      ...this.oldCopyCheck?.evidenceFor(to),
    })
  }

  /**
   * @param expected the member that this server has dialed; undefined: the sender has dialed.
   * @throws {WrongMemberError} {IdentityError} {VersionError}
   */
  check(hello: Hello, expected: MemberId | undefined): void {
    checkCluster(hello, this.identity)
    checkParties(hello, this.own.id, expected)
    if (!this.isBootstrapped) this.bootstrapper.check(hello)
  }

  /** Whether the hello proves that this server, which takes itself for the only voter, runs on an old copy of its directory. */
  showsOldCopy(hello: Hello): boolean {
    return this.oldCopyCheck?.showsOldCopy(hello, this.hellos.size === 0) === true
  }

  /** The initial members whose incarnations this server first learns from `hello`. */
  unknownInitialMembers(hello: Hello): readonly InitialMember[] {
    const { bootstrap } = this.identity
    return bootstrap === undefined ? [] : unknownInitialMembers(bootstrap, hello)
  }

  /**
   * Records a hello that has passed the checks.
   * @returns the bootstrap record, if this hello completes it.
   */
  take(hello: Hello): BootstrapRecord | undefined {
    this.hellos.set(hello.memberId, hello)
    this.stops.delete(hello.memberId)

    return this.isBootstrapped ? undefined : this.bootstrapper.recordHello(hello)
  }

  /** The incarnation in the member's latest hello. */
  incarnationOf(id: MemberId): Incarnation | undefined {
    return this.hellos.get(id)?.incarnation
  }

  /** The process that sent the member's latest hello. */
  processOf(id: MemberId): number | undefined {
    return this.hellos.get(id)?.processId
  }

  /** Whether the member's latest hello came from the same directory as `hello`, but from another process. */
  isOtherProcess({ memberId, incarnation, processId }: Hello): boolean {
    const latest = this.hellos.get(memberId)
    return latest?.incarnation === incarnation && latest.processId !== processId
  }

  /** Whether the current configuration lists this incarnation. */
  isListed(server: Incarnation): boolean {
    return this.servers?.some(({ incarnation }) => incarnation === server) === true
  }

  /**
   * The address at which others reach a member. The address in its hello is preferred, unless the host is a wildcard.
   * @param known the member's address in the configuration or the options.
   */
  addressOf(known: Member): Member {
    if (known.id === this.own.id) return this.own

    const hello = this.hellos.get(known.id)
    if (hello === undefined) return known
    return { id: known.id, host: anyAddresses.has(hello.host) ? known.host : hello.host, port: hello.port }
  }

  /** The capabilities that this incarnation of a member has announced, if it has sent a hello. */
  capabilitiesOf(id: MemberId, incarnation: Incarnation): Capabilities | undefined {
    if (incarnation === this.identity.incarnation) return this.capabilities

    const hello = this.hellos.get(id)
    return hello?.incarnation === incarnation ? hello.capabilities : undefined
  }

  /** Records why a member has stopped. The reason is kept until that member's next hello. */
  recordStop(server: Incarnation, notice: StopNotification): void {
    for (const { memberId, incarnation } of this.hellos.values()) {
      if (incarnation === server) this.stops.set(memberId, notice)
    }
  }

  stopOf(id: MemberId): StopNotification | undefined {
    return this.stops.get(id)
  }

  /** The smallest memory quota that this server or another member has announced, including members that are down now. */
  get smallestMemory(): MemberMemory {
    let smallest = { member: this.own.id, bytes: this.memoryBytes }
    for (const { id } of this.servers ?? []) {
      const bytes = this.hellos.get(id)?.memoryBytes ?? Infinity
      if (bytes < smallest.bytes) smallest = { member: id, bytes }
    }
    return smallest
  }

  /** Whether the member's last hello had the incarnation that the bootstrap record lists. */
  isInitialMember(id: MemberId): boolean {
    const incarnation = this.incarnationOf(id)
    return (
      this.identity.bootstrap?.members.some((bootstrapper) => bootstrapper.id === id && bootstrapper.incarnation === incarnation)
      === true
    )
  }

  /** What the bootstrap waits for, as text. */
  get waitingFor(): readonly string[] {
    return this.isBootstrapped ? [] : [String(this.bootstrapper)]
  }
}
