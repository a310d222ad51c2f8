/** @import { Query } from './types.ts' */
import { h } from './elements.js'
import { linkTo } from './format.js'

// The address holds a list's filters and page, and the history entry its scroll position. So Back and a reload lose neither.

/** Milliseconds after the last key at which a filter applies. */
const typingPause = 150

/** Milliseconds for which a scroll position waits for its content to load. */
const restoreTimeout = 5_000

/** @type {{ top: number, until: number } | undefined} */
let restoring

/** @returns {{ view: string, parameters: Query }} */
export function currentPlace() {
  const [view, query] = location.hash.slice(1).split(/\?(.*)/)
  return { view, parameters: Object.fromEntries(new URLSearchParams(query)) }
}

/**
 * A link to the first page of the current view, or to another one if `changes` has a cursor.
 * @param {Query} changes an empty value removes its parameter.
 */
export function linkWith(changes) {
  const { view, parameters } = currentPlace()
  return linkTo(view, { ...parameters, after: '', afterBytes: '', ...changes })
}

/**
 * Links to the first and the next page of a list, if there are such.
 * @param {Query | undefined} next
 */
export function pager(next, labels = { first: 'First page', next: 'Next page' }) {
  const isFirst = currentPlace().parameters.after === undefined
  if (isFirst && next === undefined) return undefined

  const links = [
    !isFirst && h('a', { href: linkWith({}) }, labels.first),
    next && h('a.next', { href: linkWith(next) }, labels.next),
  ]
  return h('nav.note', { 'aria-label': 'Pages' }, links)
}

/** @param {() => void} onChange called when the address changes, be it by a link, by Back, or by typing in a filter. */
export function watchPlace(onChange) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let typing
  /** @type {Query} */
  let typed = {}

  document.addEventListener('input', ({ target }) => {
    if (!(target instanceof HTMLInputElement) || target.dataset.filter === undefined) return

    typed = { ...typed, [target.dataset.filter]: target.value }
    clearTimeout(typing)
    typing = setTimeout(() => {
      history.replaceState(null, '', linkWith(typed))
      typed = {}
      onChange()
    }, typingPause)
  })

  addEventListener('hashchange', () => {
    clearTimeout(typing)
    typed = {}
    onChange()
    arrive()
  })

  history.scrollRestoration = 'manual'
  new ResizeObserver(restoreScroll).observe(document.body)
  for (const type of ['wheel', 'touchstart', 'pointerdown', 'keydown'])
    addEventListener(type, () => (restoring = undefined), { passive: true })
  for (const type of ['scrollend', 'click']) addEventListener(type, saveScroll, true)
}

/** Fills in the filters and scrolls, as the address and its history entry say. */
export function arrive() {
  const { parameters } = currentPlace()
  for (const input of document.querySelectorAll('input'))
    if (input.dataset.filter !== undefined) input.value = parameters[input.dataset.filter] ?? ''

  restoring = { top: history.state?.scrollY ?? 0, until: Date.now() + restoreTimeout }
  restoreScroll()
}

const isRestoring = () => restoring !== undefined && Date.now() < restoring.until

function restoreScroll() {
  if (restoring === undefined || !isRestoring()) return

  scrollTo(0, restoring.top)
  if (scrollY >= restoring.top - 1) restoring = undefined
}

function saveScroll() {
  if (!isRestoring()) history.replaceState({ scrollY }, '')
}
