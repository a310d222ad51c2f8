/**
 * Promise jobs that a handler may need to pass on an outcome, as through nested async functions to a `Promise.race`. JavaScript
 * can't tell when they have all run, and a timer would stall every replay in a test whose clock stands still.
 */
const reactionTicks = 64

/** Resolves when the handler has reacted to what has settled so far, unless it does I/O. */
async function afterReactions(): Promise<void> {
  for (let tick = 0; tick < reactionTicks; tick++) await Promise.resolve()
}

/** The handler's wait for the outcome of a step. */
interface Turn {
  readonly position: number
  /** How many turns the handler has asked for before this one. */
  readonly call: number
  readonly resolve: () => void
}

/** Hands stored outcomes to a handler one at a time, in the order in which it first got them, so that a race keeps its winner. */
export class ReplayOrder {
  /** Whether some of the steps that are replayed side by side have had their turn, and others have not. */
  isHalfway = false
  /** The latest first. */
  private readonly asked: Turn[] = []
  private calls = 0
  /** Whether the steps that are replayed side by side right now include one whose position is unknown. */
  private followsCalls = false

  get isBusy(): boolean {
    return this.asked.length > 0
  }

  /**
   * @param position of the step among the stored ones. `Infinity` comes after all that the handler asks for meanwhile. If it is
   *   undefined, this step and those beside it settle in the order of their calls.
   */
  turnOf(position: number | undefined): Promise<void> {
    if (position === undefined && !this.followsCalls) {
      this.followsCalls = true
      this.asked.sort((one, other) => this.rankOf(other) - this.rankOf(one))
    }

    const { promise, resolve } = Promise.withResolvers<void>()
    const turn = { position: position ?? 0, call: this.calls++, resolve }
    const index = this.asked.findIndex((other) => this.rankOf(other) <= this.rankOf(turn))
    this.asked.splice(index === -1 ? this.asked.length : index, 0, turn)

    if (this.asked.length === 1) void this.handOut()
    return promise
  }

  /** Resolves when the handler has got all that it asks for, and has reacted to it. */
  async whenIdle(): Promise<void> {
    do await afterReactions()
    while (this.isBusy)
  }

  private rankOf({ position, call }: Turn): number {
    return this.followsCalls && position !== Infinity ? call : position
  }

  private async handOut(): Promise<void> {
    while (this.isBusy) {
      await afterReactions()

      // New steps settle together, so that a fallback makes all their errors final.
      const count = this.asked.at(-1)!.position === Infinity ? this.asked.length : 1
      for (const { resolve } of this.asked.splice(-count).reverse()) resolve()
      this.isHalfway = this.isBusy
    }
    this.followsCalls = false
  }
}
