/**
 * Runs `change`. If that removes the element that has the focus, the focus goes to the nearest link or button, so that a person
 * at the keyboard need not start again from the top of the page.
 * @param {Element} root contains all that `change` touches.
 * @param {() => void} change
 */
export function keepingFocus(root, change) {
  const focused = document.activeElement
  if (focused === null || focused === root || !root.contains(focused)) return change()

  const rowIndex = focused.closest('tr')?.sectionRowIndex ?? 0
  const ancestors = []
  for (let each = focused.parentElement; each !== null && root.contains(each); each = each.parentElement) ancestors.push(each)

  change()
  if (focused.isConnected || !(root instanceof HTMLElement)) return

  const successor = ancestors
    .filter((ancestor) => ancestor.isConnected)
    .map((ancestor) =>
      ancestor instanceof HTMLTableSectionElement ? (ancestor.rows[rowIndex] ?? ancestor.lastElementChild) : ancestor,
    )
    .map((scope) => scope?.querySelector('a, button'))
    .find((found) => found instanceof HTMLElement)

  if (successor === undefined) root.tabIndex = -1
  const target = successor ?? root
  target.focus({ preventScroll: true })
}
