/** What each revision has changed in this package's resources. The numbers are Copycat's, and a released rule keeps its own. */
const introducedBy = {
  // Revision 2 came with 0.12.0.
  /** A rate limiter keeps the tokens of evicted keys in shared counters. */
  sharedCounters: 2,
  /** There is a query for the oldest member of a group. */
  oldestQuery: 2,

  // Revision 3 came with 0.13.0.
  /** The windows of rate limiters also pass while the cluster is off. */
  downtimeCounts: 3,
} as const

export function hasCoordinationRule(revision: number, rule: keyof typeof introducedBy): boolean {
  return revision >= introducedBy[rule]
}
