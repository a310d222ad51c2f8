import { escapeControls } from '@copycat/utils/internal'

/** Quotes an argument of a command that we print as advice, so that a shell passes it on unchanged. */
export function shellWord(text: string): string {
  if (/^[\w@%+=:,./-]+$/.test(text)) return text
  if (escapeControls(text) === text) return `'${text.replaceAll("'", `'\\''`)}'`

  // Only these quotes turn the escapes back into the characters.
  return `$'${escapeControls(text.replace(/['\\]/g, '\\$&'))}'`
}
