/** @import { JobDetails, State, Tone } from './types.ts' */
import { badge, h } from './elements.js'
import { count, counted, dateAndClock, duration, relative } from './format.js'
import { retryFromButton } from './job-actions.js'
import { pager } from './place.js'

/** @type {Record<string, Tone>} */
const tones = { completed: 'good', failed: 'bad', 'timed out': 'warning', sleeping: 'accent', waiting: 'accent' }

/**
 * A job's steps, sleeps and waits, the earliest first.
 * @param {string} path
 * @param {JobDetails} job
 * @param {State} state
 */
export function timelineOf(path, { id, timeline, earlierSteps }, { now, isReadOnly }) {
  const items = timeline.map((entry) =>
    h(
      'li',
      { 'data-key': entry.encodedName },
      h(
        'div',
        {},
        h('strong', {}, entry.name),
        ' ',
        badge(entry.outcome, tones[entry.outcome]),
        h('span.detail', {}, factsOf(entry, now)),
        entry.text !== '' && h('code', {}, entry.text),
      ),
      entry.isRetriable && !isReadOnly && retryFromButton(path, id, entry),
    ),
  )
  const earlier = earlierSteps > 0 ? { after: String(earlierSteps) } : undefined
  return [pager(earlier, { first: 'Latest steps', next: `Earlier steps (${count(earlierSteps)})` }), h('ol.timeline', {}, items)]
}

/**
 * @param {JobDetails['timeline'][number]} entry
 * @param {number} now
 */
function factsOf({ kind, outcome, startedAt, endedAt, dueAt, attempts, isPartial }, now) {
  const atLeast = isPartial ? 'at least ' : ''
  const isUnderWay = outcome === 'sleeping' || outcome === 'waiting'
  const facts = [
    kind,
    startedAt !== undefined && dateAndClock(startedAt),
    startedAt !== undefined && endedAt !== undefined && `took ${atLeast}${duration(endedAt - startedAt)}`,
    startedAt !== undefined && isUnderWay && `${duration(now - startedAt)} so far`,
    dueAt !== undefined && `${outcome === 'sleeping' ? 'ends' : 'times out'} ${relative(dueAt, now)}`,
    attempts !== undefined && atLeast + counted(attempts, 'attempt'),
  ]
  return facts.filter(Boolean).join(' · ')
}
