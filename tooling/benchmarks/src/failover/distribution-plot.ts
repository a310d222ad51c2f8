import { line, round, text, tickStep } from '../svg-parts.ts'
import { type Distribution, medianOf, worstOf } from './distribution.ts'

const width = 760
const height = 380
const plot = { left: 64, top: 52, right: 736, bottom: 324 }
const colours = ['#1f6fb2', '#c2571a', '#3b8132', '#7b4aa0']

/**
 * Draws an SVG with a step curve for each distribution: which part of the runs took at most how long. Dashed lines are limits.
 */
export function distributionPlot(title: string, distributions: readonly Distribution[]): string {
  const step = tickStep(Math.max(...distributions.flatMap((each) => [worstOf(each), each.limits.worst, each.limits.median])))
  const end = step.size * step.count
  const x = (millis: number): number => round(plot.left + ((plot.right - plot.left) * millis) / end)

  const y = (part: number): number => round(plot.bottom - (plot.bottom - plot.top) * part)
  const across = Array.from({ length: step.count + 1 }, (_, at) => at * step.size).map(
    (millis) => line(x(millis), y(0), x(millis), y(1), '#e4e4e4') + text(x(millis), plot.bottom + 20, String(millis), 'middle'),
  )
  const up = [0, 0.25, 0.5, 0.75, 1].map(
    (part) => line(x(0), y(part), x(end), y(part), '#e4e4e4') + text(plot.left - 8, y(part) + 4, `${part * 100} %`, 'end'),
  )

  const curves = distributions.map((distribution, at) => {
    const colour = colours[at % colours.length]!
    const { limits, name, sorted } = distribution
    const median = medianOf(distribution).toFixed(0)
    const worst = worstOf(distribution).toFixed(0)
    const note = `${name}: median ${median} ms (limit ${limits.median}), worst ${worst} ms (limit ${limits.worst})`

    return (
      line(x(limits.median), y(0), x(limits.median), y(0.5), colour, '6 4')
      + line(x(limits.worst), y(0), x(limits.worst), y(1), colour, '6 4')
      + `<path d="${stepPath(sorted, x, y)}" fill="none" stroke="${colour}" stroke-width="2"/>\n`
      + text(plot.left, plot.bottom + 40 + 16 * at, note, 'start', colour)
    )
  })
  const size = `width="${width}" height="${height}"`

  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} viewBox="0 0 ${width} ${height}" `,
    'font-family="system-ui, sans-serif" font-size="12">\n',
    `<rect ${size} fill="#ffffff"/>\n`,
    text(plot.left, 24, title, 'start', '#222222', 15),
    text(plot.left, 42, 'part of the runs that took at most so many ms; dashed: limits of median and worst run', 'start'),
    ...across,
    ...up,
    ...curves,
    '</svg>\n',
  ].join('')
}

/** The path of a curve that rises by one run at each value. */
function stepPath(sorted: readonly number[], x: (millis: number) => number, y: (part: number) => number): string {
  return sorted.reduce((path, millis, at) => `${path} H${x(millis)} V${y((at + 1) / sorted.length)}`, `M${x(0)} ${y(0)}`)
}
