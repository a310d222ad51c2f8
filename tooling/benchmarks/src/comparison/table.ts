import { ascending, middle } from '../median.ts'
import { whole } from '../table.ts'
import type { Line } from './lines.ts'

/** The figures of one line: for each contender all that were taken, or none. */
export interface Result extends Pick<Line, 'title' | 'best'> {
  readonly figures: readonly (readonly number[])[]
}

/** A table in Markdown with the medians. The best one of each line is bold, unless it is the only one. */
export function tableOf(names: readonly string[], results: readonly Result[]): string {
  const rows = results.map(({ title, best, figures }) => {
    const medians = figures.map((own) => (own.length === 0 ? undefined : rounded(middle(ascending(own)))))
    const measured = medians.filter((median) => median !== undefined)
    const winner = measured.length > 1 ? Math[best === 'highest' ? 'max' : 'min'](...measured) : undefined
    const cell = (median: number): string => (median === winner ? `**${whole(median)}**` : whole(median))
    return [title, ...medians.map((median) => (median === undefined ? '–' : cell(median)))]
  })
  return [['', ...names], ['---', ...names.map(() => '--:')], ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n')
}

/** Two digits, because the next run differs in the second one. */
function rounded(figure: number): number {
  return Math.round(Number(figure.toPrecision(2)))
}
