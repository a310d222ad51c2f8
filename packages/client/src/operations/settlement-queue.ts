/**
 * Microtasks by which a write's promise leads the next promise. Methods wrap the promise of their command in different numbers
 * of `then` and `await`, so without this lead, a write with few wrappers would overtake an earlier one with many.
 */
const leadMicrotasks = 10

const resolved = Promise.resolve()

/** Resolves once the result of a write has had time to pass through the wrappers of its method. */
export async function afterWrappers(): Promise<void> {
  for (let left = leadMicrotasks; left > 0; left--) await resolved
}

interface Settlement {
  readonly settle: (value: never) => void
  readonly value: unknown
  readonly isWrite: boolean
}

/** Settles the promises of one client so that no later one overtakes that of a write. It only ever waits for microtasks. */
export class SettlementQueue {
  /** Undefined while no write is on its way to its caller. */
  private waiting: Settlement[] | undefined
  /** The position in {@link waiting} of the next promise to settle. */
  private next = 0
  /** Microtasks that must still pass before the next promise is settled. */
  private microtasksLeft = 0

  /** Calls `settle` with `value`, now or after the writes that were added earlier. */
  add(settle: (value: never) => void, value: unknown, isWrite: boolean): void {
    if (this.waiting !== undefined) {
      this.waiting.push({ settle, value, isWrite })
    } else if (isWrite) {
      this.waiting = [{ settle, value, isWrite }]
      this.next = 0
      this.step()
    } else {
      settle(value as never)
    }
  }

  /** Runs once in each microtask. It waits as long as `await afterWrappers()` would, but at half the cost. */
  private readonly step = (): void => {
    if (this.microtasksLeft > 0) {
      this.microtasksLeft -= 1
    } else {
      const hasSettledWrite = this.settleThroughWrite()
      if (!hasSettledWrite) return
    }

    void resolved.then(this.step)
  }

  /**
   * Settles promises up to and including that of the next write.
   * @returns false if there was none.
   */
  private settleThroughWrite(): boolean {
    const waiting = this.waiting!
    while (this.next < waiting.length) {
      const { settle, value, isWrite } = waiting[this.next]!
      this.next += 1
      settle(value as never)
      if (!isWrite) continue

      this.microtasksLeft = leadMicrotasks
      return true
    }

    this.waiting = undefined
    return false
  }
}
