import type { SessionId } from '@copycat/utils'
import type { Invariant } from '../invariants.ts'

/** How many commands one session has submitted, and how many of them its client saw acknowledged or denied. */
interface SessionCount {
  submitted: number
  acknowledged: number
  denied: number
}

/** Counts the outcomes that the clients of a run were told. */
export class SessionTally {
  submitted = 0
  acknowledged = 0
  failed = 0
  unknown = 0
  private readonly sessions = new Map<SessionId, SessionCount>()

  /** Counts a command before it is submitted. */
  command(session: SessionId): SessionCount {
    let count = this.sessions.get(session)
    if (count === undefined) this.sessions.set(session, (count = { submitted: 0, acknowledged: 0, denied: 0 }))
    count.submitted += 1
    return count
  }

  /**
   * Checks `exactly-once` and `truthful-errors` by comparing counts: every acknowledged command took effect once, no denied
   * command did, and no more took effect than were submitted.
   * @param effects number of commands that took effect, for each session.
   * @returns the violation, or undefined.
   */
  compare(effects: ReadonlyMap<SessionId, number>): { readonly invariant: Invariant; readonly text: string } | undefined {
    for (const [session, { submitted, acknowledged, denied }] of this.sessions) {
      const count = effects.get(session) ?? 0
      if (count < acknowledged)
        return {
          invariant: 'exactly-once',
          text: `session ${session} was told that ${acknowledged} commands took effect, but only ${count} did`,
        }

      if (count > submitted - denied) {
        const text =
          `${count} commands of session ${session} took effect: ${submitted} were submitted, `
          + `and ${denied} of these were reported as not applied`
        return { invariant: count > submitted ? 'exactly-once' : 'truthful-errors', text }
      }
    }
    return undefined
  }
}
