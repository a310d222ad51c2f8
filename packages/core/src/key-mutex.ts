/** A position in the queue of waiters for a key. */
export interface KeyTicket {
  /** Resolves when all earlier waiters have released the key. Undefined if there is no earlier waiter. */
  readonly begins: Promise<void> | undefined
  /** Releases the key, or leaves the queue. */
  end(): void
}

/** A FIFO mutex per key. It serializes the optimistic writes of one client that conflict on the same key. */
export class KeyMutex {
  /** For each contended key, a promise that resolves when its last waiter has released it. */
  private readonly queues = new Map<string, Promise<void>>()

  /** Whether anybody holds the key or waits for it. */
  has(key: string): boolean {
    return this.queues.has(key)
  }

  take(key: string): KeyTicket {
    const begins = this.queues.get(key)
    const { promise: ended, resolve: end } = Promise.withResolvers<void>()

    const line: Promise<void> = Promise.all([begins, ended]).then(() => {
      if (this.queues.get(key) === line) this.queues.delete(key)
    })
    this.queues.set(key, line)

    return { begins, end }
  }
}
