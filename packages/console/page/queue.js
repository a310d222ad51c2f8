/** @import { Column, Counts, JobList, JobRow, Query, Schedule, State } from './types.ts' */
import { badge, detail, element, h, input, parentOf, render, table } from './elements.js'
import { clientOf, count, counted, countTones, dateAndClock, duration, linkTo, relative } from './format.js'
import { jobButtons, pauseButton, retryAllButton } from './job-actions.js'
import { Latest } from './requests.js'

/** @type {(JobRow['state'] | 'schedules')[]} */
const tabs = ['failed', 'retrying', 'active', 'waiting', 'delayed', 'completed', 'cancelled', 'schedules']

/** A search reads pages until it has found so many more jobs. */
const wanted = 50

/** Milliseconds between two loads of the schedules, which are read whole. */
const scheduleInterval = 5_000

const listRequests = new Latest()
const countRequests = new Latest()

/**
 * What the list shows. `isLive`: it is the newest page of all jobs, and is loaded again each second.
 * @type {JobList}
 */
let list

/**
 * The latest counts of the queue. They stay while another tab loads, so that the tabs keep their widths.
 * @type {Counts}
 */
let counts = {}

/**
 * @param {State} state
 * @param {Query} parameters
 * @param {boolean} isNew whether the person has just come here, or has changed a job.
 */
export function showQueue(state, { path = '', tab = 'failed' }, isNew) {
  if (list?.path !== path || list.tab !== tab) {
    if (list?.path !== path) {
      input('search').value = ''
      counts = {}
    }
    list = { path, tab, state, loadedAt: 0, jobs: [], read: 0, next: undefined }
    render(element('queue-title'), path)
    render(element('jobs'))
    showHead(counts)
    revealTab()
  }
  parentOf('search').hidden = tab === 'schedules'
  if (isNew || !countRequests.isPending)
    void countRequests.run(element('queue-facts'), async (get) => showHead(await get('counts', { path })))
  // New jobs push the rows down, which must not happen under a pointer that is about to click.
  const isHeld = listRequests.isPending || element('jobs').querySelector('.actions:hover') !== null
  if (tab === 'schedules') {
    if (isNew || (!isHeld && Date.now() - list.loadedAt >= scheduleInterval)) void loadSchedules()
  } else if (isNew || (list.isLive && !isHeld)) void loadJobs(false)
}

/** On a narrow screen, the tabs scroll sideways. */
function revealTab() {
  element('queue-tabs').querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' })
}

/** Ends a search that is under way. */
export function leaveQueue() {
  listRequests.abort()
}

/**
 * The client of the worker that has an active job.
 * @param {Pick<JobRow, 'session'>} job
 * @param {State} state
 */
export function workerOf({ session }, { sessions }) {
  if (session === undefined) return 'a worker that has lost its session'
  const origin = sessions.latest?.find(({ id }) => id === session)
  return `${origin === undefined ? '' : `${clientOf(origin)}, `}session ${session}`
}

/** @param {Counts} latest */
function showHead(latest) {
  counts = latest
  const { path, tab } = list
  const links = tabs.map((each) => {
    const jobs = each === 'schedules' ? undefined : counts[each]
    const number = jobs !== undefined && badge(count(jobs), (jobs > 0 && countTones[each]) || '')
    const label = each.charAt(0).toUpperCase() + each.slice(1)
    return h('a', { href: linkTo('queue', { path, tab: each }), 'aria-current': each === tab && 'page' }, label, ' ', number)
  })
  render(element('queue-tabs'), links)
  const { workers, oldestWaitingAge = 0, isPaused, failed = 0 } = counts
  const waiting = oldestWaitingAge >= 1_000 && ` · the oldest waiting job has been waiting for ${duration(oldestWaitingAge)}`
  const facts = workers !== undefined && [
    h('span.quiet', {}, isPaused && [badge('paused', 'warning'), ' '], counted(workers, 'worker'), waiting),
    pauseButton(path, isPaused === true),
  ]
  render(element('queue-facts'), facts)
  // Beside the results of a search, "all" would seem to mean only these.
  render(element('queue-actions'), tab === 'failed' && failed > 0 && searchText() === '' && retryAllButton(path, failed))
}

const searchText = () => input('search').value.trim()

/** @param {boolean} isOlder whether to add older jobs to those that are shown. */
function loadJobs(isOlder) {
  const { path, tab } = list
  const search = searchText()
  list.isLive = !isOlder && search === ''
  return listRequests.run(element('jobs'), async (get) => {
    let { jobs, next, read } = isOlder ? list : { jobs: [], read: 0 }
    const enough = jobs.length + (search === '' ? 1 : wanted)
    for (let goesOn = true; goesOn;) {
      const page = await get('jobs', { path, state: tab, search, ...(next === undefined ? {} : { after: String(next) }) })
      jobs = [...jobs, ...page.jobs]
      read += page.read
      next = page.next
      goesOn = next !== undefined && jobs.length < enough
      Object.assign(list, { jobs, next, read })
      showJobs(search, goesOn)
    }
  })
}

