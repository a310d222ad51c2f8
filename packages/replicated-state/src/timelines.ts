/** The most earlier timelines that are remembered. */
// Decides replicated state.
const maxTimelines = 8

/**
 * The timelines that the cluster has left when its clocks were set back, as the milliseconds by which each is ahead of the time
 * of day, in ascending order. Either side of such a step may be the right one, so a later step forward may only return there.
 */
export type Timelines = readonly number[]

/** A timeline that is further ahead than a wrong time zone may come from one wrong start, and must not swallow all downtime. */
// Decides replicated state.
const maxZoneError = 26 * 60 * 60 * 1_000

/** A step of less than this part of the way to such a timeline is no correction. */
// Decides replicated state.
const partOfCorrection = 5

/** How much of a step forward is time that has passed. None of it has if it may be a correction, even an incomplete one. */
export function passedIn(step: number, timelines: Timelines): number {
  const reached = timelines.findLast((lead) => lead <= step) ?? 0
  const next = timelines.find((lead) => lead > step) ?? Infinity
  const mayBeCorrection = next - reached <= Math.max(maxZoneError, (step - reached) * partOfCorrection)
  return mayBeCorrection ? 0 : Math.max(0, step - reached)
}

/** The timelines after the time of day has stepped by this many milliseconds. */
export function afterStep(step: number, timelines: Timelines): Timelines {
  if (step >= 0) {
    const corrected = step - passedIn(step, timelines)
    return timelines.map((lead) => lead - corrected).filter((lead) => lead > 0)
  }

  const leads = [0, ...timelines].map((lead) => lead - step)
  if (leads.length <= maxTimelines) return leads

  // Corrections of drift leave many timelines that hardly differ. Measuring from the later of two counts less, which is safe.
  const gaps = leads.slice(1).map((lead, index) => lead - leads[index]!)
  return leads.toSpliced(gaps.indexOf(Math.min(...gaps)), 1)
}
