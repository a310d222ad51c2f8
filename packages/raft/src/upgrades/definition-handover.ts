import type { Alarm } from '@copycat/client-service'
import { definitionVersion, type MemberCapabilities } from './member-capabilities.ts'
import type { MemberId } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import type { Feature } from '../base/feature.ts'
import type { FeatureDependencies } from '../replication/create-replication.ts'
import type { MemberCode } from './common-capabilities.ts'

/** What a {@link DefinitionHandover} needs of the other features. */
export interface HandoverPorts {
  readonly members: Pick<MemberCapabilities, 'codes'>
  /** Whether a member's disk is so full that it would give leadership away again. */
  readonly lacksSpace: (member: MemberId) => boolean
  readonly transferTo: (member: MemberId) => Promise<unknown>
}

/**
 * Brings the calls of defined resources to a member that has their definition. Only the leader runs commands, so a leader that
 * lacks a type, or the version that its resources have, transfers leadership to a voter that has it.
 *
 * A member with a newer version than any resource needs is no reason for a transfer. It would migrate the resources, and so end
 * the time in which a deploy can be rolled back.
 */
export class DefinitionHandover implements Feature {
  private readonly dependencies: FeatureDependencies
  private readonly ports: HandoverPorts
  /** On the leader, the version of each type that its resources needed at the last check. */
  private needed: ReadonlyMap<string, number> = new Map()
  private isLeading = false
  private isTransferring = false
  /** Counts the transfers, so that one successor that does not take over cannot block the others. */
  private attempts = 0
  /** The monotonic time since which this leader lacks a definition that stored resources need. */
  private lackingSince: number | undefined

  constructor(dependencies: FeatureDependencies, ports: HandoverPorts) {
    this.dependencies = dependencies
    this.ports = ports
    dependencies.state.defersHandlers = (type, own, needed) => this.defers(type, own, needed)
  }

  leadershipStarted(): void {
    this.isLeading = true
    this.check()
  }

  leadershipEnded(): void {
    this.isLeading = false
    this.needed = new Map()
    this.lackingSince = undefined
  }

  everySecond(): void {
    this.check()
  }

  problems(): Alarm[] {
    const since = this.lackingSince
    if (since === undefined || this.successors().length > 0) return []

    return this.lackedBy(this.dependencies.core.id).map(([type, version]) => ({
      code: 'COPYCAT_DEFINITION_MISSING',
      message:
        `calls and timers of ${type} cannot run: they need version ${version} or later of its definition, and no voter that `
        + 'could lead has it in its `resources` option. Start one with a release that has it',
      since,
    }))
  }

  /** See `StateMachineHost.defersHandlers`. */
  private defers(type: string, own: number, needed: number): boolean {
    const { role, leader } = this.dependencies.core
    if (role !== 'leader') {
      const leaderVersion = this.versionOf(leader, type)
      return own < needed || (leaderVersion !== own && leaderVersion >= needed)
    }

    if (own >= needed || needed === Infinity) return false
    // The last check may not have seen the type, because it is being created or has just been restored.
    return this.successors([type]).some(({ code }) => definitionVersion(code, type) >= needed)
  }

  private check(): void {
    if (!this.isLeading || this.isTransferring) return

    const { core, state, options } = this.dependencies
    const { stored, wanted } = state.preparer?.neededVersions() ?? { stored: this.needed, wanted: [] }
    this.needed = stored
    if (this.lackedBy(core.id).length === 0) this.lackingSince = undefined
    else this.lackingSince ??= options.context.monotonic()

    const successors = this.successors(wanted)
    if (successors.length === 0) return

    const { id } = successors[this.attempts % successors.length]!
    this.attempts += 1
    cover('definition-handover.transfers')
    options.logger.info(`transferring leadership to member ${id}, which has a definition that this member lacks`)

    this.isTransferring = true
    this.ports
      .transferTo(id)
      .catch((error: unknown) => options.logger.info('leadership was not transferred', error))
      .finally(() => {
        this.isTransferring = false
      })
  }

  /**
   * The voters that can serve every type that this leader can, and at least one more. So leadership never goes round in a circle.
   * @param wanted types without resources, which clients have tried to create.
   */
  private successors(wanted: readonly string[] = []): MemberCode[] {
    const { core } = this.dependencies
    const lacked = new Map(this.lackedBy(core.id))
    if (lacked.size + wanted.length === 0) return []

    return this.ports.members.codes.filter(({ id, code, isConnected, isOutdated }) => {
      const isVoter = core.configuration.servers.some((server) => server.id === id && server.role === 'voter')
      if (id === core.id || !isVoter || !isConnected || isOutdated || this.ports.lacksSpace(id)) return false

      const missing = this.lackedBy(id)
      const hasMore = missing.length < lacked.size || wanted.some((type) => definitionVersion(code, type) > 0)
      return hasMore && missing.every(([type]) => lacked.has(type))
    })
  }

  /** The types whose resources a member could not serve, each with the version that they need. */
  private lackedBy(member: MemberId): [string, number][] {
    return [...this.needed].filter(([type, version]) => this.versionOf(member, type) < version)
  }

  private versionOf(member: MemberId | undefined, type: string): number {
    return definitionVersion(this.ports.members.codes.find(({ id }) => id === member)?.code, type)
  }
}
