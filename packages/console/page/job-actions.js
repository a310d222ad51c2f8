/** @import { GroupRow, JobRow, JobState, Query, Scope } from './types.ts' */
import { element, h, render } from './elements.js'
import { counted } from './format.js'
import { askForLimits } from './limits-dialog.js'
import { request, requestTimeout } from './requests.js'

/** What a person can do with a job in each state. */
const actions = {
  waiting: ['cancel'],
  delayed: ['promote', 'cancel'],
  retrying: ['promote', 'cancel'],
  active: ['requeue', 'cancel'],
  completed: ['remove'],
  failed: ['retry', 'remove'],
  cancelled: ['remove'],
}

/** @type {Record<string, { label: string, done: string, question?: string }>} */
const words = {
  retry: { label: 'Retry', done: 'was requeued' },
  promote: { label: 'Promote', done: 'was promoted, and can start now' },
  requeue: { label: 'Requeue', done: 'was stopped and will run again', question: 'Stop job # and run it again?' },
  remove: { label: 'Remove', done: 'was removed', question: 'Permanently remove job #?' },
  cancel: { label: 'Cancel', done: 'was cancelled', question: 'Cancel job #?' },
}

const stopping = "was told to stop. It stays active until its handler returns, or its worker's lockDuration has passed"
const unchanged = 'was not changed. Its state has changed since, or another job now has its key'

/** Milliseconds for which the outcome of an action is shown. */
const noticeDuration = 8_000

/** @type {ReturnType<typeof setTimeout> | undefined} */
let noticeTimer

/**
 * @param {string} path
 * @param {Pick<JobRow, 'id' | 'state'> & { stopReason?: JobRow['stopReason'] }} job
 */
export function jobButtons(path, { id, state, stopReason }) {
  const possible = actions[state].filter((action) => stopReason !== 'cancel' && action !== stopReason)
  return possible.map((action) => {
    const { label } = words[action]
    return h(
      'button',
      { ...dataOf(action, { path }), 'data-id': id, 'data-key': `${action} ${id}`, 'aria-label': `${label} job ${id}` },
      label,
    )
  })
}

/**
 * The button that acts on all jobs of a tab, if it has one.
 * @param {string} tab
 * @param {Scope} scope
 * @param {Record<JobState, number>} counts
 */
export function bulkButton(tab, scope, counts) {
  if (tab === 'failed' && counts.failed > 0)
    return h('button.primary', { ...dataOf('retryAll', scope), 'data-count': counts.failed }, 'Retry all')
  if ((tab === 'delayed' || tab === 'retrying') && counts[tab] > 0)
    return h('button.primary', { ...dataOf('promoteAll', scope), 'data-count': counts.delayed + counts.retrying }, 'Promote all')
  return undefined
}

/**
 * @param {Scope} scope
 * @param {boolean} isPaused
 */
export function pauseButton(scope, isPaused) {
  const verb = isPaused ? 'Resume' : 'Pause'
  const label = scope.group === undefined ? `${verb} queue` : verb
  return h(
    'button',
    { ...dataOf(verb.toLowerCase(), scope), 'aria-label': scope.group && `${verb} group ${scope.group.name}` },
    label,
  )
}

/**
 * @param {string} path
 * @param {GroupRow} group
 */
export function limitsButton(path, group) {
  const limits = {
    'data-concurrency': group.concurrency ?? undefined,
    'data-max': group.rateLimit?.max,
    'data-duration': group.rateLimit?.duration,
  }
  return h(
    'button',
    { ...dataOf('configureGroup', { path, group }), ...limits, 'aria-label': `Limits of group ${group.name}` },
    'Limits',
  )
}

/**
 * With the key, a click that began on one button can't end on another that has taken its place.
 * @param {string} action
 * @param {Scope} scope
 */
function dataOf(action, { path, group }) {
  return {
    'data-key': action,
    'data-action': action,
    'data-path': path,
    'data-group': group?.encodedName,
    'data-label': group?.name,
  }
}

/** Does what one of these buttons says, and shows the outcome. @param {DOMStringMap} data of the button. */
export async function act(data) {
  const { action = '', path = '', id = '', group } = data
  const { subject, question, timeout, outcome } = planOf(data)
  if (question !== undefined && !confirm(question)) return

  /** @type {Query | undefined} */
  const settings = action === 'configureGroup' ? await askForLimits(data) : {}
  if (settings === undefined) return

  notify(`${subject} …`, Infinity)
  try {
    const signal = timeout === undefined ? null : AbortSignal.timeout(timeout)
    const parameters = { path, action, id, ...(group !== undefined && { group: decodeURIComponent(group) }), ...settings }
    notify(outcome(await request('jobs', parameters, { method: 'POST', signal })))
  } catch (error) {
    const { message, status = 500 } = /** @type {Error & { status?: number }} */ (error)
    const reason = message.trim().replace(/\.?$/, '.')
    notify(`${subject}: ${reason}${status >= 500 ? ' The change may or may not have been made.' : ''}`)
  }
}

/**
 * @param {DOMStringMap} data of a button.
 * @returns {{ subject: string, question?: string | undefined, timeout?: number, outcome: (result: unknown) => string }}
 */
function planOf({ action = '', path, id = '', count, label: group }) {
  // Changing all jobs has no timeout, because it takes as long as there are jobs.
  if (action === 'retryAll' || action === 'promoteAll') {
    const [verb, done, noun] =
      action === 'retryAll' ? ['Retry', 'Retried', 'failed job'] : ['Promote', 'Promoted', 'delayed or retrying job']
    const question = `${verb} ${counted(Number(count), noun)} of ${group === undefined ? '' : `the group ${group} in `}${path}?`
    return { subject: `${verb} all`, question, outcome: (jobs) => `${done} ${counted(Number(jobs), 'job')}.` }
  }

  const timeout = requestTimeout
  const target = group === undefined ? 'The queue' : `The group ${group}`
  if (action === 'pause') return { subject: 'Pause', timeout, outcome: () => `${target} was paused. Active jobs keep running.` }
  if (action === 'resume') return { subject: 'Resume', timeout, outcome: () => `${target} was resumed.` }
  if (action === 'configureGroup') return { subject: 'Limits', timeout, outcome: () => `${target} has its new limits.` }

  const { label, done, question } = words[action]
  return {
    subject: `${label} job ${id}`,
    question: question?.replace('#', id),
    timeout,
    outcome(result) {
      if (result === 'stopping') return `Job ${id} ${stopping}.`
      return `Job ${id} ${result === true ? done : unchanged}.`
    },
  }
}

/** @param {string} text */
function notify(text, duration = noticeDuration) {
  render(element('notice'), text)
  clearTimeout(noticeTimer)
  if (duration !== Infinity) noticeTimer = setTimeout(() => render(element('notice')), duration)
}
