import { visibleName } from '@copycat/resources-jobs/internal'
import { escapeControls } from '@copycat/utils/internal'

const gap = '  '
const ellipsis = '…'
const minColumn = 8
/** Matches a table cell that is a number with an optional unit, or empty. */
const quantity = /^(\d[\d.]*( \w+)?)?$/

/**
 * Formats rows below a head. Columns of numbers are aligned to the right.
 * @param columns characters in a line: the longest texts are shortened until the table fits. Undefined: no limit.
 */
export function table(head: readonly string[], rows: readonly (readonly (string | number)[])[], columns?: number): string {
  const texts = [head, ...rows].map((row) => row.map((text) => visibleName(String(text))))

  // No spread into `Math.max`: very many rows would overflow the stack.
  const widths = head.map((_, column) => texts.reduce((widest, row) => Math.max(widest, row[column]!.length), 0))
  const isNumeric = head.map((_, column) => rows.length > 0 && rows.every((row) => quantity.test(String(row[column]))))
  if (columns !== undefined) shrink(widths, isNumeric, columns)

  return texts
    .map((row) => row.map((text, column) => cell(text, widths[column]!, isNumeric[column]!)).join(gap))
    .map((line) => `${line.trimEnd()}\n`)
    .join('')
}

/** Makes the widest columns narrower until all of them fit. Numbers stay whole: long ones differ in their last digits. */
function shrink(widths: number[], isNumeric: readonly boolean[], columns: number): void {
  const available = columns - gap.length * (widths.length - 1)
  for (let excess = widths.reduce((sum, width) => sum + width, 0) - available; excess > 0; excess--) {
    const ofTexts = widths.map((width, column) => (isNumeric[column] === true ? 0 : width))
    const widest = ofTexts.indexOf(Math.max(...ofTexts))
    if (ofTexts[widest]! <= minColumn) return
    widths[widest]! -= 1
  }
}

function cell(text: string, width: number, isNumeric: boolean): string {
  if (text.length > width) return `${text.slice(0, width - 1)}${ellipsis}`
  return isNumeric ? text.padStart(width) : text.padEnd(width)
}

/**
 * Breaks a text into lines, the first of which begins with `first`.
 * @param columns as for {@link table}.
 */
export function paragraph(text: string, first: string = '', columns: number = Infinity): string {
  const lines: string[] = []
  let line = first
  for (const word of escapeControls(text).split(' ')) {
    if (line.length + word.length > columns && line.trim() !== '' && line !== first) {
      lines.push(line)
      line = ' '.repeat(first.length)
    }
    line += `${word} `
  }
  return [...lines, line].map((each) => `${each.trimEnd()}\n`).join('')
}
