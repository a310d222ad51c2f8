/** @import { Column, Get, GroupRow, JobState, Query, State } from './types.ts' */
import { badge, detail, element, h, render, table } from './elements.js'
import { count, countTones, duration, interval, linkTo } from './format.js'
import { limitsButton, pauseButton } from './job-actions.js'
import { linkWith, pager } from './place.js'

/**
 * The states that have a column, in the order of their urgency.
 * @type {JobState[]}
 */
const shownStates = ['failed', 'retrying', 'active', 'waiting', 'delayed']

/** @type {Record<string, { label: string, empty: string }>} */
const kinds = {
  '': { label: 'By name', empty: 'No group has jobs or settings.' },
  failing: { label: 'Most failures', empty: 'No group has failed or retrying jobs.' },
  behind: { label: 'Most behind', empty: 'No group has waiting jobs.' },
  paused: { label: 'Paused', empty: 'No group is paused.' },
}

/**
 * Loads and shows one page of a queue's groups.
 * @param {Get} get
 * @param {Query} place
 * @param {State} state
 */
export async function loadGroups(get, { path, search, only, after }, state) {
  const { items, next, isCut } = await get('groups', { path, search, only, after })

  const none = search === '' ? kinds[only].empty : 'No group has such a name.'
  const empty = after === '' ? none : 'There are no more groups.'
  const groups = table(groupColumns(path, only, state), items, {
    empty,
    row: ({ encodedName }) => ({ 'data-key': encodedName, class: 'group' }),
  })
  render(element('jobs'), groups, isCut && h('p.note', {}, `Only the first ${items.length} are shown.`), pager(next))
}

/** @param {string} only the kind of groups that is shown. */
export function kindLinks(only) {
  return Object.entries(kinds).map(([kind, { label }]) =>
    h('a', { href: linkWith({ only: kind, search: '' }), 'aria-current': kind === only && 'page' }, label),
  )
}

/**
 * The limits that a group has of its own.
 * @param {GroupRow} group
 */
export function limitsOf({ concurrency, rateLimit }) {
  return [
    ...(concurrency === null ? [] : [`concurrency ${concurrency}`]),
    ...(rateLimit === null ? [] : [`${count(rateLimit.max)} per ${interval(rateLimit.duration)}`]),
  ]
}

/**
 * @param {string} path
 * @param {string} only
 * @param {State} state
 * @returns {Column<GroupRow>[]}
 */
function groupColumns(path, only, { isReadOnly }) {
  /** @param {GroupRow} group */
  const nameOf = (group) => {
    const tab = shownStates.find((state) => group[state] > 0) ?? 'completed'
    const link = h('a', { href: linkTo('queue', { path, tab, group: decodeURIComponent(group.encodedName) }) }, group.name)
    return [link, group.isPaused && [' ', badge('paused', 'warning')], detail(limitsOf(group).join(' · '))]
  }
  /** @type {(state: JobState) => Column<GroupRow>} */
  const countColumn = (state) => ({
    head: state.charAt(0).toUpperCase() + state.slice(1),
    style: 'number.labelled',
    cell: (group) =>
      group[state] > 0 && state in countTones ? badge(count(group[state]), countTones[state]) : count(group[state]),
  })

  return [
    { head: 'Group', style: 'grow', cell: nameOf },
    ...shownStates.map(countColumn),
    only === 'behind' ? waitedColumn : oldestColumn,
    {
      head: '',
      style: 'actions',
      cell: (group) => !isReadOnly && [pauseButton({ path, group }, group.isPaused), limitsButton(path, group)],
    },
  ]
}

/** @type {Column<GroupRow>} */
const oldestColumn = {
  head: 'Oldest',
  style: 'number.labelled',
  hint: 'Time since its oldest unfinished job was added',
  cell: ({ oldestAge }) => (oldestAge === 0 ? '–' : duration(oldestAge)),
}

/** @type {Column<GroupRow>} */
const waitedColumn = {
  head: 'Waited',
  style: 'number.labelled',
  hint: 'How long its first waiting job has waited',
  cell: ({ oldestWaitingAge }) => duration(oldestWaitingAge),
}
