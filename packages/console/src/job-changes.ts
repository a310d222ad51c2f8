import type { DistributedJobQueue } from '@copycat/resources-jobs'
import { ConfigurationError } from '@copycat/utils'
import type { RequestQuery } from './request-query.ts'

/**
 * What an action has done: whether it changed anything, or how many jobs. `'stopping'`: the job was told to stop, but is still
 * active.
 */
export type ChangeResult = boolean | number | 'stopping'

type GroupSettings = Parameters<DistributedJobQueue['configureGroup']>[1]
type Change = (queue: DistributedJobQueue, parameters: RequestQuery) => Promise<ChangeResult | void>

const changes: Readonly<Record<string, Change>> = {
  retry: (queue, parameters) => queue.retry(parameters.number('id')),
  promote: (queue, parameters) => queue.promote(parameters.number('id')),
  remove: (queue, parameters) => queue.remove(parameters.number('id')),
  requeue: (queue, parameters) => stop(queue, 'requeue', parameters.number('id')),
  cancel: (queue, parameters) => stop(queue, 'cancel', parameters.number('id')),
  retryAll: (queue, parameters) => queue.retryAll(scopeOf(parameters)),
  promoteAll: (queue, parameters) => queue.promoteAll(scopeOf(parameters)),
  pause: (queue, parameters) => queue.pause(scopeOf(parameters)),
  resume: (queue, parameters) => queue.resume(scopeOf(parameters)),
  configureGroup: (queue, parameters) => queue.configureGroup(parameters.text('group'), groupSettingsOf(parameters)),
}

/**
 * Runs the `action` of a request on the queue that `openQueue` returns.
 * @throws (rejects) {ConfigurationError} if the request makes no sense, and as the calls of a client do.
 */
export async function changeJobs(
  openQueue: (path: string) => Promise<DistributedJobQueue>,
  parameters: RequestQuery,
): Promise<ChangeResult> {
  const action = parameters.text('action')
  if (!Object.hasOwn(changes, action))
    throw new ConfigurationError('action', action, `must be one of ${Object.keys(changes).join(', ')}`)

  const queue = await openQueue(parameters.text('path'))
  return (await changes[action]!(queue, parameters)) ?? true
}

async function stop(queue: DistributedJobQueue, method: 'cancel' | 'requeue', id: number): Promise<ChangeResult> {
  if (!(await queue[method](id))) return false

  const job = await queue.get(id)
  return job?.stopReason === undefined ? true : 'stopping'
}

/** An empty group is passed on, for the queue to reject. It must not widen an action to all groups. */
function scopeOf(parameters: RequestQuery): { group?: string } {
  return parameters.has('group') ? { group: parameters.text('group') } : {}
}

/** A limit that is left empty returns to that of the queue. */
function groupSettingsOf(parameters: RequestQuery): GroupSettings {
  const max = parameters.optionalNumber('max')
  return {
    concurrency: parameters.text('concurrency') === 'unlimited' ? Infinity : (parameters.optionalNumber('concurrency') ?? null),
    rateLimit: max === undefined ? null : { max, duration: parameters.number('duration') },
  }
}
