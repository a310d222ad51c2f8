import type { MemberId, Term } from '@copycat/utils'
import type { ClusterView } from './cluster-view.ts'

/** How busy the cluster was at a moment. */
export interface LoadPoint {
  /** Milliseconds since 1970. */
  readonly at: number
  /** Log entries committed per second. Absent unless this poll and one just before it both tell how many there are. */
  readonly rate?: number
  /** Milliseconds that a majority took to confirm the leader's leadership. Absent if no confirmation came. */
  readonly latency?: number
}

/** A change of the leader, as the console has seen it. */
export interface LeaderChange {
  /** Milliseconds since 1970. */
  readonly at: number
  readonly term: Term
  /** Absent: from then on there was no leader. */
  readonly leader?: MemberId
}

/** The history that a browser page shows. */
export interface HistoryView {
  readonly points: readonly LoadPoint[]
  /** The newest one first. */
  readonly changes: readonly LeaderChange[]
}

/** Maximum points in the load graphs: ten minutes at one point per second. */
export const maxPoints = 600

const maxChanges = 50

/** No rate is computed from two views that are further apart than this many milliseconds, because polling was paused. */
const pauseMillis = 5_000

/** Members that restart report a commit index from the past, and catching up from there is no load. */
function isUpToDate({ canWrite, members }: ClusterView): boolean {
  return canWrite || members.some(({ isReady }) => isReady === true)
}

/** Keeps the recent load and leader changes, so that a newly opened or reloaded page can show them. */
export class ClusterHistory {
  private readonly points: LoadPoint[] = []
  private changes: readonly LeaderChange[] = []
  private last: ClusterView | undefined

  get view(): HistoryView {
    return { points: this.points, changes: this.changes }
  }

  /**
   * Takes a new view of the cluster.
   * @param latency as in {@link LoadPoint}.
   * @returns its point.
   */
  add(view: ClusterView, latency: number | undefined): LoadPoint {
    const { last } = this
    this.last = view

    // That no member answers the console doesn't mean that the cluster has no leader.
    if (view.isAnswering) this.recordLeader(view)

    const passed = last === undefined ? Infinity : view.at - last.at
    const isContinued = last !== undefined && passed > 0 && passed < pauseMillis
    const isKnown =
      isContinued && last.isAnswering && view.isAnswering && (isUpToDate(last) || view.commitIndex <= last.commitIndex)
    const point: LoadPoint = {
      at: view.at,
      ...(isKnown ? { rate: (Math.max(0, view.commitIndex - last.commitIndex) * 1_000) / passed } : {}),
      ...(latency === undefined ? {} : { latency }),
    }

    // The graphs begin again after a pause, rather than show a long gap.
    if (!isContinued) this.points.length = 0
    this.points.push(point)
    if (this.points.length > maxPoints) this.points.shift()
    return point
  }

  private recordLeader({ at, term, leader }: ClusterView): void {
    const [change] = this.changes
    const isSame = change !== undefined && change.leader === leader && (leader === undefined || change.term === term)
    if (isSame) return

    this.changes = [{ at, term, ...(leader === undefined ? {} : { leader }) }, ...this.changes].slice(0, maxChanges)
  }
}
