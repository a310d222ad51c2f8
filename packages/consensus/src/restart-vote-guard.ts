import type { Incarnation, LogPosition } from '@copycat/raft-types'
import type { Term } from '@copycat/utils'
import { isLater } from './log/raft-log.ts'
import type { AckReport } from './messages.ts'

/**
 * Decides when, and in which terms, a restarted server may vote.
 *
 * The server does not remember when it last answered a leader, whose lease may rest on that answer. So it abstains for one
 * election timeout.
 *
 * Its directory may also be an old copy that lacks a vote, and a second vote in that term could elect a second leader. But a
 * candidate stores its term before it asks for votes. So any vote that this server gave to another one was in a term no later
 * than that one's current term. The server waits for an ack report from every other voter, and gives new votes only in terms
 * above all that they report. It stops waiting for a voter that stays silent, or one failed server would block every election.
 */
export class RestartVoteGuard {
  /** This server may have voted in this term and in earlier ones, and may have lost those votes. */
  uncertainTerm: Term
  /** Monotonic time from which this server may vote and campaign. */
  until: number
  /** The most up-to-date last log entry that another voter, or a server that may have become one, is known to have. */
  bestEnd: LogPosition = { index: 0, term: 0 }
  /** The voters that are not known to have lost writes. */
  readonly intactVoters: Set<Incarnation>
  /** The monotonic time until which a leader's lease may still rely on a response that this server sent before its restart. */
  readonly #leaseUntil: number
  /** The voters that have not sent an ack report yet, each with the time at which this server stops waiting for it. */
  readonly #pendingReports: Map<Incarnation, number>

  /**
   * @param term the term that this server has found on its disk.
   * @param voters all other voters.
   * @param until when this server stops waiting for voters that it cannot reach.
   */
  constructor(term: Term, voters: readonly Incarnation[], until: number) {
    this.uncertainTerm = term
    this.#leaseUntil = until
    this.until = until
    this.intactVoters = new Set(voters)
    this.#pendingReports = new Map(voters.map((voter) => [voter, until]))
  }

  /** Whether every other voter has sent an ack report. */
  get hasAllReports(): boolean {
    return this.#pendingReports.size === 0
  }

  /** Called when a stream to the server opens. If its ack report is still missing, the wait for it is extended to `until`. */
  handleConnected(server: Incarnation, until: number): void {
    if (!this.#pendingReports.has(server)) return

    this.#pendingReports.set(server, until)
    this.#settle()
  }

  handleReport(server: Incarnation, { term, lastLogIndex, lastLogTerm, hasLostWrites }: AckReport): void {
    if (hasLostWrites) this.intactVoters.delete(server)

    // Only a voter's first ack report counts. Later ones may report terms that began after this server's restart.
    if (!this.#pendingReports.delete(server)) return

    // If this server ever voted for the sender, it did so in the sender's current term or an earlier one.
    this.uncertainTerm = Math.max(this.uncertainTerm, term)
    this.noteLogEnd({ index: lastLogIndex, term: lastLogTerm })

    this.#settle()
  }

  noteLogEnd(end: LogPosition): void {
    if (isLater(end, this.bestEnd)) this.bestEnd = end
  }

  #settle(): void {
    this.until = Math.max(this.#leaseUntil, ...this.#pendingReports.values())
  }
}
