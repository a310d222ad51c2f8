/** @import { JobState, QueueHead, Query, State } from './types.ts' */
import { badge, element, h, input, parentOf, render } from './elements.js'
import { count, counted, countTones, duration, linkTo, visibleName } from './format.js'
import { kindLinks, limitsOf, loadGroups } from './groups.js'
import { bulkButtons, limitsButton, pauseButton } from './job-actions.js'
import { loadJobs } from './job-list.js'
import { linkWith } from './place.js'
import { Latest } from './requests.js'
import { loadSchedules } from './schedules.js'

/** @type {JobState[]} */
const states = ['failed', 'retrying', 'active', 'waiting', 'delayed', 'completed', 'cancelled']

/** Milliseconds for which a pointer that has stopped on a row's buttons keeps the list as it is. */
const holdTimeout = 4_000

const listRequests = new Latest(element('jobs'))
const headRequests = new Latest(element('queue-facts'))

/**
 * The latest counts. They stay while another tab loads, so that the tabs keep their widths.
 * @type {QueueHead | undefined}
 */
let head

let pointerMovedAt = 0

/**
 * @param {State} state
 * @param {Query} parameters
 * @param {boolean} isNew whether the person has just come here, or has changed a job.
 */
export function showQueue(state, parameters, isNew) {
  const { path = '', tab = 'failed', group = '', parent = '', search = '', only = '', after = '' } = parameters
  const isJobList = tab !== 'groups' && tab !== 'schedules'
  const place = {
    path,
    tab,
    group: isJobList ? group : '',
    parent: isJobList ? parent : '',
    search: search.trim(),
    only: tab === 'groups' || tab === 'awaiting' ? only : '',
    after,
  }

  render(element('queue-title'), visibleName(path))
  render(element('group-kinds'), tab === 'groups' && kindLinks(only))
  parentOf('search').hidden = tab === 'schedules' || (tab === 'groups' && only !== '')
  input('group').hidden = !isJobList
  input('search').placeholder = isJobList ? 'Search id, error, data …' : 'Name begins with …'
  input('search').ariaLabel = isJobList ? 'Search jobs' : 'Search groups'

  const scope = { path, group: place.group }
  if (headRequests.turnTo(scope)) head = undefined
  headRequests.refresh({ isNew }, async (get) => {
    const isFirst = head === undefined
    try {
      head = await get('counts', scope)
      render(element('queue-facts'), factsOf(path, head, state))
    } catch (error) {
      // Counts that can't be read again must not pass for current ones.
      if (/** @type {Error} */ (error).name === 'AbortError') throw error
      head = undefined
      showTabs(place, state)
      throw error
    }
    showTabs(place, state)
    // The counts make the tabs wider.
    if (isFirst) revealTab()
  })
  showTabs(place, state)

  if (listRequests.turnTo(place)) revealTab()
  // New jobs push the rows down, which must not happen under a pointer that is about to click.
  const isHeld = Date.now() - pointerMovedAt < holdTimeout && element('jobs').querySelector('.actions:hover') !== null
  if (isHeld && !isNew) return

  listRequests.refresh(
    { isNew, isCostly: isJobList && (place.search !== '' || place.parent !== '' || tab === 'awaiting') },
    (get) => {
      if (tab === 'groups') return loadGroups(get, place, state)
      return tab === 'schedules' ? loadSchedules(get, place, state) : loadJobs(get, place, state)
    },
  )
}

/** Ends a search that is under way. */
export function leaveQueue() {
  listRequests.abort()
}

/** On a narrow screen, the tabs scroll sideways. */
function revealTab() {
  const tabs = element('queue-tabs')
  const current = tabs.querySelector('[aria-current]')
  if (current instanceof HTMLElement) tabs.scrollLeft = current.offsetLeft - (tabs.clientWidth - current.offsetWidth) / 2
}

/**
 * @param {Query} place
 * @param {State} state
 */
