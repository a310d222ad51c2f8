import type { Command } from '@copycat/protocol'
import { ConfigurationError } from '@copycat/utils'
import { limits } from '../../formats/fields.ts'
import { hasEnded, isPostponed, type JobRecord, jobStates, noSteps, type StoredJob } from '../../formats/job-records.ts'
import { Add } from '../../formats/operations.ts'
import { EndRestore, RestoreJob, RestoreKey, RestoreLinkedJob } from '../../formats/restore-operations.ts'
import { groupCommandOf, settingsCommandOf } from '../../formats/retired/fallbacks.ts'
import { settingsChangeInput, withoutEarlyDefaults } from '../../formats/settings.ts'
import { droppedDataMark, firstStepLimits } from '../../formats/step-records.ts'
import { withoutHistory } from '../jobs/histories.ts'
import { isOverdue } from '../life-cycle/wait-ends.ts'
import { hasQueueRule, revisionOf } from '../../revisions.ts'
import { doomedJobs, LinkBackup } from './linked-restores.ts'
import type { QueueState } from '../queue-state.ts'
import type { Schedules } from '../schedules.ts'

/**
 * The commands that write a queue into another one.
 * @param time the logged time that the queue would have now.
 * @param revision of the cluster that gets the commands.
 * @throws {ConfigurationError} at once, if that revision can't take all that matters.
 */
export function recreate(state: QueueState, schedules: Schedules, time: number, revision: number): Iterable<Command<unknown>> {
  const { jobs, keys, groupLimits } = state
  const isFull = hasQueueRule(revision, 'fullRestores')
  const needsFull = jobs.count('failed') > 0 || keys.lastDue > time || groupLimits.entries().next().done !== true
  if (needsFull && !isFull) throw tooEarly('failed jobs, reserved keys or settings of groups', 2)

  const all = jobStates.values().flatMap((name) => jobs.inState(name))
  const links = new LinkBackup(state, all, revision)
  if (!links.isEmpty && !hasQueueRule(revision, 'workflows')) throw tooEarly('jobs with messages, waits or children', 3)
  if (!hasQueueRule(revision, 'handlersEndWaits') && state.mailboxes.hasAddressed)
    throw tooEarly('messages that address one wait', revisionOf('handlersEndWaits'))

  if (!hasQueueRule(revision, 'handlersEndWaits') && hasLateMessages(state))
    throw tooEarly('messages that came after the timeout of their wait', revisionOf('handlersEndWaits'))

  if (!hasQueueRule(revision, 'childTimeouts') && state.families.hasTimeouts())
    throw tooEarly('jobs whose waits for children have timeouts', revisionOf('childTimeouts'))

  if (!hasQueueRule(revision, 'cleanups') && (!state.cleanups.isEmpty || hasLongWorkflows(state)))
    throw tooEarly('jobs with clean-ups, or with more steps than fit before', revisionOf('cleanups'))

  if (!hasQueueRule(revision, 'histories') && hasOrderedSteps(state))
    throw tooEarly('jobs whose replays keep the order of their steps', revisionOf('histories'))

  const settings = withoutEarlyDefaults(state.settingsAt(Infinity), revision)
  const [early] = settingsChangeInput.earlyFields(settings, revision)
  if (early !== undefined) throw tooEarly(`the setting ${early.name}`, revisionOf(early.rule))

  function* commands(): Generator<Command<unknown>, void, undefined> {
    yield settingsCommandOf(settings, revision)
    for (const [group, own] of groupLimits.entries()) yield groupCommandOf({ group, ...own }, revision)
    yield* schedules.recreate()
    yield* isFull ? restorationsOf(state, links, time, revision) : additionsOf(state)
  }
  return commands()
}

function tooEarly(contents: string, revision: number): ConfigurationError {
  const message =
    `the queue has ${contents}, which can be restored only after the cluster has switched to revision ${revision}. `
    + 'The target queue exists now, but nothing was added. Finish the upgrade, and restore again with merge'
  return new ConfigurationError('path', undefined, 'must name a queue that this cluster can restore', message)
}

/** The unfinished jobs in the order of the line, beginning with those that block their groups. */
function unfinishedJobs({ jobs }: QueueState): JobRecord[] {
  const unfinished = (['active', 'waiting', 'retrying', 'delayed'] as const).flatMap((name) => [...jobs.inState(name)])
  const placed = unfinished.filter(({ place }) => place !== 0).sort((a, b) => a.place - b.place)
  const all = [...placed, ...unfinished.filter(({ place }) => place === 0)]
  const isBlocking = (job: JobRecord): boolean => job.keepsGroup || job.state === 'active'
  return [...all.filter(isBlocking), ...all.filter((job) => !isBlocking(job))]
}

