/**
 * Calls `report` if `result` is a promise that rejects. An `async` function fits wherever a callback is expected, and its
 * rejection would otherwise end the process.
 * @param result what a user's callback has returned.
 */
export function onRejection(result: unknown, report: (error: unknown) => void): void {
  if (isThenable(result)) Promise.resolve(result).catch(report)
}

/** Unlike `instanceof`, this finds the promises of another realm, such as those of Node.js itself under Jest. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function'
}

/** The message of whatever a callback has thrown. It never throws itself, because nobody would catch that after a rejection. */
export function textOf(error: unknown): string {
  try {
    return String((error as Error | undefined)?.message ?? error)
  } catch {
    return 'a value without a message'
  }
}
