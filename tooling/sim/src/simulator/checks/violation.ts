import { type Invariant, invariants } from '../invariants.ts'

/** A violated invariant of the cluster, or of one of its parts. */
export class Violation extends Error {
  readonly invariant: Invariant
  /** Virtual milliseconds since the start of the run. */
  readonly at: number

  constructor(invariant: Invariant, text: string, at: number) {
    super(`${invariant} was violated at ${at.toFixed(3)} ms. The rule: ${invariants[invariant]} What happened: ${text}`)
    this.name = 'Violation'
    this.invariant = invariant
    this.at = at
  }
}
