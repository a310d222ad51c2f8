/** @import { Column, Session, State } from './types.ts' */
import { element, h, render, table } from './elements.js'
import { clientOf, count, counted, dateAndClock, duration } from './format.js'

/** @param {State} state */
export function showSessions({ cluster, sessions }) {
  const total = cluster.latest?.sessions ?? 0
  const content = sessions.present((shown) => [
    table(sessionColumns, shown, { empty: 'No client has a session.' }),
    total > shown.length && h('p.note', {}, `${count(shown.length)} of ${counted(total, 'session')} are shown.`),
  ])
  render(element('session-list'), content)
}

/** @type {Column<Session>[]} */
const sessionColumns = [
  { head: 'Id', style: 'number', cell: ({ id }) => id },
  { head: 'Client', style: 'grow', hint: 'Names in quotes are self-reported and not verified', cell: clientOf },
  { head: 'Started', style: 'wide', cell: ({ startedAt }) => dateAndClock(startedAt) },
  {
    head: 'Silent for',
    style: 'number',
    hint: 'Time since the leader last heard from the client',
    cell: ({ age }) => duration(age),
  },
  {
    head: 'Timeout',
    style: 'number',
    hint: 'The session expires after this much silence',
    cell: ({ timeout }) => duration(timeout),
  },
  { head: 'Events', style: 'number.wide', hint: 'Not yet acknowledged by the client', cell: ({ events }) => count(events) },
]
