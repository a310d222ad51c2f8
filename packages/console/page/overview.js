/** @import { Cluster, Column, Content, Format, LeaderChange } from './types.ts' */
/** @import { LoadPoint, MemberView, QueueView, SlowView, State, Tone } from './types.ts' */
import { badge, detail, element, h, parentOf, render, table } from './elements.js'
import { bytes, clientOf, clock, count, counted, countTones, duration, linkTo } from './format.js'
import { plot } from './plot.js'

/** Rows in each list of recent events. */
const maxRecent = 5

/**
 * The state of the cluster in one sentence, with its tone.
 * @param {State} state
 * @returns {{ tone: Exclude<Tone, 'accent'>, text: string }}
 */
export function verdictOf({ cluster, queues, isConnected }) {
  if (!isConnected) return { tone: 'bad', text: 'This page has lost its connection to the console' }
  if (cluster === undefined) return { tone: '', text: 'Connecting to the cluster …' }
  if (cluster.members.every(({ state }) => state === undefined)) return { tone: 'bad', text: 'No member is responding' }
  if (cluster.leader === undefined) return { tone: 'bad', text: 'The cluster has no leader and cannot accept writes' }
  if (!cluster.canWrite) return { tone: 'bad', text: `Member ${cluster.leader} is the leader, but cannot accept writes` }
  const problems = cluster.problems.length + queues.filter(hasFailedJobs).length
  if (problems === 0) return { tone: 'good', text: 'The cluster is healthy' }
  return { tone: 'warning', text: `The cluster is working, with ${counted(problems, 'problem')}` }
}

/** @param {State} state */
export function showOverview(state) {
  const { cluster, queues, points } = state
  const { tone, text } = verdictOf(state)
  element('verdict').className = `card verdict ${tone}`
  render(element('verdict-text'), text)
  if (cluster === undefined) return
  render(element('facts'), factsOf(cluster))
  render(element('problems'), problemsOf(cluster, state))
  showPlot('rate', count, points, cluster)
  showPlot('latency', duration, points, cluster)
  render(element('members'), table(memberColumns, cluster.members, { empty: 'No member has responded yet.' }))
  render(element('leaders'), table(leaderColumns, cluster.changes.slice(0, maxRecent)))
  parentOf('overview-queues').hidden = queues.length === 0
  render(element('overview-queues'), queueTable(state, queues.slice(0, maxRecent)))
  const empty = 'No command has blocked a member for long.'
  render(element('slow'), table(slowColumns, cluster.slow.slice(0, maxRecent), { empty }))
}

/** @param {State} state */
export function showQueues(state) {
  render(element('queues'), queueTable(state, state.queues))
  element('queues-note').hidden = state.manageJobs
}

/** @param {QueueView} queue */
const hasFailedJobs = ({ counts }) => counts.failed > 0

/** @param {Cluster} cluster */
function factsOf({ at, leader, term, members, sessions }) {
  const answering = members.filter(({ state }) => state !== undefined).length
  return [
    ...(members.length === 0 ? [] : [`${answering} of ${counted(members.length, 'member')} online`]),
    ...(leader === undefined ? [] : [`member ${leader} is the leader in term ${term}`, counted(sessions, 'session')]),
    clock(at),
  ].join(' · ')
}

/**
 * @param {Cluster} cluster
 * @param {State} state
 */
function problemsOf({ at, problems }, { queues, manageJobs }) {
  const ofMembers = problems.map(({ members, message, since }) => {
    const who = members.length === 0 ? '' : `, reported by ${members.length === 1 ? 'member' : 'members'} ${members.join(', ')}`
    const sentence = message.charAt(0).toUpperCase() + message.slice(1)
    return h('li', {}, h('span', {}, sentence), h('span.quiet', {}, `for ${duration(Math.max(1_000, at - since))}${who}`))
  })
  const ofQueues = queues.filter(hasFailedJobs).map(({ path, counts }) => {
    const link = manageJobs && h('a', { href: linkTo('queue', { path, tab: 'failed' }) }, 'Show failed jobs')
    return h('li', {}, h('span', {}, h('code', {}, path), ` has ${counted(counts.failed, 'failed job')}`), link)
  })
  const more = ofQueues.length - maxRecent
  const rest = more > 0 && h('li', {}, h('a', { href: '#queues' }, `${counted(more, 'more queue')} with failed jobs`))
  return [ofMembers, ofQueues.slice(0, maxRecent), rest]
}

