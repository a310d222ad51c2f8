/** @import { Column, Get, JobPage, JobRow, Query, State } from './types.ts' */
import { badge, detail, element, h, render, table } from './elements.js'
import { clientOf, clock, count, dateAndClock, linkTo, relative } from './format.js'
import { jobButtons } from './job-actions.js'
import { linkWith, pager } from './place.js'

/** A search reads on until it has found so many jobs. */
const wanted = 50

/** Milliseconds in which a search must find its next job, or the end of the queue. */
const searchTimeout = 120_000

/** @type {Record<string, string>} */
const summaryHeads = {
  failed: 'Error and data',
  retrying: 'Last error and data',
  active: 'Worker and data',
  completed: 'Result and data',
}

/**
 * Loads and shows one page of the jobs in a state.
 * @param {Get} get
 * @param {Query} place
 * @param {State} state
 */
export async function loadJobs(get, place, state) {
  const { path, tab, group, parent, search, only } = place
  const list = { message: 'awaitingMessage', children: 'awaitingChildren' }[only] ?? tab
  const target = element('jobs')
  const columns = jobColumns(path, tab, state)
  /** @type {(jobs: JobRow[], empty: string) => Element} */
  const tableOf = (jobs, empty) => table(columns, jobs, { empty, row: ({ id }) => ({ 'data-key': id }) })

  // The first search shows its jobs as they are found. One that repeats it replaces them only when it is done.
  const isFirstSearch = search !== '' && !target.hasChildNodes()
  /** @type {JobRow[]} */
  const jobs = []
  /** @type {Query | undefined} */
  let next = { after: place.after }
  /** @type {boolean} */
  let skipsAttempts
  const startedAt = Date.now()
  do {
    if (isFirstSearch) render(target, jobs.length > 0 && tableOf(jobs, ''), h('p.empty', {}, 'Searching …'))

    /** @type {JobPage} */
    const page = await get(
      'jobs',
      { path, state: list, group, parent, search, ...next },
      search === '' ? undefined : searchTimeout,
    )
    jobs.push(...page.items)
    next = page.next
    skipsAttempts = page.skipsAttempts === true
  } while (search !== '' && next !== undefined && jobs.length < wanted)

  const kind = `${place.after === '' ? '' : 'older '}${tab === 'all' ? '' : `${tab} `}`
  const where = `${parent === '' ? '' : ' of this parent'}${group === '' ? '' : ' in this group'}`
  const empty = search === '' ? `No ${kind}jobs${where}.` : `No ${kind}job${where} contains this text.`
  const isWhole = place.after === '' && next === undefined
  const notes = [
    `${count(jobs.length)} found${isWhole ? '' : ' on this page'} at ${clock(startedAt)}.`,
    next !== undefined && ' Older jobs have not been searched yet.',
    ' The search covers the first 4,000 characters of data and results, and only the steps that a row names.',
    skipsAttempts && ' It covers the errors of earlier attempts once the cluster is upgraded.',
  ]
  render(
    target,
    tableOf(jobs, empty),
    search !== '' && h('p.note', {}, notes),
    pager(next, { first: 'Newest jobs', next: 'Older jobs' }),
  )
}

/**
 * The client of a worker, as far as the page knows it.
 * @param {{ session: number | undefined }} job
 * @param {State} state
 */
export function workerOf({ session }, { sessions }) {
  if (session === undefined) return 'a worker that has lost its session'
  const origin = sessions.latest?.find(({ id }) => id === session)
  return `${origin === undefined ? '' : `${clientOf(origin)}, `}session ${session}`
}

/**
 * Marks an active job that was told to stop.
 * @param {{ stopReason?: JobRow['stopReason'] }} job
 */
export function stoppingBadge({ stopReason }) {
  const labels = { cancel: 'being cancelled', requeue: 'being requeued', timeout: 'timed out, stopping' }
  return stopReason && [badge(labels[stopReason], 'warning'), ' ']
}

/** Where a workflow stands. @param {JobRow} job */
function stepOf({ wait, failedStep, latestStep }) {
  const failed = failedStep !== undefined && `Failed in '${failedStep}'`
  const latest = latestStep && `${latestStep.isSleeping ? 'Sleeps in' : 'Latest step'} '${latestStep.name}'`
  const texts = [wait && `In '${wait.step}'`, failed, latest].filter(Boolean)
  return texts.length > 0 && h('span.clip.quiet', {}, texts.join(' · '))
}

/**
 * @param {string} path
 * @param {string} tab
 * @param {State} state
 * @returns {Column<JobRow>[]}
 */
function jobColumns(path, tab, state) {
  /** @param {JobRow} job */
  const link = ({ id, name, group, encodedGroup, parent, cleanupOf }) => [
    h('a', { href: linkTo('job', { path, id: String(id) }) }, `#${id}`, name !== undefined && ` ${name}`),
    encodedGroup && detail('group ', h('a', { href: linkWith({ group: decodeURIComponent(encodedGroup) }) }, group)),
    parent !== undefined && detail('child of ', h('a', { href: linkTo('job', { path, id: String(parent) }) }, `#${parent}`)),
    cleanupOf !== undefined
      && detail('clean-up of ', h('a', { href: linkTo('job', { path, id: String(cleanupOf) }) }, `#${cleanupOf}`)),
  ]
  /** @param {JobRow} job */
  const summary = (job) => [
    (tab === 'all' || tab === 'unfinished') && h('span.clip', {}, badge(job.state)),
    stepOf(job),
    tab === 'active'
      ? h('span.clip', {}, stoppingBadge(job), workerOf(job, state))
      : job.error !== undefined && h('span.clip', {}, job.error),
    job.wait && h('span.clip', {}, `Waits for ${job.wait.text}, began ${relative(job.wait.since, state.now)}`),
    job.isHeld && h('span.clip', {}, 'Waits for earlier clean-ups'),
    job.result !== undefined && h('code.clip', {}, job.result),
    job.data !== undefined && h('code.clip.quiet', {}, job.data),
    job.mayHaveDroppedData && h('span.clip.quiet', {}, 'Data over 512 bytes is not kept'),
  ]
  /** @param {JobRow} job */
  const time = ({ since, wait, isHeld, dueAt = wait || isHeld ? undefined : since }) =>
    dueAt !== undefined && h('span', { title: dateAndClock(dueAt) }, relative(dueAt, state.now))

  return [
    { head: 'Job', style: 'name', cell: link },
    { head: summaryHeads[tab] ?? 'Data', style: 'summary', cell: summary },
    { head: 'Attempts', style: 'number.wide', cell: ({ attemptsMade }) => count(attemptsMade) },
    { head: ['delayed', 'retrying', 'awaiting'].includes(tab) ? 'Due' : 'Since', style: 'number.time', cell: time },
    { head: '', style: 'actions', cell: (job) => !state.isReadOnly && jobButtons(path, job) },
  ]
}
