/** @import { GroupRow, JobRow, JobState, Preview, Query, Scope, Wait } from './types.ts' */
import { askForAge, askForLimits, askForMessage, prepareMessage } from './dialogs.js'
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
  retryFrom: { label: 'Retry' },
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
 */
export function jobButtons(path, { id, state, stopReason, atMostOnce, wait, isHeld }) {
  const takesMessage = wait !== undefined && wait.messages.length > 0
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
        'data-wait': action === 'send' && JSON.stringify(wait),
        'data-key': action === 'send' ? `send ${id} ${wait?.since} ${wait?.encodedStep}` : `${action} ${id}`,
        'aria-label': `${label} job ${id}`,
      },
      label,
    )
  })
}

/**
 * @param {string} path
 * @param {number} id
 * @param {{ name: string, encodedName: string }} step
 */
export function retryFromButton(path, id, { name, encodedName }) {
  const data = { ...dataOf('retryFrom', { path }), 'data-id': id, 'data-step': encodedName, 'data-label': name }
  return h('button', { ...data, 'data-key': `retryFrom ${encodedName}`, 'aria-label': `Retry from ${name}` }, 'Retry from here')
}

/**
 * The buttons that act on all jobs of a tab.
 * @param {string} tab
 * @param {Scope} scope
 * @param {Record<JobState, number>} counts
 * @param {number} awaiting how many of the delayed jobs wait for a message or for children, which no promotion ends.
 */
export function bulkButtons(tab, scope, counts, awaiting) {
  const possible = Object.entries(bulkActions).filter(([, { states }]) => states.includes(tab))
  return (
    counts[/** @type {JobState} */ (tab)] > (tab === 'delayed' ? awaiting : 0)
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
    if (action === 'send') return await sendMessage(target, JSON.parse(data.wait ?? ''))

    const details = await (isBulk ? confirmBulk(target, data) : confirmSingle(data))
    if (details === undefined) return

    notify(`${subject} …`, Infinity)
    isSent = true
    // Changing all jobs has no timeout, because it takes as long as there are jobs.
    const signal = isBulk ? null : AbortSignal.timeout(requestTimeout)
    notify(await request('jobs', { ...target, ...details }, { method: 'POST', signal }))
  } catch (error) {
    const { reason, status } = failureOf(error)
    notify(`${subject}: ${reason}${isSent && status >= 500 ? ' The change may or may not have been made.' : ''}`)
  }
}

/** @param {unknown} error of a request. */
function failureOf(error) {
  const { message, status = 500 } = /** @type {Error & { status?: number }} */ (error)
  return { reason: message.trim().replace(/\.?$/, '.'), status }
}

/** @param {Query} target @returns {Promise<string[]>} what else the action would do. */
const consequencesOf = (target) => request('consequences', target, { signal: AbortSignal.timeout(requestTimeout) })

/**
 * Asks for a message to the wait that the person has seen, and asks again if it is invalid or its answer is lost.
 * @param {Query} target
 * @param {Wait} wait
 */
async function sendMessage(target, wait) {
  prepareMessage(target.id, wait, await consequencesOf(target))
  // The names only tell waits apart, and an address has a limited length.
  const awaits = wait.messages
    .map(({ encodedName }) => encodedName)
    .join()
    .slice(0, 2_000)
  const address = { ...target, step: decodeURIComponent(wait.encodedStep), restarts: String(wait.restarts), awaits }

  for (let message = await askForMessage(''); message !== undefined;) {
    notify(`Message job ${target.id} …`, Infinity)
    try {
      const options = { method: 'POST', signal: AbortSignal.timeout(requestTimeout) }
      return notify(await request('jobs', { ...address, ...message }, options))
    } catch (error) {
      const { reason, status } = failureOf(error)
      if (status !== 400 && status < 500) throw error

      notify('')
      message = await askForMessage(status === 400 ? reason : `${reason} The message may have arrived. Sending it again is safe.`)
    }
  }
}

/**
 * @param {DOMStringMap} data of a button.
 * @returns {Promise<Query | undefined>} further parameters of the request. Undefined: nothing is to be done.
 */
async function confirmSingle(data) {
  const { action = '', path = '', id = '', step, label } = data
  if (action === 'configureGroup') return askForLimits(data)
  if (id === '') return {}

  const consequences = await consequencesOf({ path, id, action: step === undefined ? action : 'retry' })
  if (step !== undefined) {
    const question = `Retry job ${id} from '${label}'? That step and all later ones run again.`
    return confirm([question, ...consequences].join('\n\n')) ? { step: decodeURIComponent(step) } : undefined
  }

  const { label: verb, question } = words[action]
  if (question === undefined && consequences.length === 0) return {}
  return confirm([question?.replace('#', id) ?? `${verb} job ${id}?`, ...consequences].join('\n\n')) ? {} : undefined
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
