/** Counts the reads in progress on a file, so that it is not closed or reused during one. */
export class Readers {
  private count = 0
  private waiting: (() => void)[] = []

  begin(): void {
    this.count += 1
  }

  end(): void {
    this.count -= 1
    if (this.count === 0) {
      for (const resolve of this.waiting.splice(0)) resolve()
    }
  }

  /** Calls `work` at once, and counts it as a reader until it has ended. */
  async track<T>(work: () => Promise<T>): Promise<T> {
    this.begin()
    try {
      return await work()
    } finally {
      this.end()
    }
  }

  /** Resolves when all reads have ended. The caller must make sure that no new one starts. */
  waitUntilGone(): Promise<void> {
    if (this.count === 0) return Promise.resolve()
    return new Promise((resolve) => {
      this.waiting.push(resolve)
    })
  }
}
