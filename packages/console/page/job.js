/** @import { Column, Content, JobDetails, Query, State, Tone } from './types.ts' */
import { badge, detail, element, h, render, table } from './elements.js'
import { count, dateAndClock, duration, linkTo, relative, visibleName } from './format.js'
import { jobButtons } from './job-actions.js'
import { stoppingBadge, workerOf } from './job-list.js'
import { Latest } from './requests.js'
import { timelineOf } from './timeline.js'

/** @type {Record<string, Tone>} */
const tones = { active: 'accent', retrying: 'warning', completed: 'good', failed: 'bad' }

const droppedData = 'None is kept. The queue drops data of more than 512 bytes when a job is completed or cancelled.'
const droppedHistory =
  'The queue has needed the room, and dropped the steps and messages of this job, and data of over 512 bytes.'

const requests = new Latest(element('job-view'))

/**
 * @param {State} state
 * @param {Query} parameters
 * @param {boolean} isNew whether the person has just come here, or has changed the job.
 */
export function showJob(state, { path = '', id = '', after = '' }, isNew) {
  requests.turnTo({ path, id, after })
  requests.refresh({ isNew }, async (get) => {
    const job = await get('job', { path, id, after })
    const queue = h('a', { href: linkTo('queue', { path, tab: job?.state ?? 'failed' }) }, visibleName(path))
    const trail = h('p.trail', {}, h('a', { href: '#queues' }, 'Jobs'), ' › ', queue)
    const children = h('a', { href: linkTo('queue', { path, tab: 'all', parent: id }) }, 'Look for its children')
    const gone = h(
      'section.card',
      {},
      h('p.empty', {}, `The queue has no job ${id}. It was removed or is no longer kept. `, children),
    )
    render(element('job-view'), trail, job === null ? gone : pageOf(path, job, state))
  })
}

/**
 * @param {string} path
 * @param {JobDetails} job
 * @param {State} state
 */
function pageOf(path, job, state) {
  const { id, name, errors, data, result, progress, timeline, messages, failures, decodeFailure } = job
  const title = h(
    'h1',
    {},
    `Job ${id}`,
    name !== undefined && h('span.quiet', {}, ` ${name}`),
    ' ',
    badge(job.state, tones[job.state]),
    stoppingBadge(job),
  )
  /** @type {Column<NonNullable<JobDetails['cleanups']>[number]>[]} */
  const cleanupColumns = [
    { head: 'Step', style: 'wrap', cell: ({ step }) => step },
    { head: 'Job', style: 'wrap', cell: (cleanup) => jobLink(path, cleanup.id) ?? 'added if this job fails or is cancelled' },
  ]
  const cards = [
    errors.length > 0 && card(job.state === 'completed' ? 'Why the result was not kept' : 'Last error', errors.map(errorOf)),
    decodeFailure !== undefined && card('A value cannot be decoded here', h('pre', {}, decodeFailure)),
    job.isHistoryDropped
      ? card('History', h('p.explanation', {}, droppedHistory))
      : job.mayHaveDroppedData && card('Data', h('p.explanation', {}, droppedData)),
    Object.entries({ Data: data, Result: result, Progress: progress }).map(
      ([head, text]) => text !== undefined && card(head, h('pre', {}, text)),
    ),
    timeline.length > 0 && card('Timeline', timelineOf(path, job, state)),
    messages.length > 0 && card('Unread messages', h('pre', {}, messages.map(messageLine).join('\n'))),
    job.cleanups && card('Clean-ups', table(cleanupColumns, job.cleanups)),
    failures.length > 0 && card('Failed attempts', table(failureColumns(state), failures.toReversed())),
  ]
  return [
    h('div.heading', {}, title, h('div.actions', {}, !state.isReadOnly && jobButtons(path, job))),
    h('div.columns', {}, h('div.stack', {}, cards), card('Details', h('dl', {}, detailsOf(path, job, state)))),
  ]
}

/** @param {JobDetails['messages'][number]} message */
const messageLine = ({ text, sentAt }) => (sentAt === undefined ? text : `${dateAndClock(sentAt)}  ${text}`)

/**
 * @param {string} title
 * @param {Content} content
 */
