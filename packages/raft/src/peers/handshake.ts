import { createHash } from 'node:crypto'
import { type Backup, bootstrapWith } from '@copycat/storage/internal'
import type { BootstrapRecord, Identity, InitialMember } from '@copycat/storage'
import { CopycatError, type LogIndex, type MemberId } from '@copycat/utils'
import { BootstrapMismatchError, IdentityError, VersionError, WrongMemberError } from '../base/errors.ts'
import type { ResolvedRaftServerOptions } from '../base/options.ts'
import { type Hello, serverVersions } from '../wire/hello.ts'

/**
 * How far the start index of a restored cluster advances per second of wall clock: more entries than any cluster logs in a
 * second. Indexes stay safe integers until the year 2242.
 */
const indexesPerSecond = 2 ** 20

/**
 * The bootstrap record for these initial members. Each of them computes the same one.
 * @param backup the id of the backup that the cluster is restored from, or empty.
 */
export function createBootstrap(members: readonly InitialMember[], backup: string = ''): BootstrapRecord {
  const ascending = [...members].sort((a, b) => a.id - b.id)
  // With `bootstrap: 'majority'`, initial members may each have reached a different majority, but must compute the same cluster
  // id. So incarnations go into the id only if all are known.
  const hasMetAll = ascending.every(({ incarnation }) => incarnation !== '')
  return { clusterId: clusterIdOf(ascending, hasMetAll, backup), members: ascending }
}

function clusterIdOf(members: readonly InitialMember[], hasMetAll: boolean, backup: string): string {
  const text = members.map((member) => (hasMetAll ? `${member.id}:${member.incarnation}` : member.id)).join(',')
  return createHash('sha256')
    .update(backup === '' ? text : `${text} from ${backup}`)
    .digest('hex')
    .slice(0, 32)
}

/** Whether the cluster was restored from this backup. For an empty `backup`: whether it started without one. */
export function beganWith({ clusterId, members }: BootstrapRecord, backup: string): boolean {
  return [true, false].some((hasMetAll) => clusterIdOf(members, hasMetAll, backup) === clusterId)
}

/**
 * The id by which operators and clients know the cluster. It is made from the incarnations of all initial members, so no other
 * cluster has it. Undefined after `bootstrap: 'majority'`, until this server knows them all.
 */
export function uniqueIdOf({ clusterId, members }: BootstrapRecord): string | undefined {
  if (clusterId !== clusterIdOf(members, false, '')) return clusterId
  return members.every(({ incarnation }) => incarnation !== '') ? clusterIdOf(members, true, '') : undefined
}

/**
 * The index at which a restored cluster starts. Fencing tokens, versions and ids are derived from indexes, and external systems
 * remember those that were issued after the backup: by the old cluster, and by clusters restored from it earlier. The highest
 * such index is unknown, so the start index is derived from the wall clock, at a rate that no log can match.
 * @param wall milliseconds since 1970.
 */
function restoreIndexAfter(backupIndex: LogIndex, wall: number): LogIndex {
  return Math.max(Math.floor(wall / 1_000) * indexesPerSecond, backupIndex + indexesPerSecond)
}

/**
 * Checks that the sender of `hello` shares a protocol version with this server, is the expected member, and meant to reach this
 * member.
 * @param expected the member that this server has dialed; undefined: the sender has dialed.
 * @throws {WrongMemberError} {VersionError}
 */
export function checkParties(hello: Hello, memberId: MemberId, expected: MemberId | undefined): void {
  if (hello.minVersion > serverVersions.max || hello.maxVersion < serverVersions.min) {
    throw new VersionError(
      `member ${hello.memberId} speaks versions ${hello.minVersion} to ${hello.maxVersion}, but member ${memberId} speaks `
        + `${serverVersions.min} to ${serverVersions.max}`,
    )
  }

  if (expected !== undefined && hello.memberId !== expected) {
    throw new WrongMemberError(`member ${hello.memberId} answers at the address of member ${expected}`)
  }
  if (hello.to !== memberId)
    throw new WrongMemberError(`member ${hello.memberId} is looking for member ${hello.to}, but this is member ${memberId}`)
}

/**
 * Checks that the sender of `hello` does not belong to a different cluster. A server without a cluster passes, but has no vote
 * until the configuration lists it.
 * @throws {IdentityError}
 */
export function checkCluster(hello: Hello, { memberId, bootstrap: own }: Identity): void {
  const theirs = hello.bootstrap
  if (own === undefined || theirs === undefined || isOneCluster(own, theirs)) return

  const message =
    `member ${hello.memberId} belongs to cluster ${theirs.clusterId}, `
    + `but member ${memberId} belongs to cluster ${own.clusterId}`
  // A hello for another id has only reached the wrong machine, which must not count as a refusal of its sender.
  throw hello.to === memberId ? new IdentityError(message) : new CopycatError('COPYCAT_SPLIT_BRAIN', message)
}

