import type { Health } from '@copycat/protocol'
import type { RuntimeInspection } from '@copycat/state-machine/runtime'
import {
  type Channel,
  type ClientUsage,
  type Context,
  CopycatError,
  type MemberId,
  type MetricEvent,
  metricsChannel,
} from '@copycat/utils'
import type { ConsensusMetrics } from '@copycat/utils/internal'
import { copycatVersion } from '../base/version.ts'
import type { ServerState } from './server-status.ts'

/** The status of a server, as metrics need it. */
export interface ServerMetrics {
  /** Undefined: the server does not know its cluster yet. */
  readonly cluster: string | undefined
  readonly state: ServerState
  readonly failure: Error | undefined
  readonly health: Health
  /** Undefined: the log is not recovered yet. */
  readonly consensus: ConsensusMetrics | undefined
  readonly clients: readonly ClientUsage[]
  /** When the transport's certificate expires, in milliseconds since 1970. */
  readonly certificateEnd: number | undefined
}

/** Publishes the status of a server for metrics. It starts before the server opens, so that a stuck one is visible too. */
export class StatusMetricsPublisher {
  private readonly member: MemberId
  private readonly context: Pick<Context, 'wall'>
  private readonly channel: Channel
  private readonly runtime: RuntimeInspection
  private readonly server: () => ServerMetrics
  /** The cluster id under which the last status was published. */
  private publishedCluster: string | undefined

  /** @param server returns the current status. Called only while the metrics channel has subscribers. */
  constructor(
    member: MemberId,
    context: Pick<Context, 'wall' | 'channel'>,
    runtime: RuntimeInspection,
    server: () => ServerMetrics,
  ) {
    this.member = member
    this.context = context
    this.channel = context.channel(metricsChannel)
    this.runtime = runtime
    this.server = server
  }

  publish(): void {
    if (!this.channel.hasSubscribers) return

    const { cluster = '', state, failure, health, consensus, clients, certificateEnd } = this.server()

    // A failed server stays in the metrics, so that it raises an alert. There are two exceptions: a removal is intended, and a
    // status without a cluster id would never be overwritten, because the next successful start publishes under the real id.
    const isGone = state === 'closed' || CopycatError.is(failure, 'COPYCAT_REMOVED') || (state === 'failed' && cluster === '')
    if (isGone || cluster !== this.publishedCluster) this.withdraw()
    if (isGone) return

    this.publishedCluster = cluster
    const status = {
      state,
      version: copycatVersion,
      isReady: health.isReady,
      canWrite: health.canWrite,
      problems: health.problems.map(({ code }) => code),
      clients,
      resourceTypes: consensus === undefined ? [] : (this.runtime.measureResources?.() ?? []),
      ...(certificateEnd === undefined ? {} : { certificateDays: (certificateEnd - this.context.wall()) / 86_400_000 }),
      ...consensus,
    }
    this.channel.publish({ type: 'status', cluster, member: this.member, status } satisfies MetricEvent)
  }

  private withdraw(): void {
    if (this.publishedCluster === undefined) return

    this.channel.publish({ type: 'closed', cluster: this.publishedCluster, member: this.member } satisfies MetricEvent)
    this.publishedCluster = undefined
  }
}
