import type { Context } from './context.ts'

/** The monotonic clock that logged time follows. It is the context's own, except in a test that skips idle periods. */
export function elapsedClockOf<Clock extends Pick<Context, 'monotonic' | '~elapsed'>>(context: Clock): Clock | ElapsedClock {
  return context['~elapsed'] ?? context
}

/** A monotonic clock with its timers. */
export type ElapsedClock = Pick<Context, 'monotonic' | 'timer'>
