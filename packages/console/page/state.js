/** @import { Content, PageState, Reading, State } from './types.ts' */
import { h } from './elements.js'
import { dateAndClock } from './format.js'
import { request, storeToken } from './requests.js'

/** Milliseconds between two polls. The console has news once a second. */
const pollInterval = 500

/** Milliseconds after which data is stale, and a poll is given up. A dead tunnel or a frozen console closes no connection. */
const maxAge = 8_000

/**
 * Something that the console tells the page. It is not known until it arrives, and turns stale unless it keeps arriving. Views
 * draw it through {@link present}, so they can't mistake "not known" for "none", or old data for current data.
 * @template T
 */
export class Fact {
  #name
  /** @type {T | undefined} */
  #value
  #readAt = 0
  #isCutOff = false

  /** @param {string} name the subject of a sentence, in the singular. */
  constructor(name) {
    this.#name = name
  }

  /** @returns {'unknown' | 'current' | 'stale'} */
  get status() {
    if (this.#value === undefined) return 'unknown'
    // The time of day, unlike `performance.now()`, goes on while the computer sleeps.
    return this.#isCutOff || Math.abs(Date.now() - this.#readAt) > maxAge ? 'stale' : 'current'
  }

  /** The latest value, however old. Undefined if it is not known. */
  get latest() {
    return this.#value
  }

  /** The local time at which the latest value was read, as text. */
  get time() {
    return dateAndClock(this.#readAt)
  }

  /** @param {Reading<T> | undefined} reading undefined if the console doesn't know. The earlier value then stays, and ages. */
  update(reading) {
    if (reading === undefined) return

    this.#value = reading.value
    this.#readAt = Date.now() - reading.age
    this.#isCutOff = false
  }

  /** Makes it stale at once. */
  cutOff() {
    this.#isCutOff = true
  }

  /**
   * @param {(value: T) => Content} draw called only if there is a value.
   * @returns {Content}
   */
  present(draw) {
    if (this.#value === undefined) return h('p.empty', {}, `${this.#name} is not known at the moment.`)
    if (this.status === 'current') return draw(this.#value)

    const note = h('p.note.outdated', {}, `${this.#name} may be out of date. It was read at ${this.time}.`)
    return [note, h('div.stale', {}, draw(this.#value))]
  }
}

/** @type {State} */
export const state = {
  cluster: new Fact('The state of the cluster'),
  memory: new Fact('Memory use'),
  slow: new Fact('The list of slow commands'),
  sessions: new Fact('The list of sessions'),
  queues: new Fact('The list of job queues'),
  points: [],
  now: 0,
  manageJobs: false,
  isReadOnly: true,
  isDisconnected: false,
}

/**
 * What casts doubt on everything in a view, including the parts that the view loads itself.
 * @returns {string | undefined}
 */
export function caveat() {
  const { cluster } = state
  if (cluster.latest === undefined) return undefined
  if (state.isDisconnected) return `This page has lost its connection to the console. It was last updated at ${cluster.time}.`
  return cluster.latest.leader === undefined ? 'The cluster has no leader, so this page may be out of date.' : undefined
}

/**
 * Keeps {@link state} up to date for as long as the page is open.
 * @param {() => void} onChange
 */
export function watchState(onChange) {
  let known = 0

  function disconnect() {
    for (const fact of Object.values(state)) if (fact instanceof Fact) fact.cutOff()
    state.isDisconnected = true
    known = 0
    onChange()
  }

  async function poll() {
    try {
      /** @type {PageState | null} */
      const news = await request('state', { known: String(known) }, { signal: AbortSignal.timeout(maxAge) })
      if (news === null) return

      known = news.cluster.value.at
      update(news)
    } catch (error) {
      // The console has another token now, and the login page will ask for it.
      if (/** @type {{ status?: number }} */ (error).status === 401) {
        storeToken('')
        location.reload()
      }
      return disconnect()
    } finally {
      setTimeout(() => void poll(), pollInterval)
    }

    onChange()
  }

  // A poll that hangs, or that brings nothing new, reports no error.
  setInterval(() => !state.isDisconnected && state.cluster.status === 'stale' && disconnect(), 1_000)
  void poll()
}

/** @param {PageState} news */
function update({ cluster, history, sessions, queues, manageJobs, isReadOnly }) {
  const { value, age } = cluster
  state.cluster.update(cluster)
  state.memory.update(value.memory && { value: value.memory, age })
  state.slow.update(value.isAnswering ? { value: value.slow, age } : undefined)
  state.sessions.update(sessions)
  state.queues.update(queues)
  if (!value.isAnswering) for (const fact of [state.memory, state.slow]) fact.cutOff()
  if (!value.isAnswering || value.lostMajority || value.lostData || value.awaitsInit)
    for (const fact of [state.sessions, state.queues]) fact.cutOff()

  const earlier = state.points.filter(({ at }) => at >= history.from && at < history.points[0].at)
  state.points = [...earlier, ...history.points]
  state.now = value.at
  state.manageJobs = manageJobs
  state.isReadOnly = isReadOnly
  state.isDisconnected = state.cluster.status === 'stale'
}
