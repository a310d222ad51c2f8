/** Saved at import, because a run replaces the global function by one that throws. */
const immediate = setImmediate

/**
 * Number of `setImmediate` callbacks that are queued at once. They share one pass of Node's event loop, whose I/O polling costs
 * more than most simulation steps.
 */
const turnsAtOnce = 64

/**
 * Calls `turn` repeatedly until it returns false or throws. Between two calls, all pending microtasks run and unhandled
 * rejections are reported: Node.js does both between any two callbacks of `setImmediate`.
 */
export function turnUntilFalse(turn: () => boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    let isOver = false
    const next = (): void => {
      if (isOver) return

      try {
        if (turn()) return
        resolve()
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)))
      }

      isOver = true
    }

    const ask = (): void => {
      if (isOver) return
      for (let count = 0; count < turnsAtOnce; count++) immediate(next)
      immediate(ask)
    }

    immediate(ask)
  })
}

/** Resolves in the next turn of the real event loop, after all pending microtasks have run. */
export function nextEventLoopTurn(): Promise<void> {
  return new Promise((resolve) => {
    immediate(resolve)
  })
}
