/** One run of a step's function. */
interface Scope {
  readonly attempt: object
  readonly outer: Scope | undefined
  refusal?: { readonly error: unknown }
}

/** What we use of `AsyncLocalStorage`. */
interface ScopeStorage {
  run<R>(scope: Scope, fn: () => R): R
  getStore(): Scope | undefined
  disable(): void
}

/**
 * Knows which of a worker's steps contain the code that is running now. A step that has caught the refusal of an inner step must
 * not be stored, or the inner one would never run. A step that merely runs beside it must be stored, or it would run twice.
 */
export class StepScopes {
  private readonly storage = createStorage()
  private readonly running = new Set<Scope>()

  /** Calls a step's function at once. Rejects if anything inside it was refused, even if the function has caught that. */
  async run<V>(attempt: object, fn: () => V | PromiseLike<V>): Promise<V> {
    const { storage, running } = this
    const scope: Scope = { attempt, outer: storage?.getStore() }
    running.add(scope)
    try {
      const value = await (storage === undefined ? fn() : storage.run(scope, fn))
      if (scope.refusal !== undefined) throw scope.refusal.error
      return value
    } finally {
      running.delete(scope)
      // Before Node.js 24, an enabled storage slows down every promise in the process.
      if (running.size === 0) storage?.disable()
    }
  }

  /** Fails the attempt's steps that contain the caller. */
  refuse(attempt: object, error: unknown): void {
    for (const scope of this.enclosing()) if (scope.attempt === attempt) scope.refusal ??= { error }
  }

  /** Whether one of the attempt's steps may contain the caller. */
  isInside(attempt: object): boolean {
    return [...this.enclosing()].some((scope) => scope.attempt === attempt)
  }

  private *enclosing(): Iterable<Scope> {
    // A browser has no async context, so any step may contain the caller.
    if (this.storage === undefined) yield* this.running
    for (let scope = this.storage?.getStore(); scope !== undefined; scope = scope.outer) yield scope
  }
}

function createStorage(): ScopeStorage | undefined {
  const hooks = globalThis.process?.getBuiltinModule?.('node:async_hooks') as
    | { AsyncLocalStorage: new () => ScopeStorage }
    | undefined
  return hooks && new hooks.AsyncLocalStorage()
}
