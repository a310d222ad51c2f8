/** @import { Column, Get, GroupRow, JobState, Query, State } from './types.ts' */
import { badge, detail, element, h, render, table } from './elements.js'
import { count, countTones, duration, interval, linkTo } from './format.js'
import { limitsButton, pauseButton } from './job-actions.js'
import { pager } from './place.js'

/**
 * The states that have a column, in the order of their urgency.
 * @type {JobState[]}
 */
const shownStates = ['failed', 'retrying', 'active', 'waiting', 'delayed']

/**
 * Loads and shows one page of a queue's groups.
 * @param {Get} get
 * @param {Query} place
 * @param {State} state
 */
export async function loadGroups(get, { path, search, after }, state) {
  const { items, next } = await get('groups', { path, search, after })

  const empty = search === '' ? 'No group has jobs or settings.' : 'No group has such a name.'
  const groups = table(groupColumns(path, state), items, {
    empty,
    row: ({ encodedName }) => ({ 'data-key': encodedName, class: 'group' }),
  })
  render(element('jobs'), groups, pager(next))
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
 * @param {State} state
 * @returns {Column<GroupRow>[]}
 */
function groupColumns(path, { isReadOnly }) {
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
    {
      head: 'Oldest',
      style: 'number.labelled',
      hint: 'Time since its oldest unfinished job was added',
      cell: ({ oldestAge }) => (oldestAge === 0 ? '–' : duration(oldestAge)),
    },
    {
      head: '',
      style: 'actions',
      cell: (group) => !isReadOnly && [pauseButton({ path, group }, group.isPaused), limitsButton(path, group)],
    },
  ]
}
