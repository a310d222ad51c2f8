import { hasEnded, type JobRecord } from '../../formats/job-records.ts'
import type { QueueState } from '../queue-state.ts'

/** A search looks at this many parents of other families. A mere backlog can have more, and must not count as a cycle. */
// Decides replicated state.
const maxSearchedJobs = 10_000

/** What can't go on until a job has ended. */
export interface Dependents {
  /** Whether this is the job itself, or one that waits for it. */
  has(id: number): boolean
  /** Whether no further job of this ordered group can start until then. */
  holds(group: string): boolean
  /** Whether the job is among its own dependents. */
  readonly isCyclic: boolean
}

/**
 * Follows the jobs that wait for this one: its parent, and if it holds an ordered group, the parents of the children that are
 * behind it there. A parent holds its own group while it waits, so two parents could otherwise wait for each other's groups.
 */
export function dependentsOf(state: QueueState, start: JobRecord): Dependents {
  const { jobs, families, settings, executor } = state
  const isCharged = state.has('chargedSearches')
  const groups = new Set<string>()
  const found = new Set([start.id])
  let isCyclic = false
  let budget = maxSearchedJobs

  // Iterating over a set also visits what is added meanwhile.
  for (const id of found) {
    // Half a search has no answer, so it goes on beyond the budget. The rest of the command's work is then left for later.
    if (isCharged) executor.consumeStep()

    const job = id === start.id ? start : jobs.get(id)
    if (job === undefined || hasEnded(job)) continue

    const { group } = job.spec
    const isNewGroup = group !== '' && (settings.orderedGroups || job.keepsGroup) && !groups.has(group)
    if (isNewGroup) groups.add(group)

    const behind = isNewGroup ? [...families.parentsIn(group).take(budget)] : []
    budget -= behind.length
    for (const parent of [families.expectantParentOf(id), ...behind]) {
      isCyclic ||= parent === start.id
      found.add(parent)
    }
  }

  return { has: (id) => found.has(id), holds: (name) => groups.has(name), isCyclic }
}
