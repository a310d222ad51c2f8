/** What work throws once a drain has fired its lock's signal: from `withLock` or `release()`, the signal, or `await using`. */
const interruption = /^(?:LockLostError|ClosedError|AbortError|AbortedError|SuppressedError)\b/

/**
 * Whether a job's latest error says that it was told to stop. BullMQ doesn't pass the error to a backend, so its stack must do.
 * @param stacktrace the stacks of the job's failed attempts, as a JSON array.
 */
export function isInterruption(stacktrace: string = '[]'): boolean {
  const stacks = JSON.parse(stacktrace) as readonly string[]
  return interruption.test(stacks.at(-1) ?? '')
}
