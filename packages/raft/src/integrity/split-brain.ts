import type { HealthProblem } from '@copycat/protocol'
import type { BootstrapRecord } from '@copycat/storage'
import type { MemberId } from '@copycat/utils'
import type { Configuration, Server } from '@copycat/raft-types'
import { bootstrapsAtStart, type ResolvedRaftServerOptions } from '../base/options.ts'
import { uniqueIdOf } from '../peers/handshake.ts'

/** Milliseconds after the bootstrap from which the health report warns that the option `clusterId` is not set. */
const clusterIdDelay = 24 * 60 * 60 * 1_000

/** Milliseconds for which a second cluster stays in the health report after its last hello. Its members dial every second. */
const conflictTtl = 10_000

/** The input of `resolveConflict`: a member of another cluster says that its configuration also lists this server's id. */
export interface ClusterConflict {
  readonly own: BootstrapRecord
  readonly theirs: BootstrapRecord
  /** Whether this server is the only member of its cluster now. */
  readonly isOnlyMember: boolean
  /** Whether a client has written to this server's cluster. */
  readonly hasWrites: boolean
}

/**
 * Decides what a server does when another cluster lists it as a member.
 *
 * A member that bootstrapped a single-member cluster bootstraps another one if it loses its disk and no peer reaches it in time.
 * When the older cluster finds it, it rejoins (`return`) if it has accepted no writes. Otherwise it stops, so that the two
 * histories diverge no further. In all other cases the other cluster may be the wrong one, so the conflict is only reported.
 */
export function resolveConflict({ own, theirs, isOnlyMember, hasWrites }: ClusterConflict): 'return' | 'stop' | 'report' {
  const isYounger = (theirs.bootstrappedAt ?? Infinity) < (own.bootstrappedAt ?? 0)
  const wasRestored = own.restoredAtIndex !== undefined
  if (own.members.length > 1 || !isOnlyMember || !isYounger || wasRestored) return 'report'

  return hasWrites ? 'stop' : 'return'
}

/** Warns in the log and the health report that there is a second cluster, or that the options could cause one. */
export class SplitBrainWarnings {
  private readonly options: ResolvedRaftServerOptions
  /** The active warnings by error code, each with the monotonic time at which it expires. */
  private readonly warnings = new Map<string, { readonly problem: HealthProblem; readonly until: number }>()
  private readonly deployed: () => BootstrapRecord | undefined

  /** @param deployed returns the bootstrap record, unless the cluster runs on a transport in memory. */
  constructor(options: ResolvedRaftServerOptions, deployed: () => BootstrapRecord | undefined) {
    this.options = options
    this.deployed = deployed
  }

  get problems(): readonly HealthProblem[] {
    const now = this.options.context.monotonic()
    const problems = [...this.warnings.values()].filter(({ until }) => now < until).map(({ problem }) => problem)
    return this.warnings.has('COPYCAT_UNSAFE_BOOTSTRAP') ? problems : [...problems, ...this.missingClusterId()]
  }

  /** Logs the bootstrap. It warns if a start has caused it, because a data directory may have been lost. */
  reportBootstrap(bootstrap: BootstrapRecord): void {
    const { logger, bootstrap: option, hasStoredMembers } = this.options
    const id = uniqueIdOf(bootstrap)
    const initialMembers = membersText(bootstrap.members.map((member) => member.id))
    const what = `bootstrapped the new cluster ${id ?? bootstrap.clusterId} with ${initialMembers}`
    if (option === 'local' || hasStoredMembers || !bootstrapsAtStart(this.options)) return logger.info(what)

    const advice = id === undefined ? '' : `. To prevent a second bootstrap, set COPYCAT_CLUSTER_ID=${id} (option clusterId)`
    const caution = 'If this is not the first start of this cluster, stop it now, because its data may have been lost'
    logger.warn(`${what}. ${caution}${advice}`)
  }

