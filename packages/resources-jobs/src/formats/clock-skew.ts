// The cluster's time of day may differ from an accurate clock by up to a second, because it is corrected only beyond that.

/** Milliseconds by which a client's clock may differ from the cluster's, and still count for the start of a job. */
// Decides replicated state.
export const maxSkew = 1_000

// Decides replicated state.
const day = 86_400_000

/**
 * The `runAt` that goes with a `delay`: the time at which the delay ends by the caller's clock, without its date. Revision 1
 * takes that for a date in 1970, so there a clock that is far ahead can't postpone the job.
 */
export function endOfDelay(wall: number, delay: number): number {
  return Math.ceil(wall + delay) % day
}

/** The later of `due` and the caller's {@link endOfDelay}, if the two clocks roughly agree. */
export function byBothClocks(due: number, end: number): number {
  const skew = (end + day - (due % day)) % day
  return end > 0 && end < day && skew <= maxSkew ? due + skew : due
}
