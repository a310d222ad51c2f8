import { isChanging } from '@copycat/consensus'
import type { RaftEvent } from '@copycat/raft/test/white-box'
import { InvariantError, type LogIndex, type MemberId, type SessionId, type Term } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import { type ScheduledProcess, type SimProcess, wholeSnapshots } from '../../env/index.ts'
import { dataDirectory, type SimServer } from '../cluster/sim-server.ts'
import { ApplicationChecks } from './application.ts'
import type { CheckPorts } from './check-ports.ts'
import { CommittedHistory } from './committed-history.ts'
import { ElectionChecks } from './elections.ts'
import type { MirrorLog } from './entry-chain.ts'
import { ConfigurationChecks } from './configurations.ts'
import { EventChecks } from './events.ts'
import { LoggedTimeChecks } from './logged-time.ts'
import { ReadChecks } from './reads.ts'
import { RecoveryChecks } from './recovery.ts'
import { ReplicationChecks } from './replication.ts'
import { ActiveRevisions, earlyUpgrade } from './revisions.ts'
import { ServerView } from './server-view.ts'
import { SessionChecks } from './sessions.ts'

/** The callbacks through which {@link ClusterChecks} queries the simulation run and reports to it. */
export interface WatchedRun extends Pick<CheckPorts, 'fail'>, Partial<Pick<CheckPorts, 'clientRelyingOn'>> {
  /** Called when a member has quarantined its files and restarted as a new incarnation. Its old files no longer matter. */
  wasReset?(server: SimServer): void
  /** Called when a member that had lost its disk has rejoined: it has caught up, and has its vote again. */
  rejoined?(id: MemberId): void
}

/** Watches all servers of a run: the events that they publish, the writes of their disks, and their state after every event. */
export class ClusterChecks {
  readonly committed: CommittedHistory = new CommittedHistory()
  readonly elections: ElectionChecks
  readonly application: ApplicationChecks
  readonly time: LoggedTimeChecks
  readonly revisions: ActiveRevisions = new ActiveRevisions()
  private readonly views = new Map<MemberId, ServerView>()
  private readonly byProcess = new Map<ScheduledProcess, ServerView>()
  private readonly replication: ReplicationChecks
  private readonly recovery: RecoveryChecks
  private readonly reads: ReadChecks
  private readonly sessions: SessionChecks
  private readonly events: EventChecks
  private readonly configurations: ConfigurationChecks
  private readonly fail: CheckPorts['fail']
  private readonly wasReset: (server: SimServer) => void
  private readonly rejoined: (id: MemberId) => void

  constructor(
    servers: readonly SimServer[],
    timing: Pick<CheckPorts, 'electionTimeout' | 'heartbeatInterval'>,
    isCorrupt: (id: MemberId) => boolean,
    { fail, clientRelyingOn = () => undefined, wasReset = () => undefined, rejoined = () => undefined }: WatchedRun,
  ) {
    this.fail = fail
    this.wasReset = wasReset
    this.rejoined = rejoined

    for (const server of servers) {
      const view = new ServerView(server, () => isCorrupt(server.id), this.committed)
      this.views.set(server.id, view)
      this.byProcess.set(server.process, view)
    }

    const ports: CheckPorts = {
      ...timing,
      memberIds: servers.map(({ id }) => id),
      committed: this.committed,
      view: (id) => this.views.get(id)!,
      clientRelyingOn,
      fail,
    }

    this.elections = new ElectionChecks(ports)
    this.application = new ApplicationChecks(ports)
    this.time = new LoggedTimeChecks(ports)
    this.recovery = new RecoveryChecks(ports)

    this.reads = new ReadChecks(ports)
    this.sessions = new SessionChecks(ports)
    this.events = new EventChecks(ports)
    this.configurations = new ConfigurationChecks(ports)
    this.replication = new ReplicationChecks(ports, this.configurations)
  }

  /** Called before an operator asks to promote a member. */
  promoting(id: MemberId): void {
    this.configurations.promoted.add(id)
  }

  view(id: MemberId): ServerView {
    return this.views.get(id)!
  }

