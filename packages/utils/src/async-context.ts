// The async context is what `AsyncLocalStorage` keeps for a request, such as its tenant or trace. Node.js hands it to every
// timer, socket and promise that the request makes. We share those among all requests, so two rules hold:
//
// - A callback that we keep goes through `bindAsyncContext`. `Listeners` does that.
// - Work that is shared, or that outlives its call, starts in `withoutAsyncContext`. `SystemContext` and `Lifecycle` do that.

/** What we use of `AsyncResource` of Node.js. */
interface Scope {
  runInAsyncScope<R>(run: () => R): R
  /** Optional, because runtimes other than Node.js may lack these two methods. */
  asyncId?(): number
  triggerAsyncId?(): number
}

type ScopeClass = new (type: string) => Scope

/** What we use of `AsyncLocalStorage` of Node.js. */
export interface AsyncStorage<T> {
  run<R>(store: T, fn: () => R): R
  getStore(): T | undefined
}

interface AsyncHooks {
  readonly AsyncResource: ScopeClass
  readonly AsyncLocalStorage: new <T>() => AsyncStorage<T>
}

/** Undefined in browsers, which have no async context. It is looked up at run time, so that a bundle needs nothing of Node.js. */
const hooks = /* @__PURE__ */ findAsyncHooks()

const emptyScope = /* @__PURE__ */ makeEmptyScope()

/**
 * Calls `run` at once in an empty async context: there, every `AsyncLocalStorage` has no store. The timers, sockets and promises
 * that it makes do not keep the context of the caller alive.
 */
export function withoutAsyncContext<R>(run: () => R): R {
  return emptyScope === undefined ? run() : runIn(emptyScope, run)
}

/**
 * Like {@link withoutAsyncContext} at half the cost, for a function such as `setImmediate`, which runs no other code and so
 * cannot write to the shared scope.
 */
export function scheduleWithoutAsyncContext<R>(schedule: () => R): R {
  return emptyScope === undefined ? schedule() : emptyScope.runInAsyncScope(schedule)
}

/** Returns a function that calls `callback` in the async context of this moment. It keeps that context alive. */
export function bindAsyncContext<A extends unknown[], R>(callback: (...values: A) => R): (...values: A) => R {
  if (hooks === undefined) return callback

  const scope = new hooks.AsyncResource('Copycat')
  return (...values) => runIn(scope, () => callback(...values))
}

/** Creates an `AsyncLocalStorage`. Undefined in browsers. */
export function createAsyncStorage<T>(): AsyncStorage<T> | undefined {
  return hooks && new hooks.AsyncLocalStorage<T>()
}

/** An `AbortController` whose signal fires in an empty async context, whichever request aborts it. */
export class ContextFreeAbortController extends AbortController {
  override abort(reason?: unknown): void {
    withoutAsyncContext(() => super.abort(reason))
  }
}

/**
 * Runs `run` in a fresh child scope of `scope`. With `--no-async-context-frame`, an `AsyncLocalStorage` writes to the
 * current scope, so a shared scope would leak one call's store into the next call.
 */
function runIn<R>(scope: Scope, run: () => R): R {
  return scope.runInAsyncScope(() => new hooks!.AsyncResource('Copycat').runInAsyncScope(run))
}

function findAsyncHooks(): AsyncHooks | undefined {
  return globalThis.process?.getBuiltinModule?.('node:async_hooks') as AsyncHooks | undefined
}

/**
 * Creates a scope without any `AsyncLocalStorage` store. A new scope inherits the stores of the request that imports this module,
 * and Node.js has no API to drop them. They are kept under private symbols whose names differ between versions, so all symbol
 * properties are cleared, except those that hold the scope's `asyncId` and `triggerAsyncId`.
 */
function makeEmptyScope(): Scope | undefined {
  if (hooks === undefined) return undefined

  const scope = new hooks.AsyncResource('Copycat')
  const ids: unknown[] = [scope.asyncId?.(), scope.triggerAsyncId?.()]
  for (const key of Object.getOwnPropertySymbols(scope)) {
    // With `--no-async-context-frame`, each store is in a `kResourceStore`, and a store may be a number that equals an id.
    const isId = ids.includes(Reflect.get(scope, key)) && key.description !== 'kResourceStore'
    if (!isId) Reflect.set(scope, key, undefined)
  }
  return scope
}
