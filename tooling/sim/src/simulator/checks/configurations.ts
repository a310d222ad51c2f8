import { finishedServers } from '@copycat/consensus'
import { decodeConfiguration } from '@copycat/replicated-state'
import type { Block, Configuration, Server } from '@copycat/raft-types'
import type { LogIndex, MemberId, Term } from '@copycat/utils'
import type { CheckPorts } from './check-ports.ts'
import type { ServerView } from './server-view.ts'

interface LoggedConfiguration {
  readonly index: LogIndex
  readonly term: Term
  readonly settings: string
  readonly configuration: Configuration
}

/** The settings of a cluster whose log has no configuration yet. */
const bootstrapSettings = textOf({ leases: false })

/**
 * Checks `latest-configuration`: a server uses the newest configuration of its log, committed or not. Entries in its snapshot
 * count as part of the log. Also checks `no-automatic-second-voter`: a single voter never gets a second one, unless an operator
 * has promoted that member.
 */
export class ConfigurationChecks {
  /** The members that an operator has tried to promote. */
  readonly promoted: Set<MemberId> = new Set()
  private readonly ports: CheckPorts
  /** Every configuration that a server ever wrote to its log. */
  private readonly known: LoggedConfiguration[] = []
  private bootstrap: readonly Configuration[] = []
  private readonly texts = new WeakMap<Configuration, string>()

  constructor(ports: CheckPorts) {
    this.ports = ports
  }

  persisting(blocks: readonly Block[]): void {
    for (const { kind, firstIndex: index, term, body } of blocks) {
      if (kind !== 'configuration' || this.known.some((each) => each.index === index && each.term === term)) continue

      const configuration = decodeConfiguration(body)
      this.known.push({ index, term, settings: textOf(configuration.settings), configuration })
      if (configuration.isJoint === true) this.checkSecondVoter(configuration)
    }
  }

  private checkSecondVoter(joint: Configuration): void {
    const before = voterIds(joint.servers)
    const after = voterIds(finishedServers(joint))
    const added = after.filter((id) => !before.includes(id))
    if (before.length === 1 && after.length === 2 && !added.some((id) => this.promoted.has(id)))
      this.ports.fail(
        'no-automatic-second-voter',
        `the voters change from ${before.join()} to ${after.join()}, although nobody has asked for two`,
      )
  }

  /**
   * The configurations under which the newest committed entry may have been committed: the last one up to that entry, and all
   * later ones. Several may take effect within one event.
   */
  active(): readonly Configuration[] {
    const { log } = this.ports.committed
    const committed = this.known.filter(({ index, term }) => log.term(index) === term)
    const since = Math.max(0, ...committed.map(({ index }) => index))
    const later = this.known.filter(({ index, term }) => index > since || (index === since && log.term(index) === term))
    return [...(since === 0 ? this.bootstrap : []), ...later.map(({ configuration }) => configuration)]
  }

  stepped({ core, mirror, server }: ServerView): void {
    if (core === undefined) return

    if (this.known.length === 0) this.bootstrap = [core.configuration]
    const inLog = this.known.filter(({ index, term }) => mirror.term(index) === term)
    const newest = inLog.reduce<LoggedConfiguration | undefined>(
      (last, each) => (last !== undefined && last.index > each.index ? last : each),
      undefined,
    )

    const actual = this.settingsOf(core.configuration)
    const expected = newest?.settings ?? bootstrapSettings
    if (actual !== expected)
      this.ports.fail('latest-configuration', `member ${server.id} has the settings ${actual}, but its log has ${expected}`)
  }

  private settingsOf(configuration: Configuration): string {
    if (!this.texts.has(configuration)) this.texts.set(configuration, textOf(configuration.settings))
    return this.texts.get(configuration)!
  }
}

function voterIds(servers: readonly Server[]): MemberId[] {
  return servers.filter(({ role }) => role === 'voter').map(({ id }) => id)
}

function textOf(settings: Configuration['settings']): string {
  return JSON.stringify(settings)
}
