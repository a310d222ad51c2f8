import { opaqueBytes } from '@copycat/kit'
import { Serializer } from '@copycat/serializer'
import type { DetailedJob, Failure } from '../../formats/failures.ts'
import { meets } from '../../formats/job-filter.ts'
import { hasEnded, type JobRecord, noSteps } from '../../formats/job-records.ts'
import {
  cursorOf,
  type FoundJobs,
  isById,
  type JobKind,
  type JobRequest,
  type ListRequest,
  type StepWindow,
} from '../../formats/selection-operations.ts'
import { droppedDataMark, pageBytesOf } from '../../formats/step-records.ts'
import { decodeError } from '../../formats/stored-error.ts'
import type { LinkedJob } from '../../formats/workflow-records.ts'
import { containsText, type WorkflowLabels } from '../../job-search.ts'
import { hasQueueRule } from '../../revisions.ts'
import { bytesOfStory, storyOf } from './stories.ts'
import { isWrittenOff } from '../life-cycle/open-waits.ts'
import type { QueueState } from '../queue-state.ts'
import { idsInOrder } from './ids-in-order.ts'
import { latestSteps } from './latest-steps.ts'

/** Bytes of jobs after which a page ends, so that a turn of the event loop stays short. It has at least one job. */
const maxPageBytes = 256 * 1024

/** What it costs to examine a job, and to search it for a text, counted like bytes of the page. */
const examineBytes = 25
const searchBytes = 250

/** A search leaves larger values to the client. */
const maxDecodedBytes = 64 * 1024

const serializer = /* @__PURE__ */ new Serializer()

/** Returns a page of the jobs that meet the conditions. */
export function findJobs(queue: QueueState, request: ListRequest): FoundJobs<LinkedJob> {
  const { limit, reverse, isBrief, enteredBy, text } = request
  const jobs: LinkedJob[] = []
  let bytes = 0
  let last = 0

  const searchesFailures = text !== '' && queue.has('failureCauses')
  const isByAge = enteredBy !== 0 && !reverse

  for (const job of candidatesOf(queue, request, isByAge)) {
    if (jobs.length === limit || bytes >= maxPageBytes) return { jobs, next: last }

    if (typeof job === 'number') {
      last = job
      bytes += examineBytes
      continue
    }

    last = cursorOf(job, request)
    const isCandidate = meets(job, request) && passesFilters(queue, job, request)
    const failures = isCandidate && searchesFailures ? queue.jobs.failures.of(job.id) : []
    if (!isCandidate || (text !== '' && !mayContain(job, failures, labelsOf(queue, job), text))) {
      const searched = job.spec.data.length + job.output.length + job.error.length + bytesOfFailures(failures)
      bytes += isCandidate ? searchBytes + searched : examineBytes
      continue
    }

    let found = withLinks(queue, job, isBrief, request.steps)
    // A row shows no messages, which would take up most of a page.
    if (request.steps !== undefined && found.story !== undefined)
      found = { ...found, story: { ...found.story, messages: [], messageTimes: undefined } }
    jobs.push(found)
    bytes += bytesOf(found)
  }

  // Members skip different jobs by age. A full page says that there may be more, so that they all give the same answer.
  return { jobs, next: isByAge && jobs.length === limit ? last : 0 }
}

/** A child that a restore has announced, but not added yet, is only an id. */
function candidatesOf(queue: QueueState, request: ListRequest, isByAge: boolean): Iterable<JobRecord | number> {
  const { jobs } = queue
  const { state, after, reverse, group, enteredBy } = request
  if (!isById(request))
    return isByAge ? jobs.oldInState(state, after, group, enteredBy) : jobs.inState(state, after, reverse, group)

  return Iterator.from(idsInOrder(queue, request)).map((id) => jobs.get(id) ?? id)
}

function passesFilters(queue: QueueState, job: JobRecord, { state, hasAnyState, parent, only }: ListRequest): boolean {
  return (
    (hasAnyState === true || job.state === state)
    && (parent === undefined || queue.families.parentageOf(job.id)?.parent === parent)
    && (only === undefined || isOfKind(queue, job, only))
  )
}

function isOfKind({ families, waits }: QueueState, job: JobRecord, kind: JobKind): boolean {
  const { id } = job
  if (kind === 'unfinished') return !hasEnded(job)
  if (kind === 'liveParents') return families.has(id) && !families.of(id).isReleased && families.linkOf(id) !== undefined

  return (
    waits.isParked(id) && (kind === 'awaiting' || waits.get(id)!.kind === (kind === 'awaitingMessage' ? 'message' : 'children'))
  )
}

