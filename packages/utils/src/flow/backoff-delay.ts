/**
 * Exponential backoff: the delay after `failures` failures in a row, which is `first` for 0 and never more than `longest`. It is
 * a pure function, so state machines may use it too. Callers that need jitter add it with their own random numbers.
 * @experimental
 */
export function backoffDelay(failures: number, first: number, longest: number, factor: number = 2): number {
  return Math.min(first * factor ** failures, longest)
}
