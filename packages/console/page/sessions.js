/** @import { Column, Content, Query, Session, State } from './types.ts' */
import { element, h, render, table } from './elements.js'
import { clientOf, count, counted, dateAndClock, duration } from './format.js'
import { pager } from './place.js'
import { Latest } from './requests.js'

/** The sessions that come with the console's state. It has one more if there is a second page. */
const firstPageSize = 200

const requests = new Latest(element('session-list'))

/**
 * @param {State} state
 * @param {Query} parameters
 * @param {boolean} isNew
 */
export function showSessions({ cluster, sessions }, { after = '' }, isNew) {
  const total = cluster.latest?.sessions ?? 0
  /** @type {(shown: readonly Session[], next: Query | undefined) => Content} */
  const pageOf = (shown, next) => [
    (after !== '' || next !== undefined)
      && h('p.note', {}, `This page shows ${count(shown.length)} of ${counted(total, 'session')}.`),
    table(sessionColumns, shown, { empty: after === '' ? 'No client has a session.' : 'There are no more sessions.' }),
    pager(next),
  ]

  requests.turnTo({ after })
  if (after === '') {
    /** @param {readonly Session[]} found */
    const nextOf = (found) => (found.length > firstPageSize ? { after: String(found[firstPageSize - 1].id) } : undefined)
    const content = sessions.present((found) => pageOf(found.slice(0, firstPageSize), nextOf(found)))
    return render(element('session-list'), content)
  }

  requests.refresh({ isNew }, async (get) => {
    const { items, next } = await get('sessions', { after })
    render(element('session-list'), pageOf(items, next))
  })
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
