import type { StatePart } from '@copycat/state-machine/runtime'
import { CopycatError, type InstanceTest, type LogIndex, shareClass } from '@copycat/utils'

/** The most state parts (such as resources), and the most operations of each, that a message lists. */
const maxNamed = 3

/**
 * This server's state differs from the one that the leader had at the same entry, and from which it answered clients. The server
 * stops, even if it is alone or in the majority. Its code is `COPYCAT_DIVERGED`.
 */
export class DivergenceError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DivergenceError')

  /** The entry after which the states differed. */
  readonly index: LogIndex

  /** @param mismatch the result of {@link describeMismatch}. */
  constructor(index: LogIndex, mismatch: string) {
    const sentences = [
      mismatch,
      'If a state machine was edited without a new revision, run the release that the leader was running at that time, and',
      'nothing is lost: roll back, or complete the deploy if an updated member was leading.',
      'If no code was changed, restart this member. If all members stop again, the leader itself was wrong (faulty memory, or a',
      'handler that is not deterministic). To accept the state that the log now produces, restart all members with',
      'COPYCAT_IGNORE_HASHES_BEFORE=$(date -u +%FT%TZ) (or the ignoreHashesBefore option).',
      'Keep every data directory, and see "A member has diverged" in the manual.',
    ]
    super('COPYCAT_DIVERGED', sentences.join(' '), { outcome: 'unknown' })
    this.index = index
  }
}

/**
 * Says where a hash differed, and which operations ran since the last match.
 * @param loggedAt the date of the hash, in milliseconds since 1970.
 * @param parts the most recently changed parts of the state, newest first.
 */
export function describeMismatch(index: LogIndex, loggedAt: number, matchedAt: LogIndex, parts: Iterable<StatePart>): string {
  const suspects: string[] = []
  for (const { name, operations } of parts) {
    const recent = operations
      .filter(([, entryIndex]) => entryIndex > matchedAt)
      .sort(([, a], [, b]) => b - a)
      .slice(0, maxNamed)
      .map(([operation, entryIndex]) => `'${operation}' at entry ${entryIndex}`)
    if (recent.length > 0) suspects.push(`${name} ran ${recent.join(' and ')}`)
    if (suspects.length === maxNamed) break
  }

  const date = new Date(loggedAt).toISOString()
  const since = suspects.length === 0 ? '' : ` Since the hashes last matched, ${suspects.join('; ')}.`
  return `the state after entry ${index} differs from the hash that the leader logged at ${date}.${since}`
}
