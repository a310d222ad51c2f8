import { type Listener, listenerOf } from '@copycat/utils'
import { createAsyncStorage } from '@copycat/utils/internal'

// A job's handler that is left at a wait runs no `finally`, so it would keep its locks for ever. Through these functions, locks
// tell such code that it holds them. They follow the async context, so in a browser they know of none.

/** A lock or permit that the application holds. */
export interface HeldLock {
  /** The path of its resource. */
  readonly path: string
  /** Releases it in place of a holder that will never go on. Further calls do nothing. */
  giveUp(): void
}

interface Holder {
  /** The handles that the tracked code has taken, and that any part of it may be using. */
  readonly handles: Set<HeldLock>
  /** The locks whose callbacks contain the caller. */
  readonly enclosing: readonly HeldLock[]
}

const holders = /* @__PURE__ */ createAsyncStorage<Holder>()

/** The async context outlives a callback, for example in a timer that the callback has set. */
const ended = /* @__PURE__ */ new WeakSet<HeldLock>()

/** Calls `fn` as code that holds nothing yet, and whose locks {@link heldLocks} returns. */
export function trackLocks<R>(fn: () => R): R {
  return holders === undefined ? fn() : holders.run({ handles: new Set(), enclosing: [] }, fn)
}

/** The locks that the caller holds, if it runs in {@link trackLocks}. */
export function heldLocks(): HeldLock[] {
  const holder = holders?.getStore()
  return holder === undefined ? [] : [...holder.handles, ...holder.enclosing.filter((lock) => !ended.has(lock))]
}

/**
 * Records that the caller has taken a handle.
 * @returns what to close when the lock is released or lost.
 */
export function noteLock(lock: HeldLock): Listener {
  const handles = holders?.getStore()?.handles.add(lock)
  return listenerOf(() => void handles?.delete(lock))
}

/** Calls `fn` under a lock that only `fn` uses, so that code which runs beside it doesn't count as its holder. */
export async function underLock<R>(lock: HeldLock, fn: () => R | PromiseLike<R>): Promise<R> {
  const holder = holders?.getStore()
  try {
    if (holder === undefined) return await fn()

    // What `fn` returns is awaited under the lock too.
    return await holders!.run({ ...holder, enclosing: [...holder.enclosing, lock] }, async () => fn())
  } finally {
    ended.add(lock)
  }
}
