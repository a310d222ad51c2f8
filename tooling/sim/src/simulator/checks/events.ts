import type { RaftEvent } from '@copycat/raft/test/white-box'
import type { LogIndex, MemberId, SessionId } from '@copycat/utils'
import { crc32 } from 'node:zlib'
import type { CheckPorts } from './check-ports.ts'
import type { ServerView } from './server-view.ts'

type Published = Extract<RaftEvent, { type: 'published' }>

/** A session event, as it was published by the first server that applied its entry. */
interface KnownEvent {
  readonly index: LogIndex
  readonly hash: number
}

/** How many session events one server has published. */
interface Progress {
  /** Index of the snapshot from which the server's state started. The server has not published the events up to there. */
  readonly from: LogIndex
  /** For each session, the number of events published so far. */
  readonly counts: Map<SessionId, number>
}

/**
 * Checks `state-machine-safety` for events: every server publishes the same events to each session, at the same entries, in the
 * same order.
 */
export class EventChecks {
  private readonly ports: CheckPorts
  /** The events that were published to each session, in order. */
  private readonly known = new Map<SessionId, KnownEvent[]>()
  private readonly progress = new Map<MemberId, Progress>()

  constructor(ports: CheckPorts) {
    this.ports = ports
  }

  published({ server: { id } }: ServerView, { session, index, event }: Published): void {
    const { from, counts } = this.progress.get(id) ?? this.begin(id, 0)
    let known = this.known.get(session)
    if (known === undefined) this.known.set(session, (known = []))
    const count = counts.get(session) ?? known.filter((earlier) => earlier.index <= from).length
    counts.set(session, count + 1)

    const first = known[count]
    const hash = crc32(event)
    if (first === undefined) known.push({ index, hash })
    else if (first.index !== index || first.hash !== hash)
      this.ports.fail(
        'state-machine-safety',
        `event ${count + 1} of session ${session} at ${index}: member ${id} publishes something else than another member`,
      )
  }

  /**
   * Called when a server restarts its state from the snapshot at `index`. With 0, it replays the whole log and republishes all
   * events.
   */
  restored({ server: { id } }: ServerView, index: LogIndex): void {
    this.begin(id, index)
  }

  private begin(id: MemberId, from: LogIndex): Progress {
    const progress = { from, counts: new Map<SessionId, number>() }
    this.progress.set(id, progress)
    return progress
  }
}
