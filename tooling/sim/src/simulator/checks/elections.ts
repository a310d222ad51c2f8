import type { RaftMessage } from '@copycat/consensus'
import type { Incarnation, Server } from '@copycat/raft-types'
import type { Term } from '@copycat/utils'
import type { CheckPorts } from './check-ports.ts'
import { hasMajority } from './majority.ts'
import type { ServerView } from './server-view.ts'

/** Milliseconds between two checks of a leader's contact with its followers. */
const contactInterval = 20

/** Milliseconds by which a leader may be late in stepping down. */
const stepDownSlack = 50

/** Checks the invariants of elections: who may lead, that votes are kept, and when a leader must step down. */
export class ElectionChecks {
  private readonly ports: CheckPorts
  private readonly leaders = new Map<Term, Incarnation>()
  /** By voter and term: the server that got the vote. */
  private readonly votes = new Map<string, Incarnation>()

  constructor(ports: CheckPorts) {
    this.ports = ports
  }

  /** Number of terms in which a leader was observed. */
  get termsLed(): number {
    return this.leaders.size
  }

  sent(view: ServerView, to: Incarnation, message: RaftMessage): void {
    const { incarnation } = view.core!
    if (message.type === 'RequestVoteRequest') this.checkVoteIsDurable(view, message.term, incarnation)
    else if (message.type === 'RequestVoteResponse' && message.granted) {
      this.recordVote(view, message.term, to)
      this.checkVoteIsDurable(view, message.term, to)
    } else if (message.type === 'AppendEntriesRequest') this.recordLeader(incarnation, message.term)
  }

  stepped(view: ServerView): void {
    const { core } = view
    if (core === undefined) return

    // A server that is installing a snapshot has no state to serve clients from, so it must not campaign.
    if (view.isInstalling && core.role !== 'follower')
      this.ports.fail('no-campaign-during-install', `member ${view.server.id} is a ${core.role} while it installs a snapshot`)

    if (core.role === 'leader') {
      this.recordLeader(core.incarnation, core.currentTerm)
      if (view.role !== 'leader' || view.term !== core.currentTerm) this.checkNewLeader(view)
      else this.checkContact(view)
    }

    this.checkTerm(view)
    view.role = core.role
    view.term = core.currentTerm
  }

  started(view: ServerView): void {
    const { core, held } = view
    view.term = core!.currentTerm
    view.role = core!.role
    if (view.hasAnotherDisk) return

    if (core!.currentTerm < held.term)
      this.ports.fail(
        'monotonic-term',
        `member ${view.server.id} starts in term ${core!.currentTerm}, but its disk held term ${held.term}`,
      )
    else if (core!.currentTerm === held.term && held.vote !== undefined && core!.votedFor !== held.vote) {
      this.ports.fail(
        'durable-vote',
        `member ${view.server.id} starts in term ${held.term} with a vote for ${core!.votedFor ?? 'nobody'}, `
          + `but its disk held a vote for ${held.vote}`,
      )
    }
  }

  /** Checks `one-vote-per-term`: a server votes for one candidate in a term. */
  private recordVote(view: ServerView, term: Term, candidate: Incarnation): void {
    const key = `${view.core!.incarnation}/${term}`
    const before = this.votes.get(key)
    if (before !== undefined && before !== candidate)
      this.ports.fail(
        'one-vote-per-term',
        `member ${view.server.id} votes for ${candidate} in term ${term}, but has already voted for ${before}`,
      )

    this.votes.set(key, candidate)
  }

  /** Checks `monotonic-term`: a server's term never falls, and is not behind its log. */
  private checkTerm(view: ServerView): void {
    const core = view.core!
    if (core.currentTerm < view.term)
      this.ports.fail('monotonic-term', `the term of member ${view.server.id} fell from ${view.term} to ${core.currentTerm}`)
    if (core.currentTerm < core.lastTerm)
      this.ports.fail(
        'monotonic-term',
        `member ${view.server.id} is in term ${core.currentTerm}, but its log has entries of term ${core.lastTerm}`,
      )
  }

  private recordLeader(leader: Incarnation, term: Term): void {
    const other = this.leaders.get(term)
    if (other === undefined) this.leaders.set(term, leader)
    else if (other !== leader) this.ports.fail('election-safety', `servers ${other} and ${leader} both lead term ${term}`)
  }

  /** Checks `durable-vote`: a server sends its term and vote only after they are on its disk. */
  private checkVoteIsDurable(view: ServerView, term: Term, vote: Incarnation): void {
    // Skip a server whose disk may have lost data: it cannot notice that until its next start.
    if (view.hasLost) return

    const held = view.readVote()
    if (held.term < term || (held.term === term && held.vote !== vote)) {
      this.ports.fail(
        'durable-vote',
        `member ${view.server.id} tells its vote for ${vote} in term ${term}, `
          + `but its disk holds a vote for ${held.vote ?? 'nobody'} in term ${held.term}`,
      )
    }
  }

  /**
   * Checks a new leader. `election-safety`: it has the votes of a majority in its term, counting only the incarnations that its
   * configuration lists. `leader-completeness`: its log holds every entry that was committed in earlier terms.
   */
  private checkNewLeader(view: ServerView): void {
    const { committed } = this.ports
    const { id } = view.server
    const { currentTerm: term, incarnation: leader, configuration } = view.core!
    const hasVotedForLeader = (incarnation: Incarnation): boolean =>
      incarnation === leader || this.votes.get(`${incarnation}/${term}`) === leader

    if (!hasMajority(configuration, ({ incarnation }) => hasVotedForLeader(incarnation))) {
      const voters = configuration.servers.filter(({ incarnation }) => hasVotedForLeader(incarnation)).map((server) => server.id)
      this.ports.fail('election-safety', `member ${id} leads term ${term} with the votes of ${voters.join(', ')} only`)
    }

    // A candidate that was paused may win an older term late. It need not have the entries committed in newer terms.
    const needed = committed.committedBefore(term)
    view.heard.clear()
    view.proven.clear()
    view.electedAt = view.server.process.clock.monotonic()
    if (view.mirror.link(needed) === committed.log.link(needed)) return

    this.ports.fail(
      'leader-completeness',
      `member ${id} leads term ${term} without the committed entry ${needed}: its log ends at ${view.mirror.lastIndex}`,
    )
  }

  /**
   * Checks `check-quorum`: a leader that hears from no majority for an election timeout steps down. A leader that was paused gets
   * one more heartbeat.
   */
  private checkContact(view: ServerView): void {
    const { electionTimeout, heartbeatInterval } = this.ports
    const { process } = view.server
    const now = process.clock.monotonic()
    if (now - view.contactCheckedAt < contactInterval) return
    // A server that is closing has no timers and no connections, but the end of a write may still reach its core.
    if (view.server.server?.state === 'closed') return

    view.contactCheckedAt = now
    const earliest = now - (electionTimeout + 2 * heartbeatInterval + stepDownSlack)
    if (process.resumedAt >= earliest) return

    const { incarnation: leader, configuration } = view.core!
    const isInContact = ({ incarnation }: Server): boolean =>
      incarnation === leader || (view.heard.get(incarnation) ?? view.electedAt) >= earliest
    if (hasMajority(configuration, isInContact)) return

    this.ports.fail(
      'check-quorum',
      `member ${view.server.id} leads term ${view.term} though no majority has answered it for ${Math.round(now - earliest)} ms`,
    )
  }
}
