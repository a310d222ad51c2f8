import { Consistency } from '@copycat/protocol'
import type { RaftEvent } from '@copycat/raft/test/white-box'
import type { LogIndex, MemberId } from '@copycat/utils'
import type { CheckPorts } from './check-ports.ts'
import type { ServerView } from './server-view.ts'

type Answered = Extract<RaftEvent, { type: 'answered' }>
type Received = Extract<RaftEvent, { type: 'receive' }>

/** Received commit indexes are grouped into time slices: the length of a slice in milliseconds, and how long slices are kept. */
const sliceMillis = 10
const memoryMillis = 30_000

/** Checks `bounded-staleness` and `leader-lease`, about reads that a server answers without asking another server. */
export class ReadChecks {
  private readonly ports: CheckPorts
  /** For each server and each time slice of its own clock, the lowest commit index that a leader sent it during that slice. */
  private readonly commitIndexes = new Map<MemberId, Map<number, LogIndex>>()
  /** Highest index that was acknowledged to a client. */
  private acknowledgedIndex: LogIndex = 0

  constructor(ports: CheckPorts) {
    this.ports = ports
  }

  acknowledged(index: LogIndex): void {
    this.acknowledgedIndex = Math.max(this.acknowledgedIndex, index)
  }

  /** Records the commit index by the server's own clock, because the server measures staleness with that clock. */
  received(view: ServerView, { message }: Received): void {
    if (message.type !== 'AppendEntriesRequest' || view.core === undefined || message.term < view.core.currentTerm) return

    const { id, process } = view.server
    const commitIndexes = this.commitIndexes.get(id) ?? new Map<number, LogIndex>()
    this.commitIndexes.set(id, commitIndexes)

    const slice = Math.floor(process.clock.monotonic() / sliceMillis)
    const before = commitIndexes.get(slice)
    if (before === undefined) forgetOldSlices(commitIndexes, slice)
    commitIndexes.set(slice, Math.min(message.commitIndex, before ?? Infinity))
  }

  ended(view: ServerView): void {
    this.commitIndexes.delete(view.server.id)
  }

  answered(view: ServerView, event: Answered): void {
    if (event.consistency === Consistency.LINEARIZABLE_LEASE) this.checkLeaseRead(view, event)
    else if (event.consistency === Consistency.SERIALIZABLE) this.checkStaleness(view, event)
  }

  /**
   * Checks `leader-lease`: while a leader lease runs, no server leads a later term, and the leader has applied every acknowledged
   * entry.
   */
  private checkLeaseRead({ server: { id }, core }: ServerView, { through }: Answered): void {
    for (const other of this.ports.memberIds) {
      const rival = this.ports.view(other).core
      if (rival?.role === 'leader' && rival.currentTerm > core!.currentTerm) {
        this.ports.fail(
          'leader-lease',
          `member ${id} uses its lease of term ${core!.currentTerm}, but member ${other} leads term ${rival.currentTerm}`,
        )
      }
    }

    if (through < this.acknowledgedIndex)
      this.ports.fail(
        'leader-lease',
        `member ${id} answers under its lease with entries up to ${through}, but entry ${this.acknowledgedIndex} is acknowledged`,
      )
  }

  /** Checks `bounded-staleness`: the server has applied up to a commit index that a leader sent it at most `maxStaleness` ago. */
  private checkStaleness({ server: { id, process }, core }: ServerView, { through, maxStaleness }: Answered): void {
    if (maxStaleness === Infinity) return

    // A leader knows its own commit index. `check-quorum` checks separately that it steps down in time.
    if (core!.role === 'leader') {
      if (through < core!.commitIndex)
        this.ports.fail(
          'bounded-staleness',
          `leader ${id} answers with entries up to ${through}, though it has committed ${core!.commitIndex}`,
        )
      return
    }

    const newestSlice = Math.floor(process.clock.monotonic() / sliceMillis)
    const oldestSlice = newestSlice - Math.ceil(maxStaleness / sliceMillis) - 1
    for (let slice = newestSlice; slice >= oldestSlice; slice--) {
      const commitIndex = this.commitIndexes.get(id)?.get(slice)
      if (commitIndex !== undefined && commitIndex <= through) return
    }

    this.ports.fail(
      'bounded-staleness',
      `member ${id} answers with entries up to ${through}, which are staler than ${maxStaleness} ms`,
    )
  }
}

function forgetOldSlices(commitIndexes: Map<number, LogIndex>, currentSlice: number): void {
  for (const slice of commitIndexes.keys()) {
    if (slice > currentSlice - memoryMillis / sliceMillis) return
    commitIndexes.delete(slice)
  }
}
