/** A violated invariant of the cluster, or of one of its parts. */
export class Violation extends Error {
  /** The id of the invariant: `I` (safety) or `V` (liveness) and a number; or `assertion`, `uncaught` or `determinism`. */
  readonly invariant: string
  /** Virtual milliseconds since the start of the run. */
  readonly at: number

  constructor(invariant: string, text: string, at: number) {
    super(`${invariant} at ${at.toFixed(3)} ms: ${text}`)
    this.name = 'Violation'
    this.invariant = invariant
    this.at = at
  }
}
