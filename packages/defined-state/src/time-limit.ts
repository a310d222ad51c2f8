/** Limits the time that an application's code may take for one call or timer of a defined resource. */
export interface TimeLimit {
  /**
   * Runs code of the application, unless it has blocked this member before.
   * @param name names the code in messages, such as "the command book".
   * @throws {HandlerTimeoutError} if it was not run or took too long, whatever it has returned or thrown.
   */
  run<T>(name: string, code: () => T, isMigration?: boolean): T
  /**
   * Interrupts the code that is running.
   * @throws if its time is up.
   */
  check(): void
  /** Takes the trace context in the request, which must not make a repeated input look like another. */
  ignoreTrace?(traceContext: string): void
  /** Whether work that can be continued later should stop now, long before its time is up. */
  isSliceOver(): boolean
  /**
   * Says that the handler has returned. If that was in time, storing its changes can no longer fail it.
   * @throws as `check`.
   */
  returned(): void
}

/** For resources that run without a cluster. */
export const noTimeLimit: TimeLimit = { run: (_name, code) => code(), check() {}, isSliceOver: () => false, returned() {} }
