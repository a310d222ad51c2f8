import { assert } from '@copycat/utils'
import type { LogIndex } from '@copycat/utils'
import type { Incarnation } from '@copycat/raft-types'

/** The size of a majority of `count` voters: more than half, so that any two majorities share a voter (§3.2). */
export function majority(count: number): number {
  return Math.floor(count / 2) + 1
}

/**
 * The highest value that a majority of voters has reached; used for stored entries, confirmed read rounds and times of contact
 * alike, so that there is one quorum function.
 * @param values one per voter, the leader included, any order; not modified. The search is quadratic, which is fine for a few
 *   voters and allocates nothing.
 * @returns that value. Before it commits a match index, the caller must check that the entry there is of the current term
 *   (§3.6.2).
 * @throws {InvariantError} when empty. Source: §3.5, Figure 3.1 "Rules for Servers", leaders, last rule.
 */
export function quorumMatchIndex(values: readonly LogIndex[]): LogIndex {
  const count = values.length
  assert(count > 0, 'a quorum has voters')

  const needed = majority(count)
  let best = -Infinity
  for (let position = 0; position < count; position++) {
    const value = values[position]!
    if (value <= best) continue

    let reached = 0
    for (let other = 0; other < count; other++) {
      if (values[other]! >= value) reached++
    }
    if (reached >= needed) best = value
  }

  return best
}

/**
 * Whether a majority of `voters` has granted its vote. A second vote of the same server, and the vote of a server that is no
 * voter, do not count.
 */
export function hasVoteQuorum(voters: readonly Incarnation[], granted: ReadonlySet<Incarnation>): boolean {
  let count = 0
  for (const voter of voters) {
    if (granted.has(voter)) count++
  }
  return count >= majority(voters.length)
}