  /** Passes a diagnostic event that a server has published to the checks that need it. */
  told(event: RaftEvent): void {
    const view = this.views.get(event.member)!
    switch (event.type) {
      case 'started':
        view.log = event.log
        view.isInstalling = false
        if (view.server.restore !== undefined && this.committed.log.lastIndex === 0)
          this.committed.beginWith(event.log.start, wholeSnapshots(view.server.disk, `${dataDirectory}/snapshots`)[0]!)
        if (view.started(event.core)) {
          this.recovery.wasReset(view)
          this.wasReset(view.server)
        }

        this.recovery.started(view)
        this.elections.started(view)
        this.handleInstalledSnapshot(view, { index: event.core.lastApplied, term: event.core.term(event.core.lastApplied) })
        break
      case 'installing':
        view.isInstalling = true
        break
      case 'installed':
        view.isInstalling = false
        this.replication.installed(view, event.position)
        this.handleInstalledSnapshot(view, event.position)
        break
      case 'send':
        this.elections.sent(view, event.to, event.message)
        this.replication.sent(view, event.message)
        break
      case 'receive':
        this.replication.received(view, event.from, event.message)
        this.reads.received(view, event)
        break
      case 'persist': {
        this.replication.persisting(view, event.effect, event.blocks)
        this.sessions.persisting(view, event.blocks)
        this.configurations.persisting(event.blocks)
        this.time.persisting(view, event.blocks)

        const early = earlyUpgrade(view, event.blocks, (id) => this.view(id))
        if (early !== undefined) this.fail('upgrade-waits-for-members', early)
        break
      }
      case 'applied':
        this.checkCommitBeforeApply(view)
        this.revisions.applied(event.block)
        this.application.applied(view, event.block, event.through)
        this.sessions.applied(view, event.block, event.through)
        break
      case 'published':
        this.events.published(view, event)
        break
      case 'answered':
        this.reads.answered(view, event)
        break
      case 'hashed':
        // Nothing to check: a member whose hash differs from the logged one stops, which fails the run.
        break
      case 'slowCommand':
        // Nothing to check: command duration is measured in virtual time, which stands still while a handler runs.
        break
      case 'failed':
        view.hasFailed = true
        if (event.error instanceof InvariantError) this.fail('assertion', `member ${event.member}: ${event.error.message}`)
        break
    }
  }

  /** Called after each scheduler event of `process`. Checks the state that the event has left its server in. */
  stepped(process: ScheduledProcess): void {
    this.time.stepped()
    const view = this.byProcess.get(process)
    if (view === undefined || view.hasFailed || !process.isUp) return

    this.replication.stepped(view)
    this.elections.stepped(view)
    this.configurations.stepped(view)

    if (view.isReturning && view.isSound && this.hasReturned(view)) {
      view.isReturning = false
      this.rejoined(view.server.id)
    }
  }

  /** Whether a member's new incarnation is in the configuration and has caught up. */
  private hasReturned({ core, durable }: ServerView): boolean {
    if (core === undefined) return false

    const { lastIndex } = this.committed.log
    const { configuration, incarnation } = core
    const own = configuration.servers.find((server) => server.incarnation === incarnation)
    return own?.role === 'voter' && !isChanging(configuration) && durable.holds(lastIndex, this.committed.log.term(lastIndex))
  }

  ended(process: SimProcess): void {
    const view = this.byProcess.get(process)
    if (view === undefined) return

    this.reads.ended(view)
    view.ended()
    this.time.stepped()
  }

  /** Checks `durable-acknowledgement` from the client's side: an acknowledged entry is on the disks of a majority. */
  acknowledged(index: number, what: string): void {
    this.reads.acknowledged(index)
    if (!this.replication.isDurable(index))
      this.fail('durable-acknowledgement', `${what} was acknowledged, but no majority of the disks holds entry ${index}`)
  }

  /** Whether the log has an entry by which an operator ended this session. */
  wasEndedByOperator(session: SessionId): boolean {
    return this.sessions.wasEndedByOperator(session)
  }

  /**
   * Whether this member could lose everything that it has stored without violating a guarantee of the cluster. Two conditions: a
   * majority of all members, without this one, holds its durable entries; and a majority, without this one, has terms and votes
   * that rule out a second vote of this member.
   */
  mayLoseWrites(id: MemberId): boolean {
    const { durable, mirror, hasLost, vote: own } = this.view(id)
    const others = [...this.views.values()].filter((view) => view.server.id !== id && !view.hasLost)

    // If the member has lost data before, the contents of its disk are unknown. Assume that it acknowledged every entry.
    const needed = hasLost
      ? [endOf(mirror), endOf(this.committed.log)]
      : [{ index: durable.index, term: durable.term(durable.index) }]
    const holders = others.filter((view) => needed.every(({ index, term }) => view.durable.holds(index, term)))

    const settled = others.filter((view) => {
      const { term, vote } = view.vote
      return term > own.term || (term === own.term && vote !== undefined)
    })
    return 2 * Math.min(holders.length, settled.length) > this.views.size
  }

  /** Called when a fault has replaced this member's disk by an older copy. */
  hasLostWrites(id: MemberId): void {
    this.view(id).reverted()
  }

  /** Called when a server has installed a snapshot that ends at `position`. */
  private handleInstalledSnapshot(view: ServerView, position: LogPosition): void {
    this.application.restored(view, position)
    this.events.restored(view, position.index)
  }

  /** A server may commit and apply within one event. The commit must be checked first. */
  private checkCommitBeforeApply(view: ServerView): void {
    this.replication.stepped(view)
  }
}

function endOf(log: MirrorLog): { index: LogIndex; term: Term | undefined } {
  return { index: log.lastIndex, term: log.term(log.lastIndex) }
}
