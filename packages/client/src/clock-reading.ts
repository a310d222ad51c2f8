import type { Context } from '@copycat/utils'

/**
 * A moment on both clocks. If the machine was suspended between two instants, the wall clock has advanced more than the monotonic
 * one.
 */
export interface ClockReading {
  /** Milliseconds of `Context.monotonic`. */
  readonly monotonic: number
  /** Milliseconds of `Context.wall`. */
  readonly wall: number
}

export function readClocks(context: Pick<Context, 'monotonic' | 'wall'>): ClockReading {
  return { monotonic: context.monotonic(), wall: context.wall() }
}
