import type { JobInfo } from '../job-types.ts'
import { isHeldCleanup } from './cleanup-texts.ts'
import { visibleName } from './visible-name.ts'

type AnyJob = JobInfo<unknown, unknown>

/** Characters of a step's or a message's name that are shown. */
const maxNameLength = 100

/** What a job waits for, such as `the message 'approve' or 'reject'`. */
export function waitText(job: AnyJob): string | undefined {
  const { waitsFor, children } = job
  if (isHeldCleanup(job)) return `the earlier clean-ups of job ${job.cleanupOf}`
  if (waitsFor === undefined) return undefined
  if (waitsFor.kind === 'children') return `${children?.unfinished} of ${children?.total} children`

  return `the message ${waitsFor.names.map((name) => `'${visibleName(name.slice(0, maxNameLength))}'`).join(' or ')}`
}

/** The stored counts stop when a parent is cancelled, which then cancels its unfinished and failed children. */
export function childCountsOf({ children, state, steps, isHistoryDropped }: AnyJob): AnyJob['children'] {
  if (children === undefined || state !== 'cancelled') return children

  // Before revision 4, a cancel left the failed children alone, and the parent no history.
  const failed = steps.length > 0 || isHistoryDropped === true ? 0 : children.failed
  const cancelled = children.cancelled + children.unfinished + children.failed - failed
  return { ...children, cancelled, unfinished: 0, failed }
}

/** How far the children of a job have got, such as `3: 2 completed, 1 unfinished`. */
export function childrenText(job: AnyJob): string | undefined {
  const children = childCountsOf(job)
  if (children === undefined) return undefined

  const states = (['completed', 'failed', 'cancelled', 'duplicate', 'unfinished'] as const).filter((state) => children[state] > 0)
  return `${children.total}: ${states.map((state) => `${children[state]} ${state}`).join(', ')}`
}

/** What has become of a message that a job has accepted, judged by the job as it is afterwards. */
export function sentText(id: number, isNew: boolean, job: AnyJob | undefined): string {
  if (!isNew) return `Job ${id} already has a message with this key, so nothing was sent.`

  const awaited = job && waitText(job)
  const isUnread = awaited !== undefined && job?.unreadMessages !== undefined
  return `Sent the message to job ${id}.${isUnread ? ` The job has unread messages, and waits for ${awaited}.` : ''}`
}
