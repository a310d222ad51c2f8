/**
 * What each revision of Copycat has changed. Copycat and its built-in types share these numbers, and a type skips those that
 * don't change it. A released rule keeps its number, because old logs are replayed by it. Each package of resources has its
 * own list, and this one has what they share.
 */
const introducedBy = {
  // Revision 2 came with 0.12.0.
  /** Temporal's types, `Float16Array` and `SuppressedError` are values. */
  temporalValues: 2,
  /** A client that binds its session says which log index it has seen. */
  seenIndex: 2,
  /** The unacknowledged events of all sessions share a pool. */
  eventPool: 2,
  /** A new leader logs how long the cluster was off. */
  loggedDowntime: 2,
  /** A resource that a member can't read is suspended, and the member goes on. */
  suspendedResources: 2,
  /** Values that differ only in their order, or in the sign of zero, are equal. */
  equalSpellings: 2,
  /** Every member checks defined resources for renamed fields. */
  checkedRenames: 2,

  // Revision 3 came with 0.13.0.
  /** The cluster remembers how far its time of day was set back, so that a correction doesn't count as downtime. */
  earlierTimelines: 3,
  /** The timers of definitions also pass while the cluster is off. */
  downtimeCounts: 3,
  /** When values are compared, the order of a `Map` or `Set` matters. In keys it doesn't. */
  orderedValues: 3,
  /** The handlers of a definition can write to the resources that it uses. */
  externalWrites: 3,
  /** A defined resource stores the last id that its handlers have made. */
  handlerIds: 3,
  /** A query of a definition can leave out the commands that earlier queries of its transaction have carried. */
  chainedQueries: 3,

  // Revision 4 came with 0.14.0.
  /** A definition's timer that has fired remembers when it was due, and tells the resources to which it writes. */
  datedTimers: 4,
} as const

/**
 * The name of something that a revision of Copycat has changed.
 * @experimental
 */
export type RevisionRule = keyof typeof introducedBy

/**
 * The revision of a type that was never changed.
 * @experimental
 */
export const firstRevision = 1

/**
 * Whether a rule holds at this revision of Copycat or of a built-in type. An application's own classes have their own numbers.
 * @experimental
 */
export function hasRule(revision: number, rule: RevisionRule): boolean {
  return revision >= introducedBy[rule]
}
