import { ascending, middle } from '../median.ts'
import { whole } from '../table.ts'
import type { Line } from './lines.ts'

/** The figures of one line: for each contender all that were taken, in the order of the turns, or none. */
export interface Result extends Pick<Line, 'title' | 'best'> {
  readonly figures: readonly (readonly number[])[]
}

/** A table in Markdown with the medians and their spread. The best one of each line is bold, unless it is the only one. */
export function tableOf(names: readonly string[], results: readonly Result[]): string {
  const rows = results.map(({ title, best, figures }) => {
    const medians = figures.filter((own) => own.length > 0).map((own) => rounded(middle(ascending(own))))
    const winner = medians.length > 1 ? Math[best === 'highest' ? 'max' : 'min'](...medians) : undefined
    const isBest = (median: number): boolean => rounded(median) === winner
    return [title, ...figures.map((own) => cellOf(own, (figure) => whole(rounded(figure)), isBest))]
  })
  return markdown(['median (minimum to maximum)', ...names], rows)
}

/**
 * A table of the first contender's figures divided by those of each other one. Each ratio is of two figures of the same turn,
 * so a drift in the speed of the machine cancels out.
 */
export function ratioTableOf([first, ...others]: readonly string[], results: readonly Result[]): string {
  const rows = results.map(({ title, best, figures: [own, ...theirs] }) => {
    const ratios = theirs.map((figures) => figures.map((figure, turn) => own![turn]! / figure))
    const cells = ratios.map((each) => cellOf(each, (ratio) => ratio.toFixed(2)))
    return [best === 'lowest' ? `${title}, lower is better` : title, ...cells]
  })
  return markdown([first!, ...others.map((name) => `÷ ${name}`)], rows)
}

function cellOf(figures: readonly number[], format: (figure: number) => string, isBest?: (median: number) => boolean): string {
  if (figures.length === 0) return '–'

  const sorted = ascending(figures)
  const median = middle(sorted)
  const text = isBest?.(median) === true ? `**${format(median)}**` : format(median)
  return sorted.length === 1 ? text : `${text} (${format(sorted[0]!)} to ${format(sorted.at(-1)!)})`
}

function markdown(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const alignments = header.map((_, column) => (column === 0 ? '---' : '--:'))
  return [header, alignments, ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n')
}

/** Two digits, because the next run differs in the second one. */
function rounded(figure: number): number {
  return Math.round(Number(figure.toPrecision(2)))
}
