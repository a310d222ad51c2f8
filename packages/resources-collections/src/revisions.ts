/** What each revision has changed in the collections. The numbers are Copycat's, and a released rule keeps its own. */
const introducedBy = {
  // Revision 2 came with 0.12.0.
  /** A map dates its changes, and forgets old ones. */
  datedChanges: 2,
  /** Adding a value to a set or multimap again gives it the new time to live. */
  renewedMembers: 2,
  /** A sorted map is cleared at once if a range covers all its keys. */
  rangeClears: 2,
  /** A queue can take an item back, unless it was cleared meanwhile. */
  itemsPutBack: 2,
  /** There is a query for the keys of a multimap. */
  keysQuery: 2,

  // Revision 3 came with 0.13.0.
  /** A conditional write also deletes the other spellings of its key, and a query counts them. */
  oneSpelling: 3,
} as const

export function hasCollectionRule(revision: number, rule: keyof typeof introducedBy): boolean {
  return revision >= introducedBy[rule]
}
