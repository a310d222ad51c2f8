// Reads jobs with only their latest steps, because all of them can take 32 MiB for each job.
import { checkOptions } from '@copycat/utils'
import { listRules, oneOf, selectorOfId } from '../client/job-options.ts'
import { type JobGlance, JobReader } from '../client/job-reader.ts'
import type { DistributedJobQueue } from '../distributed-job-queue.ts'
import { jobStates } from '../formats/job-records.ts'
import type { JobKind } from '../formats/selection-operations.ts'
import type { JobListOptions, JobPage, JobState } from '../job-types.ts'
import { hasSwitchedTo } from './effects.ts'

/** A state, or a list that only operators have. `awaiting` has the jobs that wait for a message or for children. */
export type ListName = JobState | 'all' | Exclude<JobKind, 'liveParents'>

const checkListName = /* @__PURE__ */ oneOf([
  ...jobStates,
  'all',
  'unfinished',
  'awaiting',
  'awaitingMessage',
  'awaitingChildren',
])

/**
 * A job with some of its steps.
 * @param before the `firstStep` of a later window. 0: the latest steps.
 */
export function glanceAt(
  queue: DistributedJobQueue,
  id: number,
  limit: number = 1,
  before: number = 0,
): Promise<JobGlance | undefined> {
  const selector = selectorOfId('get', id)
  return readerOf(queue).glance(hasSwitchedTo(queue, 'listsById') ? { ...selector, steps: { before, limit } } : selector)
}

/** Like `list`. Each job has only its latest step, unless `hasAllSteps`. */
export function listRows(
  queue: DistributedJobQueue,
  list: ListName,
  options: JobListOptions,
  hasAllSteps: boolean = false,
): Promise<JobPage<unknown, unknown>> {
  checkListName('list(state)', list)
  checkOptions(options, listRules, 'list(options)')

  const { signal, ...filters } = options
  const reader = readerOf(queue, signal)
  const selection = { ...filters, ...(!hasAllSteps && hasSwitchedTo(queue, 'listsById') && { steps: { before: 0, limit: 1 } }) }
  if (list === 'unfinished') return reader.page('all', { ...selection, only: list })
  if (list === 'awaiting' || list === 'awaitingMessage' || list === 'awaitingChildren')
    return reader.page('delayed', { ...selection, only: list })
  return reader.page(list, selection)
}

export function readerOf(queue: DistributedJobQueue, signal?: AbortSignal): JobReader {
  return new JobReader(queue['~context'], (query) => queue['~query'](query, signal))
}