function showTabs({ path, tab, group, parent, search, only }, state) {
  // The queue's counts and bulk actions would seem to mean only these children.
  const counts = parent === '' ? (head?.group ?? head) : undefined
  const awaiting = counts && head?.awaiting
  const awaitingTotal = awaiting && awaiting.message + awaiting.children
  /** @type {(name: string, filters?: Query, jobs?: number) => Element} */
  const link = (name, filters, jobs) => {
    const number = jobs !== undefined && badge(count(jobs), (jobs > 0 && countTones[name]) || '')
    const label = name.charAt(0).toUpperCase() + name.slice(1)
    return h(
      'a',
      { href: linkTo('queue', { path, tab: name, ...filters }), 'aria-current': name === tab && 'page' },
      label,
      ' ',
      number,
    )
  }
  const filters = { group, parent, search: tab === 'groups' ? '' : search }
  const ofStates = states.map((name) => link(name, filters, counts?.[name]))
  const ofFamily = parent !== '' && [link('all', filters), link('unfinished', filters)]
  const ofWaits = (tab === 'awaiting' || parent !== '' || (awaitingTotal ?? 0) > 0) && link('awaiting', filters, awaitingTotal)
  const afterDelayed = states.indexOf('delayed') + 1
  const ofQueue = parent === '' && [link('groups'), link('schedules')]
  render(element('queue-tabs'), ofFamily, ofStates.slice(0, afterDelayed), ofWaits, ofStates.slice(afterDelayed), ofQueue)
  render(element('wait-kinds'), tab === 'awaiting' && waitLinks(only, awaiting))
  render(element('family'), parent !== '' && familyNote(path, parent))

  // Beside the results of a search, "all" would seem to mean only these.
  const mayActOnAll = counts !== undefined && search === '' && !state.isReadOnly
  render(element('queue-actions'), mayActOnAll && bulkButtons(tab, { path, group: head?.group }, counts, awaitingTotal ?? 0))
  render(element('group-facts'), head?.group && groupFactsOf(path, head.group, head.noJobs, state))

  const limits = head && `The queue's limits: ${head.limits.join(' · ') || 'none'}.`
  render(element('queue-limits'), (tab === 'groups' || group !== '') && limits)
  render(element('limits-of-queue'), limits)
}

/**
 * @param {string} only
 * @param {QueueHead['awaiting'] | undefined} counts
 */
function waitLinks(only, counts) {
  /** @type {(kind: string, label: string, jobs?: number) => Element} */
  const link = (kind, label, jobs) =>
    h(
      'a',
      { href: linkWith({ only: kind }), 'aria-current': kind === only && 'page' },
      label,
      ' ',
      jobs !== undefined && badge(count(jobs)),
    )
  return [link('', 'Anything'), link('message', 'A message', counts?.message), link('children', 'Children', counts?.children)]
}

/**
 * @param {string} path
 * @param {string} parent
 */
function familyNote(path, parent) {
  const link = h('a', { href: linkTo('job', { path, id: parent }) }, `#${parent}`)
  const whole = h('a', { href: linkTo('queue', { path }) }, 'Show the whole queue')
  return h('span', {}, 'Only the children of ', link, ' that the queue still keeps. ', whole)
}

/**
 * @param {string} path
 * @param {QueueHead} counts
 * @param {State} state
 */
function factsOf(path, { workers, oldestWaitingAge, awaitingMessage, awaitingChildren, isPaused }, { isReadOnly }) {
  const waiting = oldestWaitingAge >= 1_000 && ` · the oldest waiting job has been waiting for ${duration(oldestWaitingAge)}`
  const awaiting = [
    awaitingMessage > 0 && ` · ${counted(awaitingMessage, 'job')} waiting for a message`,
    awaitingChildren > 0 && ` · ${counted(awaitingChildren, 'job')} waiting for children`,
  ]
  return [
    h('span.quiet', {}, isPaused && [badge('paused', 'warning'), ' '], counted(workers, 'worker'), waiting, awaiting),
    !isReadOnly && pauseButton({ path }, isPaused),
  ]
}

/**
 * @param {string} path
 * @param {NonNullable<QueueHead['group']>} group
 * @param {QueueHead['noJobs']} noJobs
 * @param {State} state
 */
function groupFactsOf(path, group, noJobs, { isReadOnly }) {
  const links = noJobs?.similar.map(({ name, encodedName }, at) => [
    at === 0 ? ' Did you mean ' : ' or ',
    h('a', { href: linkWith({ group: decodeURIComponent(encodedName) }) }, name),
    at === noJobs.similar.length - 1 && '?',
  ])
  const hint = noJobs && h('span', {}, 'No group named ', h('strong', {}, group.name), ' has jobs.', links)
  // Pausing a mistyped name would only create a group, while the real one goes on.
  if (noJobs?.isKnown === false) return hint

  const facts = [...limitsOf(group), ...(group.oldestAge >= 1_000 ? [`oldest job added ${duration(group.oldestAge)} ago`] : [])]
  const name = ['Group ', h('strong', {}, group.name), ' ', group.isPaused && [badge('paused', 'warning'), ' ']]
  return [
    h('span', {}, name, h('span.quiet', {}, facts.join(' · '))),
    hint,
    !isReadOnly && h('span.actions', {}, pauseButton({ path, group }, group.isPaused), limitsButton(path, group)),
  ]
}

element('jobs').addEventListener('pointermove', () => (pointerMovedAt = Date.now()))
