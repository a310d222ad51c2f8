// These are thrown from the inside of a call that won't settle in this attempt. `AttemptFlow` catches them, and no handler does.

/** A sleep or a wait goes on. */
export class StillWaiting extends Error {
  /** Milliseconds that are left of a sleep. 0 for a wait, which the queue ends. */
  readonly delay: number

  constructor(delay: number = 0) {
    super('the wait is not over')
    this.delay = delay
  }
}

/** A step with attempts of its own has failed with the `cause`, and a later attempt goes on with it. */
export class WillRetry extends Error {
  constructor(cause: unknown) {
    super('the step will be retried', { cause })
  }
}