/**
 * @param {string} search
 * @param {boolean} isSearching
 */
function showJobs(search, isSearching) {
  const { tab, jobs, next, read } = list
  const empty = isSearching ? 'Searching …' : search === '' ? `No ${tab} jobs.` : `No ${tab} job contains this text.`
  const searched = `${count(jobs.length)} found in ${next === undefined ? '' : 'the newest '}${counted(read, 'job')}`
  const older = next !== undefined && !isSearching && h('button', { id: 'older' }, 'Show older jobs')
  const note = (search !== '' || older) && h('p.note', {}, search !== '' && h('span', {}, searched), older)
  render(element('jobs'), table(jobColumns(list), jobs, { empty, row: ({ id }) => ({ 'data-key': id }) }), note)
}

/**
 * @param {JobList} list
 * @returns {Column<JobRow>[]}
 */
function jobColumns({ path, tab, state }) {
  /** @param {JobRow} job */
  const link = ({ id, name }) =>
    h('a', { href: linkTo('job', { path, id: String(id) }) }, `#${id}`, name !== undefined && ` ${name}`)
  /** @param {JobRow} job */
  const summary = (job) => [
    tab === 'active' ? h('span.clip', {}, workerOf(job, state)) : job.error !== undefined && h('span.clip', {}, job.error),
    job.result !== undefined && h('code.clip', {}, job.result),
    job.data !== undefined && h('code.clip.quiet', {}, job.data),
  ]
  /** @type {Record<string, string>} */
  const summaryHeads = {
    failed: 'Error and data',
    retrying: 'Last error and data',
    active: 'Worker and data',
    completed: 'Result and data',
  }
  /** @param {JobRow} job */
  const time = ({ since, dueAt = since }) => timeOf(dueAt, state)
  return [
    { head: 'Job', style: 'name', cell: link },
    { head: summaryHeads[tab] ?? 'Data', style: 'summary', cell: summary },
    { head: 'Attempts', style: 'number.wide', cell: ({ attemptsMade }) => count(attemptsMade) },
    { head: tab === 'delayed' || tab === 'retrying' ? 'Due' : 'Since', style: 'number.time', cell: time },
    { head: '', style: 'actions', cell: (job) => jobButtons(path, job) },
  ]
}

/**
 * @param {number} at
 * @param {State} state
 */
function timeOf(at, { now }) {
  return h('span', { title: dateAndClock(at) }, relative(at, now))
}

function loadSchedules() {
  const { path, state } = list
  list.loadedAt = Date.now()
  /** @param {NonNullable<Schedule['last']>} run */
  const last = ({ id, scheduledAt }) => h('a', { href: linkTo('job', { path, id: String(id) }) }, dateAndClock(scheduledAt))
  /** @param {Schedule['schedule']} rule */
  const rule = ({ cron, timeZone = 'UTC', every }) =>
    cron === undefined
      ? `every ${every % 60_000 === 0 ? `${count(every / 60_000)} min` : `${every / 1_000} s`}`
      : [h('code', {}, cron), detail(timeZone)]
  /** @type {Column<Schedule>[]} */
  const columns = [
    { head: 'Schedule', style: 'wrap', cell: ({ name, data }) => [name, detail(h('code', {}, data))] },
    { head: 'Runs', style: 'wrap', cell: ({ schedule }) => rule(schedule) },
    { head: 'Next', style: 'wrap', cell: ({ next }) => [relative(next, state.now), detail(dateAndClock(next))] },
    { head: 'Last', style: 'wide', cell: (schedule) => (schedule.last === undefined ? '–' : last(schedule.last)) },
    {
      head: 'Skipped',
      style: 'number.wide',
      hint: 'Skipped because an earlier job had not finished',
      cell: ({ skipped }) => count(skipped),
    },
  ]
  return listRequests.run(element('jobs'), async (get) => {
    const { schedules, total } = await get('schedules', { path })
    const more = total > schedules.length && h('p.note', {}, `These are the next ${schedules.length} of ${count(total)}.`)
    render(element('jobs'), table(columns, schedules, { empty: 'This queue has no schedules.' }), more)
  })
}

element('search').addEventListener('input', () => {
  render(element('queue-actions'))
  void loadJobs(false)
})
element('jobs').addEventListener(
  'click',
  ({ target }) => target instanceof Element && target.id === 'older' && void loadJobs(true),
)