/**
 * Whether two bootstrap records belong to one cluster. Each knows at least a majority of the members, and any two majorities
 * share a member. So they belong together if no member has a different incarnation in each.
 */
function isOneCluster(own: BootstrapRecord, theirs: BootstrapRecord): boolean {
  // One cluster can have two ids, if only some initial members had reached all others at bootstrap. A restored cluster always has
  // one id.
  const areNamed = own.clusterId === theirs.clusterId || (beganWith(own, '') && beganWith(theirs, ''))
  return (
    areNamed
    && own.members.length === theirs.members.length
    && own.members.every(({ id, incarnation }, index) => {
      const other = theirs.members[index]!
      return id === other.id && (incarnation === other.incarnation || incarnation === '' || other.incarnation === '')
    })
  )
}

/** The initial members whose incarnations `bootstrap` lacks and `hello` supplies: its sender, or others that the sender knows. */
export function unknownInitialMembers(bootstrap: BootstrapRecord, hello: Hello): readonly InitialMember[] {
  const isNew = (id: MemberId): boolean => bootstrap.members.some((member) => member.id === id && member.incarnation === '')
  // The bootstrap record takes precedence over the hello: a sender that has rejoined has a newer incarnation by now.
  const named = [...(hello.bootstrap?.members ?? []), { id: hello.memberId, incarnation: hello.incarnation }]
  return named.filter(({ id, incarnation }) => incarnation !== '' && isNew(id))
}

/** A cluster is created either at the start, as the options allow, or by `copycat init`. */
export type BootstrapPermission = 'options' | 'init'

type BootstrapperOptions = Pick<ResolvedRaftServerOptions, 'members' | 'join' | 'clusterId' | 'bootstrap' | 'context'>

/**
 * Collects the incarnations of the initial members from their hellos. The cluster is bootstrapped when all of them have sent one,
 * or a majority with `bootstrap: 'majority'`, or any member that has a bootstrap record already. A joining server never
 * bootstraps a cluster, and waits for such a member. So does any other until {@link permit} is called.
 */
export class Bootstrapper {
  readonly identity: Identity
  private readonly members: BootstrapperOptions['members']
  private readonly context: BootstrapperOptions['context']
  private restoring: Pick<Backup, 'id' | 'index'> | undefined
  /** What has allowed this server to bootstrap, if anything. It is never stored, so that it can't outlast a lost volume. */
  private permittedBy: BootstrapPermission | undefined
  /** Whether this server only joins a cluster that exists, and never bootstraps one. */
  readonly isJoining: boolean
  /** The only cluster that this server may join, if its options name one. */
  private readonly clusterId: string | undefined
  /** How many initial members, including this server, must have sent a hello before the cluster is bootstrapped. */
  private readonly needed: number
  private readonly heard = new Map<MemberId, string>()
  /** The latest wall clock in the hello of another initial member. */
  private latestWall = 0

  constructor(identity: Identity, { members, join, clusterId, bootstrap, context }: BootstrapperOptions) {
    this.identity = identity
    this.members = members
    this.context = context
    this.clusterId = clusterId
    this.isJoining = join || clusterId !== undefined

    const quorum = bootstrap === 'majority' ? Math.floor(members.length / 2) + 1 : members.length
    this.needed = this.isJoining ? Infinity : quorum
    this.heard.set(identity.memberId, identity.incarnation)
  }

  /** Allows this server to bootstrap a cluster, from `backup` if there is one. */
  permit(by: BootstrapPermission, backup?: Pick<Backup, 'id' | 'index'>): void {
    this.permittedBy = by
    this.restoring = backup

    // Earlier hellos were not checked for the same list and backup.
    this.heard.clear()
    this.heard.set(this.identity.memberId, this.identity.incarnation)
  }

  get permission(): BootstrapPermission | undefined {
    return this.permittedBy
  }

  /** The id of the backup to restore, or empty. */
  get backup(): string {
    return this.restoring?.id ?? ''
  }

  /** The ids with which this server would bootstrap a cluster, in ascending order. Empty: it may not. */
  get initialMembers(): readonly MemberId[] {
    if (this.isJoining || this.permittedBy === undefined) return []
    return this.members.map(({ id }) => id).sort((a, b) => a - b)
  }

  /** The clock of this server, in integer milliseconds since 1970. */
  get wall(): number {
    return Math.max(0, Math.floor(this.context.wall()))
  }

  /** The members that have not sent a hello yet. */
  get missing(): readonly MemberId[] {
    return this.members.map((member) => member.id).filter((id) => !this.heard.has(id))
  }

