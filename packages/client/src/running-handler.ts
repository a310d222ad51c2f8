import { createAsyncStorage } from '@copycat/utils/internal'

/** A handler of the application for which a drain waits, such as that of a job. */
export interface RunningHandler {
  /** Calls the application's function, so that the calls it makes are known to belong to this handler. */
  readonly run: <R>(fn: () => R) => R
  /** Marks the handler as finished. Further calls do nothing. */
  readonly end: () => void
}

const scopes = /* @__PURE__ */ createAsyncStorage<{ isRunning: boolean }>()

/** @param endWork called when the handler has finished. */
export function runningHandler(endWork: () => void): RunningHandler {
  // The context outlives the handler, for example in a timer that it has set.
  const scope = { isRunning: true }
  return {
    run: (fn) => (scopes === undefined ? fn() : scopes.run(scope, fn)),
    end: () => {
      scope.isRunning = false
      endWork()
    },
  }
}

/** Whether the caller belongs to a handler that is still running. False in browsers, which can't tell. */
export function isInsideHandler(): boolean {
  return scopes?.getStore()?.isRunning === true
}
