import { AdminClient, type AdminClientOptions } from '@copycat/client'
import type { ResourceListOptions, ResourceStatus, SessionStatus } from '@copycat/protocol'
import { ClosedError, type Context, type Listener, type Timer, withoutAsyncContext } from '@copycat/utils'
import { ClusterHistory, type HistoryView, type LoadPoint } from './cluster-history.ts'
import { type ClusterView, clusterView } from './cluster-view.ts'
import { QueueScan, type QueueView } from './queue-scan.ts'

/** The messages sent to a browser page, by kind. */
export interface PageMessages {
  /** Sent first, when the page connects. */
  readonly options: { readonly manageJobs: boolean }
  /** Sent second, when the page connects. */
  readonly history: HistoryView
  /** Sent after each poll, once a second. */
  readonly cluster: ClusterView & Pick<HistoryView, 'changes'> & { readonly point: LoadPoint }
  /** `sessions` and `queues` are sent after each poll in which the leader has responded. */
  readonly sessions: readonly SessionStatus[]
  readonly queues: readonly QueueView[]
}

/** Sends a message to one browser page. */
export type Viewer = <Kind extends keyof PageMessages>(kind: Kind, data: PageMessages[Kind]) => void

/** Milliseconds between the starts of two polls. */
const pollInterval = 1_000

/** The first polls follow each other more quickly, so that the graphs have a line within the first second. */
const firstPolls = { count: 5, interval: 200 } as const

/** Milliseconds in which a member must answer. A page must show within two seconds that a member is gone. */
const answerTimeout = 800

/** Maximum sessions that a page shows. */
const maxSessions = 200

/** Polls the status of the members once a second while a page is open. Otherwise it has no connection to the cluster. */
export class ClusterWatch {
  private readonly options: Pick<AdminClientOptions, 'members' | 'transport'>
  private readonly context: Context
  private readonly history = new ClusterHistory()
  private readonly queueScan = new QueueScan()
  private readonly viewers = new Set<Viewer>()
  private admin: AdminClient | undefined
  private timer: Timer | undefined
  private last: ClusterView | undefined
  private latency: number | undefined
  private isAskingLeader = false

  /** @throws {ConfigurationError} */
  constructor(options: Pick<AdminClientOptions, 'members' | 'transport'>, context: Context) {
    this.options = options
    this.context = context
    // Validate the options now, rather than when the first page opens.
    void this.newClient()
  }

  /** Sends `viewer` the latest state, and then the result of each poll, until the listener is closed. */
  add(viewer: Viewer): Listener {
    this.viewers.add(viewer)
    viewer('history', this.history.view)

    if (this.admin === undefined) {
      const admin = this.newClient()
      this.admin = admin
      // All viewers share the polling loop, so it must not inherit one request's async context.
      withoutAsyncContext(() => this.poll(admin, 0))
    }

    const close = (): void => {
      if (this.viewers.delete(viewer) && this.viewers.size === 0) this.disconnect()
    }
    return { close, [Symbol.dispose]: close }
  }

  /**
   * Lists resources.
   * @throws (rejects) {ClosedError} while no page is open, and as `resources` of {@link AdminClient} does.
   */
  async resources(options: ResourceListOptions): Promise<ResourceStatus[]> {
    if (this.admin === undefined)
      throw new ClosedError('the console is not connected to the cluster: reload the page', { outcome: 'not-applied' })
    return this.admin.resources(options)
  }

  private newClient(): AdminClient {
    return new AdminClient({ ...this.options, context: this.context, timeout: answerTimeout })
  }

  private disconnect(): void {
    this.timer?.cancel()
    const { admin } = this
    this.admin = undefined
    void admin?.close()
  }

  private poll(admin: AdminClient, earlierPolls: number): void {
    const next = this.context.monotonic() + (earlierPolls < firstPolls.count ? firstPolls.interval : pollInterval)
    void admin.reports().then((asked) => {
      // The last viewer left during the poll, and the client was closed.
      if (this.admin !== admin) return

      this.timer = this.context.timer(next, () => this.poll(admin, earlierPolls + 1))

      this.last = clusterView(asked, Math.round(this.context.wall()), this.last)
      const point = this.history.add(this.last, this.latency)
      this.latency = undefined
      this.broadcast('cluster', { ...this.last, point, changes: this.history.view.changes })

      if (this.last.leader !== undefined && !this.isAskingLeader) void this.askLeader(admin)
    })
  }

  /** Queries the leader separately, so that an unresponsive leader does not delay the other members' status. */
  private async askLeader(admin: AdminClient): Promise<void> {
    this.isAskingLeader = true
    try {
      const start = this.context.monotonic()
      await admin.confirmLeader()
      this.latency = this.context.monotonic() - start

      this.broadcast('sessions', await admin.sessions({ limit: maxSessions }))
      this.broadcast('queues', await this.queueScan.step((options) => admin.resources(options)))
    } catch {
      // Ignored: the next poll's cluster view shows why the leader did not respond.
    } finally {
      this.isAskingLeader = false
    }
  }

  private broadcast: Viewer = (kind, data) => {
    for (const viewer of this.viewers) viewer(kind, data)
  }
}
