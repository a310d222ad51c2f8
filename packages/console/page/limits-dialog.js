/** @import { Query } from './types.ts' */
import { element, input, render } from './elements.js'

const dialog = /** @type {HTMLDialogElement} */ (element('limits'))

/**
 * Lets the person edit a group's limits.
 * @param {DOMStringMap} current the data of the group's button.
 * @returns {Promise<Query | undefined>} undefined if they cancel.
 */
export async function askForLimits({ label, concurrency = '', max = '', duration = '1000' }) {
  render(element('limits-title'), `Limits of group ${label}`)
  input('limit-concurrency').value = concurrency
  input('limit-max').value = max
  input('limit-seconds').value = String(Number(duration) / 1_000)

  dialog.returnValue = ''
  dialog.showModal()
  await new Promise((resolve) => dialog.addEventListener('close', resolve, { once: true }))
  if (dialog.returnValue !== 'save') return undefined

  return {
    concurrency: input('limit-concurrency').value,
    max: input('limit-max').value,
    duration: String(Math.round(input('limit-seconds').valueAsNumber * 1_000)),
  }
}