/**
 * @param {'rate' | 'latency'} name
 * @param {Format} format
 * @param {readonly LoadPoint[]} points
 * @param {Cluster} cluster
 */
function showPlot(name, format, points, { at, changes }) {
  const values = points.map((point) => ({ at: point.at, value: point[name] }))
  const outages = changes.flatMap((change, index) =>
    change.leader === undefined ? [{ from: change.at, to: changes[index - 1]?.at ?? at }] : [],
  )
  const value = values.at(-1)?.value
  render(element(name), value === undefined ? '–' : format(value))
  render(element(`${name}-plot`), plot(values, format, outages))
}

/** @param {MemberView} member */
function rolesOf({ state, type, isReady }) {
  if (state === undefined) return badge('no answer', 'bad')
  return [badge(type === 'learner' ? type : state, state === 'leader' ? 'accent' : ''), !isReady && badge('not ready', 'warning')]
}

/**
 * @param {number | undefined} value
 * @param {Format} format
 */
const ifKnown = (value, format) => (value === undefined ? '–' : format(value))

/** @type {Column<MemberView>[]} */
const memberColumns = [
  { head: 'Member', cell: ({ id, isReady }) => [h(`span.dot.${isReady ? 'good' : 'bad'}`), id] },
  { head: 'Role', cell: rolesOf },
  { head: 'Address', style: 'grow', cell: ({ address }) => h('code', {}, address) },
  { head: 'Lag', style: 'number', hint: 'Committed entries that it has not applied', cell: ({ lag }) => ifKnown(lag, count) },
  { head: 'Term', style: 'number.wide', cell: ({ term }) => ifKnown(term, String) },
  { head: 'On disk', style: 'number.wide', cell: ({ bytesOnDisk }) => ifKnown(bytesOnDisk, bytes) },
]

/** @type {Column<LeaderChange>[]} */
const leaderColumns = [
  { head: 'Seen at', cell: ({ at }) => clock(at) },
  { head: 'Leader', style: 'grow', cell: ({ leader }) => (leader === undefined ? badge('none', 'bad') : `member ${leader}`) },
  { head: 'Term', style: 'number', cell: ({ term }) => term },
]

/** @type {Column<SlowView>[]} */
const slowColumns = [
  { head: 'At', cell: ({ at }) => clock(at) },
  { head: 'Command', style: 'grow', cell: ({ operation, origin }) => [operation, origin && detail(clientOf(origin))] },
  { head: 'Member', style: 'number.wide', cell: ({ member }) => member },
  { head: 'Took', style: 'number', cell: ({ millis }) => duration(millis) },
]

/**
 * @param {State} state
 * @param {readonly QueueView[]} queues
 */
function queueTable({ manageJobs }, queues) {
  /** @param {QueueView} queue */
  const nameOf = ({ path, counts }) => {
    const href = linkTo('queue', { path, tab: ['failed', 'retrying'].find((name) => counts[name] > 0) ?? 'active' })
    return h(manageJobs ? 'a' : 'span', { href: manageJobs && href }, h('code', {}, path))
  }
  /** @type {(name: string, value: number) => Content} */
  const numberOf = (name, value) =>
    name in countTones && value > 0 ? badge(count(value), countTones[name]) : ifKnown(value, count)
  /** @type {(head: string, style?: string) => Column<QueueView>} */
  const column = (head, style = '') => {
    const name = head.toLowerCase()
    return { head, style: `number.${style}`, cell: ({ counts }) => numberOf(name, counts[name]) }
  }
  const columns = [
    { head: 'Queue', style: 'grow', cell: nameOf },
    column('Workers', 'wide'),
    column('Waiting'),
    column('Delayed', 'wide'),
    column('Active', 'wide'),
    column('Completed', 'wide'),
    column('Retrying'),
    column('Failed'),
  ]
  return table(columns, queues, { empty: 'This cluster has no job queues.' })
}
