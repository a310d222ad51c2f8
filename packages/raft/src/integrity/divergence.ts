import type { StatePart } from '@copycat/state-machine'
import type { LogIndex } from '@copycat/utils'
import { notCaughtUp, type StateHash } from '../wire/state-hash.ts'

/** The most state parts (such as resources), and the most operations per part, that a `DivergenceError` lists. */
const maxNamed = 3

/** Whether two members have the same state, as far as their hashes show. */
export function areEqual(a: StateHash, b: StateHash): boolean {
  return a.hash === b.hash && [...a.parts].every(([id, hash]) => (b.parts.get(id) ?? hash) === hash)
}

/**
 * Whether a majority of the voters has reported this state hash.
 * @param voters the hash of each voter, or undefined if it has not arrived.
 */
export function hasMajority(state: StateHash, voters: readonly (StateHash | undefined)[]): boolean {
  return 2 * voters.filter((voter) => voter !== undefined && areEqual(voter, state)).length > voters.length
}

/**
 * Returns why a server must stop because of its hash, or undefined if it may go on.
 * @param voters the hashes of all voters at the same index; undefined where none has arrived.
 * @param isOverdue whether the timeout for the missing hashes has passed.
 */
export function differenceOf(own: StateHash, voters: readonly (StateHash | undefined)[], isOverdue: boolean): string | undefined {
  const heard = voters.filter((voter) => voter !== undefined)
  const others = heard.filter((voter) => !areEqual(voter, own))
  if (others.length === 0 || hasMajority(own, voters)) return undefined
  if (others.some((other) => hasMajority(other, voters))) return 'a majority of the members has another one'
  // The hash of a replayed entry does not tell who was restarted last, and the others do not send theirs again. So only a
  // majority decides here. Each replay is followed by an initial hash check, for which all members send a new hash.
  if ([own, ...heard].some(({ returnedAt }) => returnedAt === notCaughtUp)) return undefined
  const areAllHeard = heard.length === voters.length
  if (!areAllHeard && !isOverdue) return undefined
  // Without a majority, suspect the member that was restarted last: it may have been deployed with different code.
  const latest = Math.max(...[own, ...heard].map(({ returnedAt }) => returnedAt))
  const suspects = [own, ...heard].filter(({ returnedAt }) => returnedAt > 0 && returnedAt === latest)
  const isSuspect = (state: StateHash): boolean => suspects.some((suspect) => areEqual(suspect, state))
  if (isSuspect(own)) return 'no majority agrees, and this is the state of the member that was started last'
  return areAllHeard && !others.every(isSuspect)
    ? 'no two halves of the members agree, so nobody knows which one is right'
    : undefined
}

/**
 * Builds the details of a `DivergenceError`: the state parts (such as resources) whose hashes differ from those of other members,
 * and the commands that ran on them after `equalAt`, the last index at which the states matched.
 */
export function describeDifference(parts: readonly StatePart[], others: readonly StateHash[], equalAt: LogIndex): string[] {
  const different = parts.filter(({ id, hash }) => others.some((other) => (other.parts.get(id) ?? hash >>> 0) !== hash >>> 0))
  // If all part hashes match, the difference is in results or events. Then list the parts that have run commands.
  const named = different.length > 0 ? different : parts.filter(({ operations }) => operations.some(([, at]) => at > equalAt))
  return named.slice(0, maxNamed).map(({ name, operations }) => {
    const commands = operations
      .filter(([, index]) => index > equalAt)
      .sort(([, a], [, b]) => b - a)
      .slice(0, maxNamed)
      .map(([operation, index]) => `operation '${operation}' at entry ${index}`)
    const after = commands.length === 0 ? '' : `, after ${commands.join(' and ')}`
    return `${different.length > 0 ? 'The difference is in' : 'The difference may be in results or events of'} ${name}${after}.`
  })
}
