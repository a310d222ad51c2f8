import type { Block } from '@copycat/raft-types'
import type { Term } from '@copycat/utils'
import type { Outages } from '../workload/workload.ts'
import type { CheckPorts } from './check-ports.ts'
import type { ServerView } from './server-view.ts'

/** The fastest simulated clock has this rate. */
const maxClockRate = 1.05

/** Milliseconds by which logged time may be ahead, because a leader starts its clock shortly before it writes its first entry. */
const tolerance = 100

/**
 * Checks `logged-time`: logged time (the entries' timestamps) never runs faster than real time. Also measures the periods without
 * a leader, during which logged time may fall behind.
 */
export class LoggedTimeChecks {
  private readonly ports: CheckPorts
  /** For each term, the timestamp of its first entry, and the simulation's time when that entry was written. */
  private readonly starts = new Map<Term, { readonly time: number; readonly at: number }>()
  private ended: Outages = { count: 0, millis: 0 }
  /** When the current period without a leader began, in virtual milliseconds; undefined while there is a leader. */
  private outageSince: number | undefined = 0

  constructor(ports: CheckPorts) {
    this.ports = ports
  }

  /**
   * The periods without a leader so far. A leader that is cut off or has a faulty disk still counts as leader until it steps
   * down.
   */
  get outages(): Outages {
    const { ended, outageSince } = this
    return outageSince === undefined ? ended : { count: ended.count + 1, millis: ended.millis + this.now - outageSince }
  }

  /** Called when a server writes `blocks` to its disk. Checks the timestamps if it is the leader, which has just created them. */
  persisting({ core, server }: ServerView, blocks: readonly Block[]): void {
    if (core?.role !== 'leader') return

    // Simulated CPU work executes instantly, but advances the process's clock to `busyUntil`. So compare against that time.
    const now = Math.max(this.now, server.process.clock.busyUntil / 1_000)
    for (const { kind, term, time, firstIndex } of blocks) {
      if (kind === 'noop') this.starts.set(term, { time, at: this.now })

      // Compare a term's first entry with the start of the previous term. The cluster's first term starts at the wall clock,
      // unchecked.
      const start = this.starts.get(kind === 'noop' ? (core.term(firstIndex - 1) ?? 0) : term)
      const ahead = start === undefined ? 0 : time - start.time - (now - start.at) * maxClockRate
      if (ahead > tolerance)
        this.ports.fail('logged-time', `member ${server.id} logs a time ${Math.round(ahead)} ms ahead of real time`)
    }
  }

  /** Called after each scheduler event. Records when a period without a leader begins or ends. */
  stepped(): void {
    let running = 0
    let hasLeader = false
    for (const id of this.ports.memberIds) {
      const { core, server } = this.ports.view(id)
      if (core === undefined || !server.process.isUp || server.process.isPaused) continue

      running += 1
      hasLeader ||= core.isServing
    }

    if (!hasLeader || 2 * running <= this.ports.memberIds.length) this.outageSince ??= this.now
    else if (this.outageSince !== undefined) {
      this.ended = this.outages
      this.outageSince = undefined
    }
  }

  private get now(): number {
    return this.ports.view(this.ports.memberIds[0]!).server.process.scheduler.now / 1_000
  }
}
