import { visibleName } from '@copycat/resources-jobs/internal'
import { escapeControls } from '@copycat/utils/internal'

/** Maximum characters of a text in a table. */
const maxLineLength = 300

/** Untrusted text on one line, with a symbol for each line break, and other control characters escaped. */
export function wholeLine(text: string): string {
  return escapeControls(text.replace(/\r\n?|\n/g, '↵').replaceAll('\t', ' '))
}

/** Like {@link wholeLine}, but shortened for a table. */
export function line(text: string): string {
  return wholeLine(shortened(text))
}

/** A name on one line, in which outer spaces can be seen. */
export function wholeName(text: string): string {
  return visibleName(text.replace(/\r\n?|\n/g, '↵'))
}

/** Like {@link wholeName}, but shortened for a table. */
export function shortName(text: string): string {
  return wholeName(shortened(text))
}

/** Untrusted text that keeps its line breaks. */
export function lines(text: string): string {
  return text
    .split(/\r\n?|\n/)
    .map(wholeLine)
    .join('\n')
}

function shortened(text: string): string {
  return text.length > maxLineLength ? `${text.slice(0, maxLineLength)}…` : text
}
