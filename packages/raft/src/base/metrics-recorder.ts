import type { RaftCore } from '@copycat/consensus'
import { decodeResponse, isOk } from '@copycat/protocol/wire'
import type { Block } from '@copycat/raft-types'
import type { DurationMetrics } from '@copycat/utils/internal'
import {
  type Channel,
  type Context,
  type CopycatError,
  joinBytes,
  type LogIndex,
  type MemberId,
  type MetricEvent,
  metricsChannel,
  type Term,
} from '@copycat/utils'
import type { Respond } from '@copycat/transport'

/** A {@link MetricEvent} without `cluster` and `member`. The conditional type applies `Omit` to each member of the union. */
type MetricPayload<M = MetricEvent> = M extends MetricEvent ? Omit<M, 'cluster' | 'member'> : never

/** The moment at which the entries up to `index` were appended or committed. */
interface Mark {
  readonly index: LogIndex
  /** Monotonic time. */
  readonly time: number
}

/**
 * Publishes this server's metrics on the diagnostics channel {@link metricsChannel}. Without a subscriber, it costs a few
 * comparisons per block of commands.
 */
export class MetricsRecorder {
  private readonly core: RaftCore
  private readonly context: Pick<Context, 'monotonic'>
  private readonly cluster: string
  private readonly channel: Channel
  /** When this leader appended the blocks that are not committed yet. */
  private readonly appended: Mark[] = []
  private readonly committed: Mark[] = []
  /** The last term in which this server knew the leader. Used to publish one `leaderChange` per term. */
  private knownTerm: Term = 0

  constructor(core: RaftCore, context: Pick<Context, 'monotonic' | 'channel'>, cluster: string) {
    this.core = core
    this.context = context
    this.cluster = cluster
    this.channel = context.channel(metricsChannel)
  }

  private get areWanted(): boolean {
    return this.channel.hasSubscribers
  }

  /** Publishes the time from the monotonic time `start` until now. */
  recordDuration(of: DurationMetrics, start: number): void {
    if (this.areWanted) this.publish({ type: 'duration', of, milliseconds: Math.max(0, this.context.monotonic() - start) })
  }

  /** Notes when a leader appends blocks, to measure how long their commit takes. */
  recordAppend(blocks: readonly Block[]): void {
    const last = blocks.at(-1)
    if (last === undefined || this.core.role !== 'leader' || !this.areWanted) return

    this.appended.push({ index: last.firstIndex + last.count - 1, time: this.context.monotonic() })
  }

  /** Entries up to `index` are committed, and about to be applied. */
  recordCommit(index: LogIndex): void {
    this.finishMarks(this.appended, index, 'commit')
    if (this.areWanted) this.committed.push({ index, time: this.context.monotonic() })
  }

  recordApplied(index: LogIndex): void {
    this.finishMarks(this.committed, index, 'apply')
  }

  /** @param leader undefined if no leader is known. */
  handleRoleChange(leader: MemberId | undefined, term: Term): void {
    this.appended.length = 0
    if (leader === undefined || term === this.knownTerm) return

    this.knownTerm = term
    if (this.areWanted) this.publish({ type: 'leaderChange' })
  }

  /** Wraps `respond` so that error responses are counted, if the channel has subscribers. */
  observe(respond: Respond): Respond {
    if (!this.areWanted) return respond

    return (parts) => {
      this.recordRefusal(parts)
      respond(parts)
    }
  }

  /** Publishes a refusal if this answer to a client is an error. */
  private recordRefusal(parts: readonly Uint8Array[]): void {
    if (isOk(parts)) return

    try {
      decodeResponse(joinBytes(parts))
    } catch (error) {
      this.publish({ type: 'refusal', code: (error as CopycatError).code })
    }
  }

  private finishMarks(marks: Mark[], index: LogIndex, of: DurationMetrics): void {
    while (marks.length > 0 && marks[0]!.index <= index) {
      const mark = marks.shift()!
      this.recordDuration(of, mark.time)
    }
  }

  private publish(measured: MetricPayload): void {
    this.channel.publish({ cluster: this.cluster, member: this.core.id, ...measured } satisfies MetricEvent)
  }
}
