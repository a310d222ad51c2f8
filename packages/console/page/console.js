/** @import { LoadedState, PageMessages, Query, State } from './types.ts' */
import { badge, element, render } from './elements.js'
import { count } from './format.js'
import { act } from './job-actions.js'
import { showJob } from './job.js'
import { showOverview, showQueues, verdictOf } from './overview.js'
import { leaveQueue, showQueue } from './queue.js'
import { showResources, showSessions } from './resources.js'

/** Milliseconds that the graphs show at most. */
const maxShown = 600_000

/**
 * The views by their names in the address, and the link of the navigation that each belongs to.
 * @type {Record<string, { show: (state: LoadedState, parameters: Query, isNew: boolean) => void, link: string }>}
 */
const views = {
  overview: { show: showOverview, link: 'overview' },
  queues: { show: showQueues, link: 'queues' },
  queue: { show: showQueue, link: 'queues' },
  job: { show: showJob, link: 'queues' },
  resources: { show: showResources, link: 'resources' },
  sessions: { show: showSessions, link: 'sessions' },
}

/**
 * What the console has sent. `points` say how busy the cluster was, the oldest first.
 * @type {State}
 */
const state = { cluster: undefined, points: [], sessions: [], queues: [], manageJobs: false, isConnected: true }

/** @param {boolean} isNew whether the view must load its content again at once. */
function show(isNew) {
  // A browser that is already logged in skips the login page, which would have removed the token from the address.
  if (location.hash.startsWith('#token=')) history.replaceState(null, '', location.pathname)
  const [given, query] = location.hash.slice(1).split('?')
  // Until the first event, the console answers no other request.
  const name = Object.hasOwn(views, given) && state.cluster !== undefined ? given : 'overview'
  const view = views[name]
  for (const each of Object.keys(views)) element(`${each}-view`).hidden = each !== name
  for (const link of element('navigation').querySelectorAll('a')) link.ariaCurrent = link.hash === `#${view.link}` ? 'page' : null
  if (name !== 'queue') leaveQueue()
  showHeader()
  view.show(/** @type {LoadedState} */ (state), Object.fromEntries(new URLSearchParams(query)), isNew)
}

function showHeader() {
  const { tone, text } = verdictOf(state)
  const labels = { good: 'Healthy', warning: 'Needs attention', bad: state.isConnected ? 'No writes' : 'Disconnected' }
  render(element('health'), tone !== '' && badge(labels[tone], tone))
  document.title = tone === 'bad' ? `! ${text}` : 'Copycat console'
  const failed = state.queues.reduce((sum, { counts }) => sum + (counts.failed ?? 0), 0)
  render(element('failed'), failed > 0 && badge(count(failed), 'bad'))
}

const events = new EventSource('events')

/**
 * @template {keyof PageMessages} Name
 * @param {Name} name
 * @param {(data: PageMessages[Name]) => unknown} take
 */
const on = (name, take) => events.addEventListener(name, ({ data }) => take(JSON.parse(data)))

on('options', ({ manageJobs }) => (state.manageJobs = manageJobs))
on('history', ({ points }) => (state.points = points))
on('sessions', (sessions) => (state.sessions = sessions))
on('queues', (queues) => (state.queues = queues))
on('cluster', (cluster) => {
  const isFirst = state.cluster === undefined
  // A point without a rate follows a pause, after which the graphs begin again.
  const kept = cluster.point.rate === undefined ? [] : state.points.filter(({ at }) => at >= cluster.at - maxShown)
  Object.assign(state, { cluster, points: [...kept, cluster.point], isConnected: true })
  show(isFirst)
})

events.addEventListener('error', () => {
  state.isConnected = false
  showHeader()
  showOverview(state)
  // The console has refused the connection: perhaps it has another token now.
  if (events.readyState === EventSource.CLOSED) setTimeout(() => location.reload(), 5_000)
})

addEventListener('hashchange', () => {
  show(true)
  scrollTo(0, 0)
})

document.addEventListener('click', ({ target }) => {
  if (target instanceof HTMLElement && target.dataset.action !== undefined) void act({ ...target.dataset }).then(() => show(true))
})