  /** The bootstrap record, once enough initial members have sent a hello. */
  get bootstrap(): BootstrapRecord | undefined {
    if (this.permittedBy === undefined || this.heard.size < this.needed) return undefined

    const members = this.members.map(({ id }) => ({ id, incarnation: this.heard.get(id) ?? '' }))
    const bootstrap = { ...createBootstrap(members, this.backup), bootstrappedAt: Math.max(this.latestWall, this.wall) }
    if (this.backup === '') return bootstrap

    // In a restore, each initial member would compute a different start index. So only the member with the lowest id creates the
    // bootstrap record, and the others adopt it.
    if (bootstrap.members[0]!.id !== this.identity.memberId) return undefined
    return { ...bootstrap, restoredAtIndex: restoreIndexAfter(this.restoring!.index, bootstrap.bootstrappedAt) }
  }

  /**
   * Records a hello that has passed the checks.
   * @returns the bootstrap record, if it is complete now.
   */
  recordHello(hello: Hello): BootstrapRecord | undefined {
    const wasHeard = this.heard.get(hello.memberId) === hello.incarnation
    this.heard.set(hello.memberId, hello.incarnation)
    this.latestWall = Math.max(this.latestWall, hello.wall)

    // The sender has bootstrapped the cluster already. Adopt its record, and add the incarnations that only this server knows.
    if (hello.bootstrap !== undefined) {
      const met = [...this.heard].map(([id, incarnation]) => ({ id, incarnation }))
      return bootstrapWith(hello.bootstrap, met)
    }

    // Hellos arrive on two connections, so one from before the sender's `init` may follow one from after it.
    if (this.awaitsSameInit(hello) && !wasHeard) this.heard.delete(hello.memberId)
    return this.bootstrap
  }

  /**
   * Checks that this server can join the sender's cluster, or bootstrap one with it.
   *
   * To bootstrap, both must have the same list of initial members. Otherwise members 1 and 2 could bootstrap a cluster of three
   * with member 3, while member 3 bootstraps one of five with all of them, and each cluster would have a majority.
   * @throws {IdentityError} when the sender has another cluster than `clusterId`, or a different option `restore`.
   * @throws {BootstrapMismatchError} when it has another list, or never bootstraps.
   */
  check(hello: Hello): void {
    const { memberId, bootstrap, backup, initialMembers } = hello
    const own = `member ${this.identity.memberId}`
    const theirs = bootstrap && uniqueIdOf(bootstrap)
    if (bootstrap !== undefined && this.clusterId !== undefined && theirs !== this.clusterId)
      throw new IdentityError(
        `member ${memberId} belongs to cluster ${theirs ?? 'without an id'}, but ${own} expects ${this.clusterId}`,
      )

    if (this.isJoining || this.permittedBy === undefined || bootstrap !== undefined || this.awaitsSameInit(hello)) return
    if (initialMembers.join() !== this.initialMembers.join()) {
      const other = initialMembers.length === 0 ? 'only joins an existing cluster' : `lists ${initialMembers.join(', ')}`
      throw new BootstrapMismatchError(
        `${own} lists the members ${this.initialMembers.join(', ')}, but member ${memberId} ${other}. `
          + 'To bootstrap a cluster, all need the same list and bootstrap option, and none may have clusterId or join',
      )
    }

    if (backup === this.backup) return
    throw new IdentityError(
      `member ${memberId} and member ${this.identity.memberId} cannot bootstrap a cluster: `
        + 'only one of them is restoring a backup, or they are restoring different backups (check the restore option)',
    )
  }

  /** `copycat init` reaches the members one after another, so a sender that may not bootstrap yet is no error. */
  private awaitsSameInit({ initialMembers }: Hello): boolean {
    return this.permittedBy === 'init' && initialMembers.length === 0
  }

  /** What this server waits for, as text. */
  toString(): string {
    const { missing, identity } = this
    if (this.clusterId !== undefined)
      return (
        `member ${identity.memberId} has no data and is waiting for a member of cluster ${this.clusterId}. It will not `
        + 'bootstrap because clusterId (COPYCAT_CLUSTER_ID) is set. Check its volume. Only if all data is lost, remove the id '
        + 'and restore a backup'
      )
    if (this.isJoining) return `member ${identity.memberId} is waiting to reach a member of the cluster it should join`
    if (this.permittedBy === undefined)
      return `member ${identity.memberId} has no data: either its volume is missing, or \`copycat init\` has not been run`
    if (missing.length === 0)
      return `member ${identity.memberId} has reached all initial members and is waiting for the bootstrap`

    const wanted = this.needed - this.heard.size
    const count = wanted < missing.length ? `${wanted} of ` : ''
    const members = missing.map((id) => `member ${id}`).join(', ')
    return `member ${identity.memberId} is waiting for ${count}${members} to bootstrap the cluster`
  }
}