function willBeCancelled({ keys }: QueueState, job: JobRecord): boolean {
  return job.stop === 'cancel' || keys.isSuperseded(job)
}

/** From revision 4, the steps come in commands of their own. Before it, a finished job has no history. */
function contentsOf({ jobs }: QueueState, job: JobRecord, revision: number): Pick<StoredJob, 'job' | 'steps'> {
  if (hasQueueRule(revision, 'histories')) return { job, steps: noSteps }
  if (!hasEnded(job) || job.state === 'failed') return { job, steps: jobs.steps.of(job) }

  const { data } = withoutHistory(job).spec
  return { job: { ...job, spec: { ...job.spec, data: data === droppedDataMark ? '' : data } }, steps: noSteps }
}

/** Before revision 4, a message has no time, so a wait that its handler has yet to end would take it. */
function hasLateMessages({ jobs, waits, mailboxes }: QueueState): boolean {
  const all = jobStates.values().flatMap((name) => jobs.inState(name))
  return all.some(({ id }) => {
    const wait = waits.get(id)
    return wait !== undefined && mailboxes.messagesOf(id).some(({ sentAt = 0 }) => isOverdue(wait, sentAt))
  })
}

function hasLongWorkflows(state: QueueState): boolean {
  return jobsThatMayRun(state).some((job) => !state.jobs.steps.fits(job, noSteps, firstStepLimits))
}

function hasOrderedSteps(state: QueueState): boolean {
  const { steps } = state.jobs
  return jobsThatMayRun(state).some((job) => steps.isOrdered(job) && steps.countOf(job) > 1)
}

function jobsThatMayRun({ jobs }: QueueState): IteratorObject<JobRecord> {
  const mayRun = jobStates.values().filter((name) => name !== 'completed' && name !== 'cancelled')
  return mayRun.flatMap((name) => jobs.inState(name))
}

function* restorationsOf(
  state: QueueState,
  links: LinkBackup,
  time: number,
  revision: number,
): Generator<Command<unknown>, void, undefined> {
  const { jobs, keys } = state
  const remaining = (until: number): number => Math.min(Math.max(0, Math.ceil(until - time)), limits.duration)
  const restoration = (job: JobRecord): Command<unknown> => {
    const stored = { ...contentsOf(state, job, revision), session: 0, failures: jobs.failures.of(job.id) }
    const restored = { stored, keyTtl: remaining(keys.reservedUntil(job)) }
    const number = links.numberOf(job.id)
    if (number === undefined) return new RestoreJob(restored)
    return new RestoreLinkedJob({ ...restored, number, hadKeyLast: keys.failed.isLastOwner(job) })
  }

  // Keys go first, so that producers which are already running add no duplicates.
  for (const { key, id, until } of keys.reserved())
    if (jobs.get(id) === undefined && until > time) yield new RestoreKey({ key, keyTtl: remaining(until) })

  const unfinished = unfinishedJobs(state)
  const cancelled = unfinished.filter((job) => willBeCancelled(state, job))
  const doomed = doomedJobs(
    state,
    cancelled.map(({ id }) => id),
  )

  yield* links.commands()
  for (const name of ['completed', 'failed', 'cancelled'] as const)
    for (const job of jobs.inState(name)) {
      const isDoomed = name === 'failed' && doomed.has(job.id) && state.has('failedChildrenCancel')
      yield* links.historyCommandsOf(job)
      yield restoration(isDoomed ? { ...job, state: 'cancelled' } : job)
    }
  for (const job of unfinished) {
    yield* links.historyCommandsOf(job)
    yield restoration(doomed.has(job.id) ? { ...job, state: 'cancelled' } : job)
  }
  if (!links.isEmpty) yield new EndRestore()
}

/** At revision 1, a job can block its group only by starting, so it is due at once. Its stored step sends it back to sleep. */
function* additionsOf(state: QueueState): Generator<Command<unknown>, void, undefined> {
  for (const job of unfinishedJobs(state)) {
    if (willBeCancelled(state, job)) continue

    const runAt = isPostponed(job) && !job.keepsGroup ? job.due : 0
    yield new Add([{ spec: job.spec, delay: 0, runAt, replaces: false, steps: state.jobs.steps.of(job) }])
  }
}
