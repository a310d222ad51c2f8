/** @import { Column, Query, Resource, ResourceDetails, ResourceUser, State } from './types.ts' */
import { badge, detail, element, h, input, render, table } from './elements.js'
import { bytes, clientOf, counted, dateAndClock, duration, linkTo, visibleName } from './format.js'
import { pager } from './place.js'
import { Latest } from './requests.js'
import { contentOf } from './resources.js'

/** The types whose members list every holder and waiter. Of others, they name the first ten sessions in each role. */
const typesWithLines = new Set(['lock', 'read-write-lock', 'semaphore', 'leader-election'])

const requests = new Latest(element('users'))

/**
 * Shows one resource, and who holds it, waits for it or listens to it.
 * @param {State} state
 * @param {Query} parameters
 * @param {boolean} isNew
 */
export function showResource(state, { path = '', key = '', after = '' }, isNew) {
  render(element('resource-title'), visibleName(path))

  const place = { path, key, after }
  if (requests.turnTo(place)) render(element('resource-facts'))
  requests.refresh({ isNew }, async (get) => {
    const details = await get('resource', place).catch((error) => {
      if (error.name !== 'AbortError') render(element('resource-facts'))
      throw error
    })

    input('key').hidden = details?.status.type !== 'lock' || details.isSummary
    render(element('resource-facts'), details !== null && factsOf(details.status, state))
    const gone = h('p.empty', {}, 'There is no resource at this path. It may have been deleted.')
    render(element('users'), details === null ? gone : usersOf(details, place, state))
  })
}

/**
 * @param {Resource} resource
 * @param {State} state
 */
function factsOf({ path, type, counts, sizeBytes, isOverQuota }, { manageJobs }) {
  return [
    [badge(type), isOverQuota && badge('over quota', 'bad'), ' ', contentOf(counts)],
    sizeBytes !== undefined && h('span.count', {}, h('span.quiet', {}, 'memory: '), bytes(sizeBytes)),
    manageJobs && type === 'job-queue' && [' ', h('a', { href: linkTo('queue', { path }) }, 'Show jobs')],
  ]
}

/**
 * @param {ResourceDetails} details
 * @param {Query} place
 * @param {State} state
 */
function usersOf({ status, users: { items, next }, isSummary, isCut }, { key, after }, { now }) {
  /** @type {Column<ResourceUser>} */
  const keyColumn = { head: 'Key', style: 'wrap.key', cell: keyOf }
  /** @param {ResourceUser} user */
  const timeOf = ({ since }) => (since === undefined ? '–' : [duration(Math.max(0, now - since)), detail(dateAndClock(since))])
  /** @type {Column<ResourceUser>[]} */
  const columns = [
    ...(items.some((user) => user.key !== undefined) ? [keyColumn] : []),
    {
      head: 'Role',
      cell: ({ role, place }) => badge(place === undefined ? role : `${role} ${place}`, role === 'holder' ? 'accent' : ''),
    },
    // Members of 0.12.0 report no permits, so their absence tells nothing unless another user has them.
    ...(items.some((user) => user.permits !== undefined) ? [permitsColumn(status)] : []),
    { head: 'Client', style: 'grow', cell: ({ origin, session }) => [origin && clientOf(origin), detail(`session ${session}`)] },
    { head: 'For', style: 'number', cell: timeOf },
  ]

  const nobody = key === '' ? 'No client holds it, waits for it or listens to it.' : 'Nobody holds this key or waits for it.'
  const empty = after === '' ? nobody : 'The list has become shorter, and ends before this page.'
  const hasLines = typesWithLines.has(status.type)
  const notes = [
    hasLines && isSummary && 'Keys and complete lines are shown once the members are upgraded.',
    isCut && 'There are more, but the members list no further.',
    !hasLines && items.length >= 10 && 'Only the first sessions in each role are listed.',
  ]
  /** @param {ResourceUser} user */
  const row = ({ place }) => ({ class: place !== undefined && 'waiter' })
  return [table(columns, items, { empty, row }), notes.map((note) => note && h('p.note', {}, note)), pager(next)]
}

/**
 * @param {Resource} resource
 * @returns {Column<ResourceUser>}
 */
function permitsColumn({ type }) {
  if (type === 'read-write-lock')
    return { head: 'Mode', style: 'permits', cell: ({ permits = 1 }) => (permits === 1 ? 'read' : 'write') }
  return { head: 'Permits', style: 'number.permits', cell: ({ permits = 1 }) => counted(permits, 'permit') }
}

/** @param {ResourceUser} user */
function keyOf({ key }) {
  return key === undefined ? h('span.quiet', {}, 'no key') : h('code', {}, key === '' ? '""' : key)
}
