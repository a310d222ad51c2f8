/**
 * Microtasks by which a write's promise leads the next promise. Methods wrap the promise of their command in different numbers
 * of `then` and `await`, so without this lead, a write with few wrappers would overtake an earlier one with many.
 */
const lead = 10

/** Resolves once the result of a write has had time to pass through the wrappers of its method. */
export async function afterWrappers(): Promise<void> {
  for (let left = lead; left > 0; left--) await resolved
}

const resolved = Promise.resolve()

interface Settlement {
  readonly settle: (value: never) => void
  readonly value: unknown
  readonly isWrite: boolean
}

/** Settles the promises of one client so that no later one overtakes that of a write. It only ever waits for microtasks. */
export class SettlementQueue {
  /** Undefined while no write is on its way to its caller. */
  private waiting: Settlement[] | undefined

  /** Calls `settle` with `value`, now or after the writes that were added earlier. */
  add(settle: (value: never) => void, value: unknown, isWrite: boolean): void {
    if (this.waiting !== undefined) this.waiting.push({ settle, value, isWrite })
    else if (isWrite) void this.run((this.waiting = [{ settle, value, isWrite }]))
    else settle(value as never)
  }

  private async run(waiting: readonly Settlement[]): Promise<void> {
    for (const { settle, value, isWrite } of waiting) {
      settle(value as never)
      if (isWrite) await afterWrappers()
    }
    this.waiting = undefined
  }
}