function labelsOf(queue: QueueState, job: JobRecord): WorkflowLabels {
  const { executor, families, waits, tallies, cleanups } = queue
  if (!hasQueueRule(executor.active.revision, 'listsById')) return {}

  return {
    parent: families.parentageOf(job.id)?.parent,
    cleanupOf: cleanups.addedAs(job.id)?.origin,
    waitsFor: waits.isParked(job.id) ? waits.get(job.id) : undefined,
    failedStep: tallies.culpritOf(job),
    steps: latestSteps(queue, job, { before: 0, limit: 1 }).steps.slice(0, 1),
  }
}

export function selectJob(queue: QueueState, request: JobRequest): LinkedJob | undefined {
  const job = queue.select(request)
  if (job === undefined) return undefined

  const linked = withLinks(queue, job, false, request.steps)
  const { firstStep = 0, story: { failedStep = '' } = {} } = linked
  const earlier = failedStep === '' ? noSteps : queue.jobs.steps.from(job, 0).take(firstStep)
  return earlier.some(({ name }) => name === failedStep) ? { ...linked, isFailedStepEarlier: true } : linked
}

function detailsOf(queue: QueueState, job: JobRecord, window: StepWindow | undefined): DetailedJob {
  const { jobs, workers } = queue
  const steps = window === undefined ? { steps: jobs.steps.pageOf(job, 0) } : latestSteps(queue, job, window)
  const session = job.state === 'active' ? workers.get(job.worker)!.session : 0
  return { job, ...steps, session, failures: jobs.failures.of(job.id) }
}

function withLinks(queue: QueueState, job: JobRecord, isBrief: boolean, window: StepWindow | undefined): LinkedJob {
  const { mailboxes, families, waits, tallies, cleanups } = queue
  const { id, state, attempts } = job
  const story = storyOf(queue, job, isBrief)
  const { earlier, spared } = tallies.of(id)
  return {
    ...(isBrief ? briefOf(job) : detailsOf(queue, job, window)),
    ...(story !== undefined && { story }),
    wait: waits.isParked(id) ? waits.get(id) : undefined,
    parent: families.parentageOf(id)?.parent ?? 0,
    children: families.has(id) ? families.of(id) : undefined,
    unread: mailboxes.unreadOf(id),
    ...(earlier + spared > 0 && { attempts: { total: earlier + attempts, counted: attempts - spared } }),
    ...(state === 'failed' && (isWrittenOff(queue, id) || cleanups.undoneOf(id) !== undefined) && { isWrittenOff: true }),
    ...(window !== undefined && state === 'failed' && isWrittenOff(queue, id) && { isLeftBehind: true }),
  }
}

function briefOf(job: JobRecord): DetailedJob {
  const brief = { ...job, spec: { ...job.spec, data: '' }, error: '', output: '' }
  return { job: brief, steps: noSteps, session: 0, failures: [] }
}

function bytesOf({ job, steps, failures, story }: LinkedJob): number {
  const { data, name, key, group, traceContext, schedule } = job.spec
  const texts = name.length + key.length + group.length + traceContext.length + schedule.length + job.error.length

  const stepBytes = steps.reduce((sum, step) => sum + pageBytesOf(step), story === undefined ? 0 : bytesOfStory(story))
  return texts + data.length + job.output.length + stepBytes + bytesOfFailures(failures)
}

function bytesOfFailures(failures: readonly Failure[]): number {
  return failures.reduce((sum, { error }) => sum + 64 + error.length, 0)
}

/** False only if the job surely lacks the text. Only the client may be able to decode a value, such as one of its own classes. */
function mayContain(
  { id, spec, state, error, output }: JobRecord,
  failures: readonly Failure[],
  labels: WorkflowLabels,
  text: string,
): boolean {
  const values = [spec.data === droppedDataMark ? '' : spec.data, state === 'completed' ? output : '']
  if (values.some(({ length }) => length > maxDecodedBytes)) return true

  try {
    const [data, result] = values.map((value) => (value === '' ? undefined : serializer.readObject(opaqueBytes(value))))
    const { name, key, group } = spec
    const decoded = error === '' ? undefined : decodeError(error)
    return containsText({ id, name, key, group, error: decoded, failures, data, result, ...labels }, text)
  } catch {
    return true
  }
}
