/** @import { JobRow } from './types.ts' */
import { element, h, render } from './elements.js'
import { counted } from './format.js'
import { request, requestTimeout } from './requests.js'

/** What a person can do with a job in each state. */
const actions = {
  waiting: ['cancel'],
  delayed: ['cancel'],
  retrying: ['cancel'],
  active: ['requeue', 'cancel'],
  completed: ['remove'],
  failed: ['retry', 'remove'],
  cancelled: ['remove'],
}

/** @type {Record<string, { label: string, done: string, question?: string }>} */
const words = {
  retry: { label: 'Retry', done: 'was requeued' },
  requeue: { label: 'Requeue', done: 'was stopped and will run again', question: 'Stop job # and run it again?' },
  remove: { label: 'Remove', done: 'was removed', question: 'Permanently remove job #?' },
  cancel: { label: 'Cancel', done: 'was cancelled', question: 'Cancel job #?' },
}

/** Milliseconds for which the outcome of an action is shown. */
const noticeDuration = 8_000

/** @type {ReturnType<typeof setTimeout> | undefined} */
let noticeTimer

/**
 * @param {string} path
 * @param {Pick<JobRow, 'id' | 'state'>} job
 */
export function jobButtons(path, { id, state }) {
  return actions[state].map((action) => {
    const { label } = words[action]
    const data = { 'data-key': `${action} ${id}`, 'data-action': action, 'data-path': path, 'data-id': id }
    return h('button', { ...data, 'aria-label': `${label} job ${id}` }, label)
  })
}

/**
 * @param {string} path
 * @param {number} failed
 */
export function retryAllButton(path, failed) {
  return h('button.primary', { 'data-action': 'retryAll', 'data-path': path, 'data-count': failed }, 'Retry all')
}

/**
 * @param {string} path
 * @param {boolean} isPaused
 */
export function pauseButton(path, isPaused) {
  const action = isPaused ? 'resume' : 'pause'
  // With the key, a click that began on one of the two buttons can't end on the other.
  return h('button', { 'data-key': action, 'data-action': action, 'data-path': path }, isPaused ? 'Resume' : 'Pause')
}

/** Does what one of these buttons says, and shows the outcome. @param {DOMStringMap} data of the button. */
export async function act(data) {
  const { action = '', path = '', id = '' } = data
  const { subject, question, timeout, outcome } = planOf(data)
  if (question !== undefined && !confirm(question)) return

  notify(`${subject} …`, Infinity)
  try {
    const signal = timeout === undefined ? null : AbortSignal.timeout(timeout)
    const options = { method: 'POST', signal }
    notify(outcome(await request('jobs', { path, action, id }, options)))
  } catch (error) {
    const { message, status } = /** @type {Error & { status?: number }} */ (error)
    notify(`${subject}: ${message}${status === undefined ? ' The change may or may not have been made.' : ''}`)
  }
}

/**
 * @param {DOMStringMap} data of a button.
 * @returns {{ subject: string, question?: string | undefined, timeout?: number, outcome: (result: number) => string }}
 */
function planOf({ action = '', path, id = '', count }) {
  // Retrying all jobs has no timeout, because it takes as long as there are jobs.
  if (action === 'retryAll') {
    const question = `Retry ${counted(Number(count), 'failed job')} of ${path}?`
    return { subject: 'Retry all', question, outcome: (retried) => `Retried ${counted(retried, 'job')}.` }
  }

  const timeout = requestTimeout
  if (action === 'pause') return { subject: 'Pause', timeout, outcome: () => 'The queue was paused. Active jobs keep running.' }
  if (action === 'resume') return { subject: 'Resume', timeout, outcome: () => 'The queue was resumed.' }

  const { label, done, question } = words[action]
  const unchanged = 'was not changed. Its state has changed since, or another job now has its key'
  return {
    subject: `${label} job ${id}`,
    question: question?.replace('#', id),
    timeout,
    outcome: (isChanged) => `Job ${id} ${isChanged ? done : unchanged}.`,
  }
}

/** @param {string} text */
function notify(text, duration = noticeDuration) {
  render(element('notice'), text)
  clearTimeout(noticeTimer)
  if (duration !== Infinity) noticeTimer = setTimeout(() => render(element('notice')), duration)
}
