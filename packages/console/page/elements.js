/** @import { Attributes, Column, Content, Tone } from './types.ts' */
import { keepingFocus } from './focus.js'
import { printable } from './format.js'

// JavaScript, because browsers load these files as they are. What comes from the cluster becomes text or the value of an
// attribute, never HTML.

const svgTags = new Set(['svg', 'path', 'rect'])

/** @param {string} id */
export const element = (id) => /** @type {HTMLElement} */ (document.getElementById(id))

/** @param {string} id */
export const input = (id) => /** @type {HTMLInputElement} */ (element(id))

/** @param {string} id */
export const parentOf = (id) => /** @type {HTMLElement} */ (element(id).parentElement)

/**
 * Creates an element. Attributes and children that are `undefined` or `false` are left out, and lists of children are flattened.
 * @param {string} name a tag, perhaps with classes, as in `td.number`.
 * @param {Attributes} attributes
 * @param {...Content} children
 */
export function h(name, attributes = {}, ...children) {
  const [tag, ...classes] = name.split('.').filter(Boolean)
  const created = svgTags.has(tag) ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag)
  if (classes.length > 0) created.classList.add(...classes)
  for (const [key, value] of Object.entries(attributes)) if (isPresent(value)) created.setAttribute(key, String(value))
  created.append(...nodesOf(children))
  return created
}

/**
 * Makes the content of `parent` equal to `children`. It changes only what differs, so the focus and a selection stay. An element
 * with `data-key` stays with its key, so a button that has the focus never comes to mean another job.
 * @param {Element} parent
 * @param {...Content} children
 */
export function render(parent, ...children) {
  keepingFocus(parent, () => replaceChildren(parent, nodesOf(children)))
}

/**
 * @param {Element} parent
 * @param {Node[]} nodes
 */
function replaceChildren(parent, nodes) {
  const keys = new Set(nodes.map(keyOf))
  for (const old of Array.from(parent.children)) if (keyOf(old) !== undefined && !keys.has(keyOf(old))) old.remove()
  nodes.forEach((node, at) => {
    const old = parent.childNodes[at]
    if (old?.nodeName === node.nodeName && keyOf(old) === keyOf(node)) update(old, node)
    else parent.insertBefore(node, old ?? null)
  })
  while (parent.childNodes.length > nodes.length) parent.lastChild?.remove()
}

/**
 * A table, or the text `empty` if it has no rows.
 * @param {readonly Column<T>[]} columns
 * @param {readonly T[]} items
 * @param {{ empty?: string, row?: (item: T) => Attributes }} options `row` returns the attributes of a row.
 * @template T
 */
export function table(columns, items, { empty = 'None.', row = () => ({}) } = {}) {
  if (items.length === 0) return h('p.empty', {}, empty)
  const heads = columns.map(({ head, style = '', hint }) => h(`th.${style}`, { title: hint }, head))
  /** @param {T} item */
  const cellsOf = (item) => columns.map(({ head, cell, style = '' }) => h(`td.${style}`, { 'data-head': head }, cell(item)))
  const rows = items.map((item) => h('tr', row(item), cellsOf(item)))
  return h('table', {}, h('thead', {}, h('tr', {}, heads)), h('tbody', {}, rows))
}

/**
 * A short label.
 * @param {string} text
 * @param {Tone} tone
 */
export const badge = (text, tone = '') => h(`span.badge.${tone}`, {}, text)

/**
 * A second line in a cell.
 * @param {...Content} text
 */
export const detail = (...text) => h('span.detail', {}, text)

/** @param {unknown} value */
const isPresent = (value) => value !== undefined && value !== false

/** @param {Node} node */
const keyOf = (node) => (node instanceof HTMLElement ? node.dataset.key : undefined)

/**
 * @param {Content} content
 * @returns {Node[]}
 */
function nodesOf(content) {
  if (content instanceof Node) return [content]
  if (content instanceof Array) return content.flatMap(nodesOf)
  return isPresent(content) ? [document.createTextNode(printable(String(content)))] : []
}

/**
 * @param {Node} old
 * @param {Node} node
 */
function update(old, node) {
  if (old.isEqualNode(node)) return
  if (!(old instanceof Element && node instanceof Element)) return void (old.nodeValue = node.nodeValue)
  for (const name of old.getAttributeNames()) if (!node.hasAttribute(name)) old.removeAttribute(name)
  for (const { name, value } of node.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value)
  replaceChildren(old, Array.from(node.childNodes))
}
