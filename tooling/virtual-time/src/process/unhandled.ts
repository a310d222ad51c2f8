import { isOfProcessEnd } from './sim-process.ts'

const events = ['unhandledRejection', 'uncaughtException'] as const

/**
 * Calls `callback` with every unhandled rejection and exception, for example one that a listener of an `AbortSignal` throws.
 * Errors that come from the end of a simulated process are ignored. @returns a function that stops this.
 */
export function onUnhandled(callback: (error: unknown) => void): () => void {
  const listener = (error: unknown): void => {
    if (!isOfProcessEnd(error)) callback(error)
  }

  for (const event of events) process.on(event, listener)
  return () => {
    for (const event of events) process.off(event, listener)
  }
}
