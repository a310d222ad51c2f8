/** @import { Query, Wait } from './types.ts' */
import { element, h, input, render } from './elements.js'

/**
 * Lets the person edit a group's limits.
 * @param {DOMStringMap} current the data of the group's button.
 * @returns {Promise<Query | undefined>} only the fields that they have changed. Undefined if they cancel, or change nothing.
 */
export async function askForLimits({ label, concurrency = '', max = '', duration = '1000' }) {
  render(element('limits-title'), `Limits of group ${label}`)
  input('limit-concurrency').value = concurrency
  input('limit-max').value = max
  input('limit-seconds').value = String(Number(duration) / 1_000)
  if (!(await isSubmitted('limits'))) return undefined

  const entered = {
    concurrency: input('limit-concurrency').value,
    max: input('limit-max').value,
    duration: String(Math.round(input('limit-seconds').valueAsNumber * 1_000)),
  }
  // A new rate limit needs its duration, even if that is the suggested one.
  const hasNewDuration = entered.max !== '' && (max === '' || entered.duration !== duration)
  const changes = {
    ...(entered.concurrency !== concurrency && { concurrency: entered.concurrency }),
    ...(entered.max !== max && { max: entered.max }),
    ...(hasNewDuration && { duration: entered.duration }),
  }
  return Object.keys(changes).length === 0 ? undefined : changes
}

/**
 * Asks how long jobs must have been in a state to be removed.
 * @param {string} state
 * @returns {Promise<{ millis: number, text: string } | undefined>} undefined if they cancel.
 */
export async function askForAge(state) {
  render(element('clean-title'), `Remove old ${state} jobs`)
  if (!(await isSubmitted('clean'))) return undefined

  const amount = input('clean-age').valueAsNumber
  const unit = /** @type {HTMLSelectElement} */ (element('clean-unit'))
  const noun = unit.selectedOptions[0].text
  return { millis: Math.round(amount * Number(unit.value)), text: `${amount} ${amount === 1 ? noun.slice(0, -1) : noun}` }
}

/**
 * Empties the dialog for a message to this wait. No name is picked, because the first is often the approval.
 * @param {string} id
 * @param {Wait} wait
 * @param {readonly string[]} consequences
 */
export function prepareMessage(id, { step, messages }, consequences) {
  const names = messages.map(({ name, encodedName }) =>
    h('label', {}, h('input', { type: 'radio', name: 'message', value: encodedName, required: true }), name),
  )
  render(element('message-title'), `Send a message to job ${id}`)
  render(
    element('message-notes'),
    [`It answers the wait '${step}'. A message is final, and can't be taken back.`, ...consequences].join(' '),
  )
  element('message-names').replaceChildren(h('legend', {}, 'Message'), ...names)
  input('message-value').value = ''
}

/**
 * Shows that dialog, with what the person has entered before.
 * @param {string} problem why they are asked again, or ''.
 * @returns {Promise<Query | undefined>} undefined if they cancel.
 */
export async function askForMessage(problem) {
  render(element('message-error'), problem !== '' && problem)
  if (!(await isSubmitted('message'))) return undefined

  const picked = /** @type {HTMLInputElement} */ (element('message-names').querySelector(':checked'))
  return { name: decodeURIComponent(picked.value), value: input('message-value').value }
}

/** Shows a dialog until it is closed. @param {string} id */
async function isSubmitted(id) {
  const dialog = /** @type {HTMLDialogElement} */ (element(id))
  dialog.returnValue = ''
  dialog.showModal()
  await new Promise((resolve) => dialog.addEventListener('close', resolve, { once: true }))
  return dialog.returnValue === 'save'
}