const card = (title, content) => h('section.card', { 'aria-label': title }, h('h2', {}, title), content)

/**
 * @param {string} path
 * @param {number | undefined} id
 */
const jobLink = (path, id) => (id === undefined ? undefined : h('a', { href: linkTo('job', { path, id: String(id) }) }, `#${id}`))

/**
 * The counts of a job's children, as links to them. A duplicate is no job of its own.
 * @param {string} path
 * @param {JobDetails} job
 */
function childLinks(path, { id, state, childCounts }) {
  if (childCounts === undefined) return undefined

  /** @type {(tab: string, text: string) => Element} */
  const link = (tab, text) => h('div', {}, h('a', { href: linkTo('queue', { path, tab, parent: String(id) }) }, text))
  const ends = /** @type {const} */ (['unfinished', 'failed', 'completed', 'cancelled'])
  return [
    link('all', `${count(childCounts.total)} in all`),
    ends.map((end) => childCounts[end] > 0 && link(end, `${count(childCounts[end])} ${end}`)),
    childCounts.duplicate > 0 && h('div', {}, `${count(childCounts.duplicate)} duplicate`),
    state === 'completed' && childCounts.unfinished + childCounts.failed > 0 && detail('when this job completed'),
  ]
}

/**
 * The error of an attempt, or one of its causes.
 * @param {JobDetails['errors'][number]} error
 * @param {number} depth
 */
function errorOf({ title, stack }, depth) {
  return h(
    'div.cause',
    {},
    h('p.error', {}, depth > 0 && h('span.quiet', {}, 'Caused by '), title),
    stack !== '' && h('pre', {}, stack),
  )
}

/**
 * @param {State} state
 * @returns {Column<JobDetails['failures'][number]>[]}
 */
function failureColumns(state) {
  return [
    { head: 'No.', style: 'number', cell: ({ attempt }) => attempt },
    { head: 'Error and worker', style: 'grow', cell: (failure) => [failure.error, detail(workerOf(failure, state))] },
    {
      head: 'Started',
      style: 'number',
      cell: (failure) => [dateAndClock(failure.startedAt), detail(`took ${duration(failure.duration)}`)],
    },
  ]
}

/**
 * @param {string} path
 * @param {JobDetails} job
 * @param {State} state
 */
function detailsOf(path, job, state) {
  const group = job.encodedGroup && decodeURIComponent(job.encodedGroup)
  /** @param {number | undefined} at */
  const time = (at) => (at === undefined ? undefined : `${dateAndClock(at)} (${relative(at, state.now)})`)
  const details = {
    Added: time(job.addedAt),
    [job.state.charAt(0).toUpperCase() + job.state.slice(1)]: time(job.since),
    Due: time(job.dueAt),
    'Failed step': job.failedStep,
    'Waits for': job.isHeld ? 'earlier clean-ups' : job.wait && `${job.wait.text}, in the step '${job.wait.step}'`,
    'Waits since': time(job.wait?.since),
    'Unread messages': job.unreadMessages && count(job.unreadMessages),
    Parent: jobLink(path, job.parent),
    Children: childLinks(path, job),
    'Clean-up of': jobLink(path, job.cleanupOf),
    Restarts: job.restarts && count(job.restarts),
    // JSON has no Infinity.
    Attempts: count(job.countedAttempts ?? job.attemptsMade) + (job.maxAttempts === null ? '' : ` of ${count(job.maxAttempts)}`),
    'Attempts in all': job.countedAttempts === undefined ? undefined : count(job.attemptsMade),
    'Interrupted in a row': job.interruptions > 0 ? count(job.interruptions) : undefined,
    Worker: job.state === 'active' ? workerOf(job, state) : undefined,
    'At most once': job.atMostOnce ? 'yes' : undefined,
    Priority: String(job.priority),
    Key: job.key,
    Group: group && h('a', { href: linkTo('queue', { path, tab: job.state, group }) }, job.group),
    Schedule: job.schedule,
    'Trace context': job.traceContext,
  }
  return Object.entries(details).map(([term, text]) => text !== undefined && [h('dt', {}, term), h('dd', {}, text)])
}
