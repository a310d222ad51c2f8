import { usersOf } from '@copycat/kit'
import type { StateSummary } from '@copycat/protocol'
import { cannotFail } from '@copycat/state-machine'
import { jobStates, noSteps } from '../../formats/job-records.ts'
import { FindKey, type PlainCounts, ReadResult } from '../../formats/operations.ts'
import { ReadSteps, stepPageInput } from '../../formats/step-operations.ts'
import { IsActive, ReadAssignment, ReadAttempts } from '../../formats/worker-operations.ts'
import type { JobState } from '../../job-types.ts'
import type { Attempts } from '../life-cycle/attempts.ts'
import { longestWaiting } from './backlog.ts'
import { replayHintsOf } from '../life-cycle/replay-hints.ts'
import type { QueueState } from '../queue-state.ts'

/** Registers the queries of workers, and of callers that wait for a result. */
export function registerQueries(state: QueueState, attempts: Attempts): void {
  const { executor, jobs, workers } = state
  executor.register(FindKey, ({ operation }) => state.holderOf(operation.input))
  executor.register(ReadResult, ({ operation: { input: id } }) => {
    const job = jobs.get(id)
    return state.heldResults.get(id) ?? (job?.state === 'completed' && job.error === '' ? job.output : undefined)
  })

  executor.register(IsActive, ({ operation }) => state.activeJob(operation.input)?.stop === '', cannotFail)
  executor.register(ReadAssignment, ({ operation, timeOfDay }) => {
    const job = state.activeJob(operation.input)
    return job?.stop === '' && attempts.fitsAssignment(job) ? attempts.assignmentOf(job, timeOfDay) : undefined
  })
  executor.register(ReadSteps, ({ operation, timeOfDay }) => {
    const { id, token, from, edition: known } = stepPageInput.accept(operation.input, executor.active.revision)
    const job = token === 0 ? jobs.get(id) : state.activeJob({ id, token })
    if (job === undefined || (token !== 0 && job.stop !== '')) return undefined

    const restarts = state.restarts.get(id) ?? 0
    const edition = restarts + jobs.steps.rewindsOf(id)
    const first = known === undefined || known === edition ? from : 0
    const page = { steps: jobs.steps.pageOf(job, first), count: jobs.steps.countOf(job), restarts }
    if (token === 0 || (from > 0 && known === undefined)) return page

    const assignment = attempts.assignmentOf(job, timeOfDay, noSteps)
    return { ...page, assignment, ...replayHintsOf(state, job, false), edition }
  })
  executor.register(ReadAttempts, ({ operation, session }) => {
    const worker = workers.find(operation.input)
    if (worker?.session !== session.id) return undefined

    return Array.from(workers.jobsOf(worker), (id) => {
      const { token, stop } = jobs.get(id)!
      return { id, token, stop }
    })
  })
}

/** What the console and the metrics show of a queue. */
export function summaryOf(state: QueueState): StateSummary {
  const { jobs, workers, waits, settings } = state
  const awaitingSince = waits.oldestSince('')
  const [waiting] = longestWaiting(state)
  const active = jobs.first('active')
  return {
    counts: { ...countsByState(state), ...waitCountsOf(state, ''), workers: workers.size, paused: settings.isPaused ? 1 : 0 },
    dates: {
      ...(waiting !== undefined && { oldestWaitingSince: waiting.since }),
      ...(active !== undefined && { oldestActiveSince: active.since }),
      ...(awaitingSince !== undefined && { oldestAwaitingSince: awaitingSince }),
    },
    users: usersOf('worker', activeSessions(state)).filter(({ session }) => session !== 0),
  }
}

function* activeSessions({ jobs, workers }: QueueState): Iterable<{ session: number; since: number }> {
  for (const { worker, since } of jobs.inState('active')) yield { session: workers.get(worker)!.session, since }
}

export function countsOf(state: QueueState, timeOfDay: number): PlainCounts {
  const { jobs, workers, counters, settings } = state
  return {
    ...countsByState(state),
    dropped: counters.dropped,
    workers: workers.size,
    abandoned: workers.abandoned.count,
    oldestWaitingAge: Math.max(0, timeOfDay - (jobs.first('waiting')?.since ?? timeOfDay)),
    isPaused: settings.isPaused,
  }
}

/** @param group `''` for the whole queue. */
export function waitCountsOf(
  { waits, mailboxes }: QueueState,
  group: string,
): { awaitingMessage: number; awaitingChildren: number; droppedMessages?: number } {
  const counts = { awaitingMessage: waits.count(group, 'message'), awaitingChildren: waits.count(group, 'children') }
  return mailboxes.dropped === 0 ? counts : { ...counts, droppedMessages: mailboxes.dropped }
}

function countsByState({ jobs }: QueueState): Record<JobState, number> {
  return Object.fromEntries(jobStates.map((state) => [state, jobs.count(state)])) as Record<JobState, number>
}
