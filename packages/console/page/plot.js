import { h } from './elements.js'
import { relative } from './format.js'

const width = 600
const height = 100

/**
 * A graph with its axes. It begins at the first point, so even the points of one second fill its width.
 * @param {readonly { at: number, value: number | undefined }[]} points the oldest first. One without a value breaks the line.
 * @param {(value: number) => string} format
 * @param {readonly { from: number, to: number }[]} outages times without a leader, which are shaded.
 */
export function plot(points, format, outages) {
  const to = points[points.length - 1].at
  const from = Math.min(to - 1, points.find(({ value }) => value !== undefined)?.at ?? to)
  const top = roundUp(Math.max(...points.map(({ value }) => value ?? 0)))
  /** @param {number} at */
  const x = (at) => Number((Math.max(0, (at - from) / (to - from)) * width).toFixed(1))
  /** @param {number} value */
  const y = (value) => (height - (value / top) * height).toFixed(1)
  /** @type {[x: number, y: string][][]} */
  const runs = [[]]
  for (const { at, value } of points) {
    if (value === undefined) runs.push([])
    else runs.at(-1)?.push([x(at), y(value)])
  }
  const lines = runs.filter((run) => run.length > 0)
  const areas = lines.map((run) => `M${run.join('L')}V${height}H${String(run[0][0])}Z`)
  const shades = outages.map((outage) => h('rect.outage', { x: x(outage.from), width: x(outage.to) - x(outage.from), height }))
  const picture = h(
    'svg',
    { viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: 'none', 'aria-hidden': true },
    h('path.grid', { d: [0, height / 2, height].map((level) => `M0,${level}H${width}`).join('') }),
    h('path.area', { d: areas.join('') }),
    h('path.line', { d: lines.map((run) => `M${run.join('L')}`).join('') }),
    shades,
  )
  /** @param {string[]} texts */
  const labels = (texts) => texts.map((text) => h('span', {}, text))
  return [
    h('div.values', {}, labels([format(top), format(top / 2), '0'])),
    picture,
    h('div.times', {}, labels([relative(Math.min(from, to - 1_000), to), 'now'])),
  ]
}

/**
 * The top of an axis: at least 2, and a round number whose half is whole.
 * @param {number} value
 */
function roundUp(value) {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, value)))
  return [2, 4, 6, 8].map((factor) => factor * power).find((top) => top >= value) ?? 10 * power
}
