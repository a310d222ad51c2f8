import { assert } from '@copycat/utils'
import type { Configuration, Incarnation } from '@copycat/raft-types'
import { hasVoteQuorum, quorumMatchIndex } from './quorum.ts'
import { finishedServers } from './change.ts'

/** A placeholder for this server itself in `Group.followers`. */
const self = Symbol('self')

/** A set of voters of which a majority must agree. A joint configuration has two such sets, and any other has one. */
interface Group<Follower> {
  /**
   * One incarnation per voter. It is `''` for an initial member that has never connected, which counts towards the size of the
   * group but never votes.
   */
  readonly incarnations: readonly Incarnation[]
  readonly followers: readonly (Follower | typeof self | undefined)[]
}

/**
 * The servers that count in election and commit quorums (§4.1). Each is one incarnation of a member. While a configuration is
 * joint, these are two groups, the present and the future voters, and a majority of each must agree (§4.3).
 *
 * Raft is safe because any two majorities share a server that remembers what it has promised. A member that has lost its disk
 * remembers nothing. That is why voters are identified by incarnation and not by member id: with a new directory, the member has
 * no vote until a change of the configuration admits it.
 */
export class Voters<Follower> {
  readonly #groups: readonly Group<Follower>[]
  /** Scratch space for {@link reached}, so that it allocates nothing. */
  readonly #values: number[] = []

  /**
   * @param own the incarnation of this server.
   * @param followerOf returns this server's replication progress for another server.
   */
  constructor(configuration: Configuration, own: Incarnation, followerOf: (incarnation: Incarnation) => Follower | undefined) {
    const { servers, isJoint = false } = configuration
    const groups = isJoint ? [servers, finishedServers(configuration)] : [servers]
    this.#groups = groups.map((group) => {
      const incarnations = group.filter(({ role }) => role === 'voter').map(({ incarnation }) => incarnation)
      assert(incarnations.length > 0, 'a cluster has voters')
      return { incarnations, followers: incarnations.map((each) => (each === own ? self : followerOf(each))) }
    })
  }

  has(incarnation: Incarnation): boolean {
    return incarnation !== '' && this.#groups.some(({ incarnations }) => incarnations.includes(incarnation))
  }

  /** Whether `incarnation` is the only voter. */
  isOnly(incarnation: Incarnation): boolean {
    return this.#groups.every(({ incarnations }) => incarnations.length === 1 && incarnations[0] === incarnation)
  }

  /** Whether every group consists of `incarnation` and at most one other voter, so that every majority includes it. */
  areAtMostTwoWith(incarnation: Incarnation): boolean {
    return this.#groups.every(({ incarnations }) => incarnations.length <= 2 && incarnations.includes(incarnation))
  }

  /** Whether these votes elect a leader. */
  areEnough(granted: ReadonlySet<Incarnation>): boolean {
    return this.#groups.every(({ incarnations }) => hasVoteQuorum(incarnations, granted))
  }

  /**
   * The highest value that a majority has reached.
   * @param own this server's own value, which counts only if this server is a voter.
   */
  reached(own: number, valueOf: (follower: Follower) => number): number {
    let least = Infinity
    for (const { followers } of this.#groups) {
      // `length = 0` would free the array's memory, and the pushes below would allocate it again.
      while (this.#values.length > 0) this.#values.pop()
      for (const voter of followers) {
        if (voter === self) this.#values.push(own)
        else if (voter === undefined) this.#values.push(-Infinity)
        else this.#values.push(valueOf(voter))
      }
      least = Math.min(least, quorumMatchIndex(this.#values))
    }

    return least
  }
}
