import type { DistributedJobQueue, JobGroup } from '@copycat/resources-jobs'
import { findGroup, hasJobs, noJobsText, obstacles, orderedGroupsText } from '@copycat/resources-jobs/internal'
import { ConfigurationError } from '@copycat/utils'
import { shortName } from './printable.ts'
import type { RequestQuery } from './request-query.ts'

/** An empty group is passed on, for the queue to reject. It must not widen an action to all groups. */
export function scopeOf(parameters: RequestQuery): { group?: string } {
  return parameters.has('group') ? { group: parameters.text('group') } : {}
}

/** Pauses or resumes a queue or a group. @returns what has happened, in sentences. */
export async function setPaused(queue: DistributedJobQueue, parameters: RequestQuery, isPaused: boolean): Promise<string[]> {
  const scope = scopeOf(parameters)
  const group = scope.group === undefined ? undefined : await knownGroup(queue, scope.group)
  const before = group ?? (await queue.counts())
  await (isPaused ? queue.pause(scope) : queue.resume(scope))

  const subject = group === undefined ? 'The queue' : `The group ${shortName(group.name)}`
  const isSame = before.isPaused === isPaused
  if (!isPaused)
    return [`${subject} was ${isSame ? 'not paused' : 'resumed'}.`, ...(await obstacles(queue, group && [group.name]))]

  const note = group === undefined || hasJobs(group) ? 'Active jobs keep running.' : await noJobsText(queue, group.name)
  return [`${subject} was ${isSame ? 'already ' : ''}paused.`, note]
}

/**
 * Changes only the limits that the request names, because somebody else may have changed the others. An empty one returns to that
 * of the queue.
 * @returns what has happened, in sentences.
 */
export async function configureGroup(queue: DistributedJobQueue, parameters: RequestQuery): Promise<string[]> {
  const [group, settings] = await Promise.all([knownGroup(queue, parameters.text('group')), queue.settings()])
  const concurrency = concurrencyOf(parameters)
  const rateLimit = rateLimitOf(parameters, group)
  if (settings.orderedGroups && typeof concurrency === 'number') refuse('concurrency', concurrency, orderedGroupsText)

  await queue.configureGroup(group.name, { concurrency, rateLimit })

  const isCapped = typeof concurrency === 'number' && concurrency > settings.globalConcurrency
  const cap = isCapped ? [`The queue's concurrency of ${settings.globalConcurrency} still applies.`] : []
  return [`The group ${shortName(group.name)} has its new limits.`, ...cap]
}

/** @throws (rejects) {ConfigurationError} if it has neither jobs nor settings, so that its name is probably mistyped. */
async function knownGroup(queue: DistributedJobQueue, name: string): Promise<JobGroup> {
  return (await findGroup(queue, name)) ?? refuse('group', name, await noJobsText(queue, name))
}

function concurrencyOf(parameters: RequestQuery): number | null | undefined {
  if (!parameters.has('concurrency')) return undefined
  return parameters.text('concurrency') === 'unlimited' ? Infinity : (parameters.optionalNumber('concurrency') ?? null)
}

function rateLimitOf(parameters: RequestQuery, { rateLimit }: JobGroup): JobGroup['rateLimit'] | undefined {
  if (!parameters.has('max') && !parameters.has('duration')) return undefined
  if (parameters.has('max') && parameters.text('max') === '') return null

  const max = parameters.optionalNumber('max') ?? rateLimit?.max
  const duration = parameters.optionalNumber('duration') ?? rateLimit?.duration
  if (max === undefined || duration === undefined) refuse('rateLimit', rateLimit, "The group's rate limit was removed meanwhile.")
  return { max, duration }
}

function refuse(option: string, value: unknown, reason: string): never {
  throw new ConfigurationError(option, value, 'would not have the intended effect', `${reason} Nothing was changed.`)
}
