/** Counts the reads in progress on a file, so that it is not closed or reused during one. */
export class Readers {
  private count = 0
  private gone: PromiseWithResolvers<void> | undefined

  begin(): void {
    this.count += 1
  }

  end(): void {
    this.count -= 1
    if (this.count === 0) {
      this.gone?.resolve()
      this.gone = undefined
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

    this.gone ??= Promise.withResolvers()
    return this.gone.promise
  }
}
