import { line, round, text } from '../svg-parts.ts'

/** The conditions under which latency is measured. */
export const scenarios: readonly { readonly title: string; readonly syncMillis: number; readonly isBusy: boolean }[] = [
  { title: '2 ms syncs', syncMillis: 2, isBusy: false },
  { title: '10 ms syncs', syncMillis: 10, isBusy: false },
  { title: '50 ms syncs', syncMillis: 50, isBusy: false },
  { title: '2 ms syncs, busy event loop', syncMillis: 2, isBusy: true },
]

const kinds = ['writes', 'reads'] as const

/** Latencies in milliseconds. */
export interface Percentiles {
  readonly median: number
  readonly p99: number
}

/** The results of one system, in the order of the {@link scenarios}. */
export interface SystemLatency {
  readonly name: string
  readonly writes: Percentiles[]
  readonly reads: Percentiles[]
}

/** A table in Markdown. Each cell has the median, and the 99th percentile in parentheses. */
export function latencyTable(systems: readonly SystemLatency[]): string {
  const cell = ({ median, p99 }: Percentiles): string => `${formatMillis(median)} (${formatMillis(p99)})`
  const header = ['milliseconds: median (99th percentile)', ...systems.map(({ name }) => name)]
  const alignment = ['---', ...systems.map(() => '--:')]
  const rows = kinds.flatMap((kind) =>
    scenarios.map(({ title }, at) => [`${kind}, ${title}`, ...systems.map((system) => cell(system[kind][at]!))]),
  )
  return [header, alignment, ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n')
}

const colors = ['#0072b2', '#56b4e9', '#e69f00', '#999999']
const layout = { width: 780, left: 200, top: 80, panel: 290, longestBar: 245, bar: 13 }

/** A bar chart of the medians in SVG, with writes and reads side by side on the same scale. */
export function latencyPlot(systems: readonly SystemLatency[]): string {
  const { width, left, top, panel, longestBar, bar } = layout
  const medians = systems.flatMap(({ writes, reads }) => [...writes, ...reads]).map(({ median }) => median)
  const scale = longestBar / Math.max(...medians)
  const groupHeight = (systems.length + 1) * bar
  const height = top + scenarios.length * groupHeight

  let content = rectangle(0, 0, width, height, '#ffffff')
  for (const [at, { name }] of systems.entries()) {
    const x = left + Math.floor(at / 2) * panel
    const y = 10 + (at % 2) * 18
    content += rectangle(x, y, 11, 11, colors[at]!) + text(x + 16, y + 10, name, 'start')
  }

  for (const [row, { title }] of scenarios.entries()) content += text(left - 8, top + (row + 0.5) * groupHeight, title, 'end')

  for (const [column, kind] of kinds.entries()) {
    const x = left + column * panel
    content += text(x, top - 10, `Median of ${kind} (ms)`, 'start', '#222222', 13) + line(x, top, x, height - bar, '#cccccc')

    for (const [at, system] of systems.entries()) {
      for (const [row, { median }] of system[kind].entries()) {
        const y = top + row * groupHeight + at * bar
        const length = round(median * scale)
        content += rectangle(x, y, length, bar - 2, colors[at]!)
        content += text(round(x + length + 4), y + 10, formatMillis(median), 'start', '#555555', 11)
      }
    }
  }

  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" font-family="sans-serif">\n${content}</svg>\n`
}

function rectangle(x: number, y: number, width: number, height: number, color: string): string {
  return `<rect x="${x}" y="${y}" width="${width}" height="${height}" fill="${color}"/>\n`
}

function formatMillis(millis: number): string {
  return millis.toFixed(millis < 10 ? 1 : 0)
}
