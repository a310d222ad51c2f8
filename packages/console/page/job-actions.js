/** @import { JobRow } from './types.ts' */
import { element, h, render } from './elements.js'
import { counted } from './format.js'
import { request } from './requests.js'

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

/** Does what one of these buttons says, and shows the outcome. @param {DOMStringMap} data of the button. */
export async function act({ action = '', path = '', id = '', count }) {
  const isAll = action === 'retryAll'
  const question = isAll ? `Retry ${counted(Number(count), 'failed job')} of ${path}?` : words[action].question?.replace('#', id)
  if (question !== undefined && !confirm(question)) return
  if (isAll) notify('Retrying …', Infinity)
  try {
    const options = { method: 'POST', headers: { 'x-copycat-console': 'change' } }
    const result = await request('jobs', isAll ? { path, action } : { path, action, id }, options)
    if (isAll) notify(`Retried ${counted(result, 'job')}.`)
    else if (result) notify(`Job ${id} ${words[action].done}.`)
    else notify(`Job ${id} was not changed. Its state has changed since, or another job now has its key.`)
  } catch (error) {
    notify(`${isAll ? 'Retry all' : `Job ${id}`}: ${/** @type {Error} */ (error).message}`)
  }
}

/** @param {string} text */
function notify(text, duration = noticeDuration) {
  render(element('notice'), text)
  clearTimeout(noticeTimer)
  if (duration !== Infinity) noticeTimer = setTimeout(() => render(element('notice')), duration)
}
