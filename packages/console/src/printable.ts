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

/** The names that somebody may mean who pastes one as the page shows it. The text itself comes first. */
export function namesShownAs(text: string): string[] {
  const unescaped = text
    .replaceAll('␣', ' ')
    .replace(/\\u([\da-f]{4})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
  const names = ['\n', '\r\n', '\r'].map((lineBreak) => unescaped.replaceAll('↵', lineBreak))

  return [...new Set([text, ...names.filter((name) => name.isWellFormed())])]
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
