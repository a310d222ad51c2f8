// What the console and the `copycat` command add to "done", where that alone would mislead.
import { CopycatError } from '@copycat/utils'
import type { DistributedJobQueue } from '../distributed-job-queue.ts'
import { limits } from '../formats/fields.ts'
import type { JobInfo, JobQueueSettings, JobRateLimit } from '../job-types.ts'
import { hasQueueRule, type QueueRule } from '../revisions.ts'
import { visibleName } from './visible-name.ts'

/** Paused groups that a note names. */
const maxNamed = 3

export const untilStopped = "until its handler returns, or its worker's lockDuration has passed"

/** Why a group's own concurrency would have no effect. */
export const orderedGroupsText = 'The groups of this queue are ordered, so each runs one job at a time, whatever its concurrency.'

/** Whether the queue's cluster has switched to a rule. */
export function hasSwitchedTo(queue: DistributedJobQueue, rule: QueueRule): boolean {
  return hasQueueRule(queue['~context'].client.revision, rule)
}

/**
 * What keeps jobs from starting that were just retried, promoted or resumed, in sentences.
 * @param groups those of the jobs, or undefined for any.
 */
export async function obstacles(queue: DistributedJobQueue, groups: readonly string[] | undefined): Promise<string[]> {
  try {
    const [{ isPaused, workers }, paused] = await Promise.all([
      queue.counts(),
      pausedAmong(queue, groups).catch(noneIfUnsupported),
    ])
    const names = paused.slice(0, maxNamed).map((name) => `'${visibleName(name)}'`)
    const which = `${names.join(', ')}${paused.length > maxNamed ? ' and others' : ''}`
    return [
      ...(isPaused ? ['No job starts while the queue is paused.'] : []),
      ...(paused.length === 0 ? [] : [`No job of the paused ${paused.length === 1 ? 'group' : 'groups'} ${which} starts.`]),
      ...(workers === 0 ? ['The queue has no worker.'] : []),
    ]
  } catch (error) {
    // The change was made, and must not be reported as failed.
    if (!CopycatError.is(error)) throw error
    return ['It is not known whether jobs can start.']
  }
}

/** What has become of an active job that was cancelled or requeued, unless it is what the person expects. */
export function stopOutcome(method: 'cancel' | 'requeue', job: JobInfo<unknown, unknown> | undefined): string | undefined {
  if (job === undefined) return undefined

  const { id, state, stopReason, atMostOnce = false } = job
  const then = method === 'requeue' && atMostOnce ? ', and then fails, because it is atMostOnce' : ''
  if (stopReason !== undefined) return `Job ${id} was told to stop. It stays active ${untilStopped}${then}.`

  const isUnexpected = method === 'cancel' ? state !== 'cancelled' : ['failed', 'cancelled', 'completed'].includes(state)
  return isUnexpected ? `Job ${id} was told to stop, and is now ${state}.` : undefined
}

/** The limits that a queue has for all its jobs together, and for each group without limits of its own, in phrases. */
export function queueLimitsOf(settings: JobQueueSettings): string[] {
  const { globalConcurrency, rateLimit, orderedGroups, fairGroups, groupConcurrency, groupRateLimit } = settings
  const rateText = ({ max, duration }: JobRateLimit): string => `${max} per ${duration / 1_000} s`
  return [
    ...(globalConcurrency === Infinity ? [] : [`concurrency ${globalConcurrency} in all`]),
    ...(rateLimit === null ? [] : [`${rateText(rateLimit)} in all`]),
    ...(orderedGroups ? ['ordered groups, which run one job at a time'] : []),
    ...(fairGroups ? ['fair groups, which take turns'] : []),
    ...(orderedGroups || groupConcurrency === Infinity ? [] : [`concurrency ${groupConcurrency} for each group`]),
    ...(groupRateLimit === null ? [] : [`${rateText(groupRateLimit)} for each group`]),
  ]
}

async function pausedAmong(queue: DistributedJobQueue, groups: readonly string[] | undefined): Promise<string[]> {
  if (groups === undefined) {
    // Before the switch, only the first groups can be checked at a bounded cost.
    const page = await queue.groups(
      hasSwitchedTo(queue, 'groupRanks') ? { only: 'paused', limit: maxNamed + 1 } : { limit: limits.jobs },
    )
    return page.groups.filter(({ isPaused }) => isPaused).map(({ name }) => name)
  }

  const paused: string[] = []
  for (const group of new Set(groups)) {
    const { isPaused } = await queue.counts({ group })
    if (isPaused) paused.push(group)
  }
  return paused
}

/** Members that don't know the queries about groups can't pause one either. */
function noneIfUnsupported(error: unknown): string[] {
  if (CopycatError.is(error, 'COPYCAT_UNKNOWN_OPERATION')) return []
  throw error
}
