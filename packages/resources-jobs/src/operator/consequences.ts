// What the console and the `copycat` command say before they change a job, if the change reaches other jobs.
import type { DistributedJobQueue } from '../distributed-job-queue.ts'
import { limits } from '../formats/fields.ts'
import type { JobInfo } from '../job-types.ts'
import { hasSwitchedTo } from './effects.ts'
import { glanceAt, readerOf } from './job-lookup.ts'
import { visibleName } from './visible-name.ts'

type AnyJob = JobInfo<unknown, unknown>

/** Queries after which the count of descendants stops. */
const maxQueries = 200

/** Clean-ups that are named, and the characters of each name. */
const maxNamed = { cleanups: 5, characters: 100 }

const counted = (count: number, one: string, many: string): string => `${count} ${count === 1 ? one : many}`

/** What else an action such as `cancel`, `retry` or `send` would do or fail to do, in sentences. */
export async function consequencesOf(queue: DistributedJobQueue, id: number, action: string): Promise<string[]> {
  const found = action === 'remove' ? undefined : await glanceAt(queue, id)
  if (found === undefined) return []

  const { job, isLeftBehind } = found
  const isOver = job.state === 'completed' || job.state === 'cancelled'
  if (isOver || (job.state === 'failed') !== (action === 'retry')) return []

  const parent = job.parent === undefined ? undefined : (await glanceAt(queue, job.parent))?.job
  if (action === 'retry') {
    const hasGoneOn = isLeftBehind || parent === undefined || parent.state === 'completed' || parent.state === 'cancelled'
    return job.parent !== undefined && hasGoneOn
      ? [`Job ${job.parent} has gone on without job ${id}, so this retry changes nothing for that parent.`]
      : []
  }

  const ofCancel = action === 'cancel' ? [...(await descendantNotes(queue, job)), ...cleanupNotes(job)] : []
  return [...ofCancel, ...siblingNotes(id, parent)]
}

function siblingNotes(id: number, parent: AnyJob | undefined): string[] {
  if (parent?.waitsFor?.kind !== 'children' || parent.children?.unfinished !== 1 || parent.children.failed === 0) return []

  const siblings = counted(parent.children.failed, 'failed sibling becomes', 'failed siblings become')
  return [
    `Job ${id} is the last unfinished child of job ${parent.id}. When it ends, that parent goes on, and ${siblings} final. `
      + 'Retry failed children first if the parent needs them.',
  ]
}

function cleanupNotes({ id, cleanups = [] }: AnyJob): string[] {
  const stored = cleanups.filter((cleanup) => cleanup.id === undefined)
  if (stored.length === 0) return []

  const names = stored.slice(0, maxNamed.cleanups).map(({ step }) => `'${visibleName(step.slice(0, maxNamed.characters))}'`)
  const which = `${names.join(', ')}${stored.length > names.length ? ' and others' : ''}`
  return [`Cancelling job ${id} starts its ${counted(stored.length, 'clean-up', 'clean-ups')}: ${which}.`]
}

async function descendantNotes(queue: DistributedJobQueue, job: AnyJob): Promise<string[]> {
  const { unfinished, isComplete, ...counts } = await countDescendants(queue, job)
  const failed = hasSwitchedTo(queue, 'failedChildrenCancel') ? counts.failed : 0
  if (unfinished + failed === 0) return []

  const kinds = [
    ...(unfinished > 0 ? [counted(unfinished, 'unfinished descendant', 'unfinished descendants')] : []),
    ...(failed > 0 ? [`${counted(failed, 'failed descendant', 'failed descendants')}, which can then not be retried`] : []),
  ]
  return [
    `Cancelling job ${job.id} also cancels ${isComplete ? '' : 'at least '}${kinds.join(' and ')}. `
      + 'Clean-ups that they have stored will run.',
  ]
}

/** Each parent has the counts of its children, so only the parents among the descendants are read. */
async function countDescendants(
  queue: DistributedJobQueue,
  job: AnyJob,
): Promise<{ unfinished: number; failed: number; isComplete: boolean }> {
  const sum = { unfinished: job.children?.unfinished ?? 0, failed: job.children?.failed ?? 0 }
  const unread = sum.unfinished + sum.failed === 0 ? [] : [{ parent: job.id, after: 0 }]
  const filters = { only: 'liveParents', limit: limits.jobs, steps: { before: 0, limit: 1 } } as const

  for (let left = hasSwitchedTo(queue, 'listsById') ? maxQueries : 0; left > 0 && unread.length > 0; left--) {
    const { parent, after } = unread.shift()!
    const { jobs, next } = await readerOf(queue).page('all', { ...filters, parent, after })
    if (next !== undefined) unread.unshift({ parent, after: next })

    for (const { id, children } of jobs) {
      sum.unfinished += children!.unfinished
      sum.failed += children!.failed
      unread.push({ parent: id, after: 0 })
    }
  }
  return { ...sum, isComplete: unread.length === 0 }
}
