/** @import { Column, Get, Query, Schedule, State } from './types.ts' */
import { detail, element, h, render, table } from './elements.js'
import { count, dateAndClock, interval, linkTo, relative } from './format.js'
import { pager } from './place.js'

/**
 * Loads and shows one page of a queue's schedules.
 * @param {Get} get
 * @param {Query} place
 * @param {State} state
 */
export async function loadSchedules(get, { path, after }, state) {
  /** @param {NonNullable<Schedule['last']>} run */
  const last = ({ id, scheduledAt }) => h('a', { href: linkTo('job', { path, id: String(id) }) }, dateAndClock(scheduledAt))
  /** @param {Schedule['schedule']} rule */
  const rule = ({ cron, timeZone = 'UTC', every }) =>
    cron === undefined ? `every ${interval(every)}` : [h('code', {}, cron), detail(timeZone)]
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

  const { items, next } = await get('schedules', { path, after })
  render(element('jobs'), table(columns, items, { empty: 'This queue has no schedules.' }), pager(next))
}
