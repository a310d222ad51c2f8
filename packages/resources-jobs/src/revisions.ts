/** What each revision has changed in the job queue. The numbers are Copycat's, and a released rule keeps its own. */
const introducedBy = {
  // Revision 2 came with 0.12.0.
  /** Failed jobs stay until they are retried or removed. Before, they went after 30 days. */
  failedJobsStay: 2,
  /** A job remembers its last failed attempts. */
  failureHistory: 2,
  /** A result may be larger than `limits.resultBytes`, and all results together have a budget. */
  largeResults: 2,
  /** A group can be paused, and can have limits of its own. */
  groupSettings: 2,
  /** Servers filter jobs, and change many in one command. */
  selections: 2,
  /** A backup is restored job by job, with failed jobs and reserved keys. */
  fullRestores: 2,
  /** A delay lasts in full by the clocks of the caller, the cluster and the worker. */
  bothClocks: 2,
  /** How far the clock may step back without repeating an occurrence depends on the schedule's interval. */
  stepsByInterval: 2,
  /** The queue knows the process of each worker, so that a successor can release its jobs. */
  workerProcesses: 2,

  // Revision 3 came with 0.13.0.
  /** A worker that was just connected is not released, because a cloned machine can take it for one of its own processes. */
  connectedWorkersStay: 3,
  /** A `keyTtl` and the windows of rate limits also pass while the cluster is off. */
  downtimeCounts: 3,
  /** Starts that were made under one rate limit count under the one that replaces it. */
  startsCarryOver: 3,
  /** The budget for results removes no job in its first minute, unless the queue is over quota. */
  freshResultsStay: 3,
  /** A failed attempt keeps the causes of its error, and a search covers the failed attempts. */
  failureCauses: 3,
  /** Servers find the groups that are failing, behind or paused. */
  groupRanks: 3,
  /** A job can wait for a message, or for its children. */
  workflows: 3,
  /** Groups can take turns. */
  fairGroups: 3,

  // Revision 4 came with 0.14.0.
  /** Settings, and the queries that show a queue, are records that can gain fields. */
  openRecords: 4,
  /** The count of attempts restarts once the steps that have failed are stored, and a step can have attempts of its own. */
  stepAttempts: 4,
  /** A handler that goes on after its job was suspended can still fail that job. */
  lateSteps: 4,
  /** A message or a timeout only wakes its job, whose handler then stores the step. A message may address one wait. */
  handlersEndWaits: 4,
  /** The unread messages of an add-and-send go to the next job with the key, and dropped messages are counted. */
  messagesHandedOn: 4,
  /** A worker can take only the jobs with certain names. */
  namedWorkers: 4,
  /** A parent gets a small result of its child even over quota. */
  smallResultsStay: 4,
  /** Canceling a job also cancels its failed descendants. */
  failedChildrenCancel: 4,
  /** A parent repeats a wait that it hasn't acted on if a child is retried, and a bulk retry skips the other children. */
  mendedChildren: 4,
  /** Children can have their parent's group and priority. */
  inheritingChildren: 4,
  /** A job that is woken from a wait keeps its place in the line. */
  wokenJobsKeepPlace: 4,
  /** A wait for children can time out. */
  childTimeouts: 4,
  /** The search for deadlocks counts toward the work budget. */
  chargedSearches: 4,
  /** Jobs can be listed across states, and by their parent. */
  listsById: 4,
  /** A job can have more and larger steps, which workers and views read in pages. */
  longWorkflows: 4,
  /** Steps have their kinds and times, and a finished job with steps keeps them, its data and its key. */
  histories: 4,
  /** A handler can store jobs that are added if its own fails or is cancelled. */
  cleanups: 4,
  /** A job can start afresh with new data, and a failed one can be retried from a step. */
  restarts: 4,
  /** A message carries the trace context of its sender. */
  tracedMessages: 4,
  /** If there are too many cancelled jobs, a parent goes after its descendants. */
  parentsGoLast: 4,
} as const

export type QueueRule = keyof typeof introducedBy

/** Each command asks for several rules, and V8 finds a varying key several times as fast in a `Map`. */
const revisions = new Map<string, number>(Object.entries(introducedBy))

/** The revision that has brought a rule. */
export function revisionOf(rule: QueueRule): number {
  return revisions.get(rule)!
}

export function hasQueueRule(revision: number, rule: QueueRule): boolean {
  return revision >= revisionOf(rule)
}
