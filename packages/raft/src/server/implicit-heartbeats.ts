import type { RaftCore } from '@copycat/consensus'
import type { Term } from '@copycat/utils'
import type { Peers } from '../peers/peers.ts'

/** A message of this size may take long even on a good link. */
const minLongMessageBytes = 65_536

/** For so many milliseconds after a leader was too slow, its successors may be slow too. */
const backoffMillis = 60_000

interface Timeouts {
  readonly electionTimeout: number
  readonly heartbeatInterval: number
}

/**
 * Decides whether part of a message from the leader stands in for a heartbeat (design/consensus.md).
 *
 * A leader that can't deliver even a short message in time is better replaced. But if its successor is just as slow, all links
 * are probably thin, and further elections would only keep the cluster from working.
 */
export class ImplicitHeartbeats {
  readonly #core: Pick<RaftCore, 'currentTerm' | 'leaderHeardAt'>
  readonly #peers: Pick<Peers, 'voters' | 'missingVoters'>
  readonly #timeouts: Timeouts
  /** The monotonic time at which a part last counted. */
  #countedAt = -Infinity
  /** When a short message last held up a leader's heartbeats without standing in for them. */
  #delay: { readonly term: Term; readonly at: number } | undefined

  constructor(
    core: Pick<RaftCore, 'currentTerm' | 'leaderHeardAt'>,
    peers: Pick<Peers, 'voters' | 'missingVoters'>,
    timeouts: Timeouts,
  ) {
    this.#core = core
    this.#peers = peers
    this.#timeouts = timeouts
  }

  /** @returns whether the part counts as a heartbeat. */
  recordPart(now: number, messageBytes: number): boolean {
    const { currentTerm, leaderHeardAt } = this.#core
    const { electionTimeout, heartbeatInterval } = this.#timeouts

    if (messageBytes < minLongMessageBytes && this.#hasMajorityWithoutLeader && !this.#isBackingOff(now)) {
      if (now - leaderHeardAt > electionTimeout / 2) this.#delay = { term: currentTerm, at: now }
      return false
    }

    if (now - this.#countedAt < heartbeatInterval) return false

    this.#countedAt = now
    return true
  }

  /** If not, another leader would need the same slow link. */
  get #hasMajorityWithoutLeader(): boolean {
    const { voters, missingVoters } = this.#peers
    const followerCount = voters.length - missingVoters.length - 1
    return followerCount > voters.length / 2
  }

  #isBackingOff(now: number): boolean {
    const delay = this.#delay
    return delay !== undefined && delay.term < this.#core.currentTerm && now - delay.at < backoffMillis
  }
}
