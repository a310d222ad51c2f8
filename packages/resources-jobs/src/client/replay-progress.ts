/** Knows whether a handler is still short of where its job stood when the attempt began. */
export class ReplayProgress {
  /** How often the handler has asked. */
  asks = 0
  /** The positions of the steps that the handler has yet to call. */
  private readonly uncalled: Set<number>
  /** The highest of them, or -1. */
  private furthest: number
  /** The position of the step that was called last. */
  private current = -1

  /** @param positions ascending. */
  constructor(positions: readonly number[]) {
    this.uncalled = new Set(positions)
    this.furthest = positions.at(-1) ?? -1
  }

  /** Steps that are left behind don't count, because an edit may have removed them, or the handler skips them in a replay. */
  get isReplaying(): boolean {
    return this.furthest > this.current
  }

  onReached(position: number): void {
    this.current = position
    this.uncalled.delete(position)
    while (this.furthest >= 0 && !this.uncalled.has(this.furthest)) this.furthest -= 1
  }

  /** Called at a step that has failed before. Stored steps that the handler has yet to call belong to other branches. */
  end(): void {
    this.furthest = -1
  }

  /**
   * A new step ends the replay, whose last steps the handler may never call. One that has asked may only have skipped its work.
   * @param asks as they were when the step began.
   */
  onNewStepEnded(asks: number): void {
    if (asks === this.asks) this.current = Infinity
  }
}
