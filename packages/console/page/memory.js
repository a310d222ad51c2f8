/** @import { Column, Memory } from './types.ts' */
import { badge, h, table } from './elements.js'
import { bytes, linkTo, visibleName } from './format.js'

/** Resources that are listed for their size alone. */
const maxLargest = 5

/** The percentage of the quota from which members warn. */
const warningLevel = 80

/**
 * How much of the quota the state takes, and its largest resources.
 * @param {Memory} memory
 */
export function memoryOf({ usedBytes, quotaBytes, isOverQuota, resources }) {
  /** @param {number} size */
  const percent = (size) => Math.round((100 * size) / quotaBytes)
  const used = percent(usedBytes)

  const alarm = isOverQuota && [' ', badge('all resources are over quota', 'bad')]
  const total = h('p.total', {}, h('strong', {}, bytes(usedBytes)), ` of ${bytes(quotaBytes)} (${used} %)`, alarm)

  const tone = used >= warningLevel ? 'warning' : 'accent'
  const bar = h(
    `svg.bar.${isOverQuota ? 'bad' : tone}`,
    { viewBox: '0 0 100 1', preserveAspectRatio: 'none', 'aria-hidden': true },
    h('rect', { width: used, height: 1 }),
  )

  /** @type {Column<Memory['resources'][number]>[]} */
  const columns = [
    { head: 'Largest resources', style: 'grow', cell: nameOf },
    { head: 'Memory', style: 'number', cell: ({ sizeBytes }) => bytes(sizeBytes) },
    { head: 'Of quota', style: 'number', cell: ({ sizeBytes }) => `${percent(sizeBytes)} %` },
  ]
  // A resource with an alarm of its own is the one that has been growing, even if others are larger.
  const shown = resources.filter((resource, rank) => rank < maxLargest || (resource.isOverQuota && !isOverQuota))

  return [total, bar, table(columns, shown, { empty: 'No resource uses 1 % of the quota or more.' })]
}

/** @param {Memory['resources'][number]} resource */
function nameOf({ path, isOverQuota }) {
  const link = h('a', { href: linkTo('resource', { path }) }, h('code', {}, visibleName(path)))
  return [path === '' ? 'The table of resources' : link, isOverQuota && [' ', badge('over quota', 'bad')]]
}