  /** Called for each committed configuration. Warns if the options could lead to a second cluster beside this one. */
  checkConfiguration({ servers }: Configuration): void {
    const risk = this.options.hasStoredMembers ? this.riskOfBootstrap(servers) : this.riskOfList(servers)
    if (risk === undefined) this.warnings.delete('COPYCAT_UNSAFE_BOOTSTRAP')
    else this.warn('COPYCAT_UNSAFE_BOOTSTRAP', risk, Infinity)
  }

  /** A stored cluster id is lost with the disk, so it cannot keep a member with the option `bootstrap` from starting afresh. */
  private riskOfBootstrap(servers: readonly Server[]): string | undefined {
    const { memberId, bootstrap } = this.options
    if (bootstrap === undefined || servers.every(({ id }) => id === memberId)) return undefined

    const remedy = 'restart it without the bootstrap option'
    return `if member ${memberId} loses its disk, it will start a second cluster: ${remedy}`
  }

  /**
   * The cluster may have grown so much that it would go on without the servers in `members`, while these would bootstrap a second
   * one after losing their disks.
   */
  private riskOfList(servers: readonly Server[]): string | undefined {
    const { memberId, members } = this.options
    const idsOf = (some: readonly Server[]): MemberId[] => [...new Set(some.map(({ id }) => id))]
    const others = idsOf(servers).filter((id) => !members.some((member) => member.id === id))
    const voters = idsOf(servers.filter(({ role }) => role === 'voter'))
    const listedVoters = voters.filter((id) => !others.includes(id))
    const isMinority = members.length === 1 || 2 * listedVoters.length <= voters.length
    if (!this.mayBootstrap || others.length === 0 || !isMinority) return undefined

    const risk =
      members.length === 1
        ? `member ${memberId} loses its disk, it will start`
        : `${membersText(members.map(({ id }) => id))} lose their disks, they will start`
    const remedy = `remove the bootstrap option, or add ${membersText(others)} to its options`
    return `if ${risk} a second cluster: ${remedy}`
  }

  private get mayBootstrap(): boolean {
    const { bootstrap, clusterId, join, hasStoredMembers } = this.options
    return bootstrap !== undefined && clusterId === undefined && !join && !hasStoredMembers
  }

  /** Warns that the option `bootstrap` was left in place. It is needed for the first start, so the warning waits a day. */
  private missingClusterId(): HealthProblem[] {
    if (!this.mayBootstrap || this.options.bootstrap === 'local') return []

    const bootstrap = this.deployed()
    if (bootstrap === undefined) return []

    const since = (bootstrap.bootstrappedAt ?? Infinity) + clusterIdDelay
    if (this.options.context.wall() < since) return []

    const id = uniqueIdOf(bootstrap)
    if (id === undefined) return []

    const remedy = `remove the bootstrap option, or set COPYCAT_CLUSTER_ID=${id}`
    const message = `if the volumes go missing, a new cluster will be started: ${remedy}`
    return [{ code: 'COPYCAT_UNSAFE_BOOTSTRAP', message, since }]
  }

  /** Warns that another cluster lists this server, which stays in its own cluster. */
  reportConflict({ own, theirs }: ClusterConflict): void {
    const message =
      `there are two clusters: member ${this.options.memberId} belongs to cluster ${own.clusterId}, `
      + `but cluster ${theirs.clusterId} lists it too. Stop the members of the wrong one. `
      + 'Once a majority of the right one is running, move their directories aside'
    this.warn('COPYCAT_SPLIT_BRAIN', message, conflictTtl)
  }

  private warn(code: string, message: string, millis: number): void {
    const { context, logger } = this.options
    const known = this.problems.find((problem) => problem.message === message)
    if (known === undefined) logger.warn(message)

    const problem = known ?? { code, message, since: Math.round(context.wall()) }
    this.warnings.set(code, { problem, until: context.monotonic() + millis })
  }
}

function membersText(ids: readonly MemberId[]): string {
  const ascending = ids.toSorted((a, b) => a - b)
  const last = ascending.pop()
  return ascending.length === 0 ? `member ${last}` : `members ${ascending.join(', ')} and ${last}`
}
