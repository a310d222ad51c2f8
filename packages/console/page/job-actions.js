/** @import { GroupRow, JobRow, JobState, Preview, Query, Scope } from './types.ts' */
import { askForAge, askForLimits, askForMessage } from './dialogs.js'
import { element, h, render } from './elements.js'
import { counted, visibleName } from './format.js'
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

/** @type {Record<string, { label: string, question?: string }>} */
const words = {
  retry: { label: 'Retry' },
  promote: { label: 'Promote' },
  send: { label: 'Message' },
  requeue: { label: 'Requeue', question: 'Stop job # and run it again?' },
  fail: { label: 'Stop', question: 'Stop job #? It is atMostOnce, so it will fail, and not run again unless you retry it.' },
  remove: { label: 'Remove', question: 'Permanently remove job #?' },
  cancel: { label: 'Cancel', question: 'Cancel job #?' },
  pause: { label: 'Pause' },
  resume: { label: 'Resume' },
  configureGroup: { label: 'Limits' },
}

/** @type {Record<string, { label: string, verb: string, states: string[] }>} */
const bulkActions = {
  retryAll: { label: 'Retry all', verb: 'Retry', states: ['failed'] },
  promoteAll: { label: 'Promote all', verb: 'Promote', states: ['delayed', 'retrying'] },
  clean: { label: 'Remove old', verb: 'Permanently remove', states: ['failed', 'completed', 'cancelled'] },
}

/** Milliseconds for which the outcome of an action is shown. */
const noticeDuration = 8_000

/** @type {ReturnType<typeof setTimeout> | undefined} */
let noticeTimer

/**
 * @param {string} path
 * @param {Pick<JobRow, 'id' | 'state' | 'atMostOnce' | 'wait' | 'isHeld'> & { stopReason?: JobRow['stopReason'] }} job
 * @param {boolean} isAlone whether the job has the page to itself. A list offers a message only to jobs that wait for one.
 */
export function jobButtons(path, { id, state, stopReason, atMostOnce, wait, isHeld }, isAlone = false) {
  const takesMessage = isAlone ? actions[state].includes('cancel') : wait !== undefined && wait.encodedName !== ''
  const possible = [...(takesMessage ? ['send'] : []), ...actions[state]]
    .filter((action) => stopReason !== 'cancel' && action !== stopReason)
    .filter((action) => action !== 'promote' || (wait === undefined && !isHeld))
  return possible.map((usual) => {
    const action = usual === 'requeue' && atMostOnce ? 'fail' : usual
    const { label } = words[action]
    return h(
      'button',
      {
        ...dataOf(action, { path }),
        'data-id': id,
        'data-name': wait?.encodedName,
        'data-key': `${action} ${id}`,
        'aria-label': `${label} job ${id}`,
      },
      label,
    )
  })
}

/**
 * The buttons that act on all jobs of a tab.
 * @param {string} tab
 * @param {Scope} scope
 * @param {Record<JobState, number>} counts
 */
export function bulkButtons(tab, scope, counts) {
  const possible = Object.entries(bulkActions).filter(([, { states }]) => states.includes(tab))
  return (
    counts[/** @type {JobState} */ (tab)] > 0
    && possible.map(([action, { label }]) =>
      h(action === 'clean' ? 'button' : 'button.primary', { ...dataOf(action, scope), 'data-state': tab }, label),
    )
  )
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
  const isBulk = Object.hasOwn(bulkActions, action)
  const subject = `${(isBulk ? bulkActions : words)[action].label}${id === '' ? '' : ` job ${id}`}`
  const target = { path, action, id, ...(group !== undefined && { group: decodeURIComponent(group) }) }

  let isSent = false
  try {
    const details = await (isBulk ? confirmBulk(target, data) : confirmSingle(data))
    if (details === undefined) return

    notify(`${subject} …`, Infinity)
    isSent = true
    // Changing all jobs has no timeout, because it takes as long as there are jobs.
    const signal = isBulk ? null : AbortSignal.timeout(requestTimeout)
    notify(await request('jobs', { ...target, ...details }, { method: 'POST', signal }))
  } catch (error) {
    const { message, status = 500 } = /** @type {Error & { status?: number }} */ (error)
    const reason = message.trim().replace(/\.?$/, '.')
    notify(`${subject}: ${reason}${isSent && status >= 500 ? ' The change may or may not have been made.' : ''}`)
  }
}

/**
 * @param {DOMStringMap} data of a button.
 * @returns {Promise<Query | undefined>} further parameters of the request. Undefined: nothing is to be done.
 */
async function confirmSingle(data) {
  const { action = '', id = '' } = data
  if (action === 'configureGroup') return askForLimits(data)
  if (action === 'send') return askForMessage(data)

  const { question } = words[action]
  return question === undefined || confirm(question.replace('#', id)) ? {} : undefined
}

/**
 * Counts the jobs, and asks whether to change them.
 * @param {Query} target
 * @param {DOMStringMap} data of a button.
 * @returns {Promise<Query | undefined>} as {@link confirmSingle} does.
 */
async function confirmBulk(target, { action = '', path = '', state = '', label: group }) {
  const age = action === 'clean' ? await askForAge(state) : { millis: 0, text: '' }
  if (age === undefined) return undefined

  notify('Counting jobs …', Infinity)
  const filter = { state, age: String(age.millis) }
  /** @type {Preview} */
  const { count, extent } = await request('preview', { ...target, ...filter }, {})

  const where = `${group === undefined ? '' : `the group ${group} in `}${visibleName(path)}`
  const jobs = `${counted(count, `${state} job`)}${age.millis === 0 ? '' : ` older than ${age.text}`} of ${where}`
  notify(count === 0 ? `There are ${jobs}, so nothing was changed.` : '')

  const isConfirmed = count > 0 && confirm(`${bulkActions[action].verb} ${jobs}?`)
  return isConfirmed ? { ...filter, ...extent, count: String(count) } : undefined
}

/** @param {string} text */
function notify(text, duration = noticeDuration) {
  render(element('notice'), text !== '' && text)
  clearTimeout(noticeTimer)
  if (duration !== Infinity) noticeTimer = setTimeout(() => render(element('notice')), duration)
}
