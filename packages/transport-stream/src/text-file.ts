import { unlessSecret } from '@copycat/utils'

/**
 * Decodes a file of secrets, certificates or settings: as UTF-8, or as its byte order mark says. Its lines end with LF.
 * @experimental
 */
export function decodeTextFile(bytes: Uint8Array): string {
  // The decoder drops the mark of its own encoding.
  return new TextDecoder(encodingOf(bytes)).decode(bytes).replace(/\r\n?/g, '\n')
}

function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  return 'utf-8'
}

/**
 * The name of a file for an error message. If it may be a secret that was given by mistake, only the part of the path that exists
 * is shown.
 */
export function shownFileName(file: string): string {
  const { existsSync } = process.getBuiltinModule('node:fs')
  const path = process.getBuiltinModule('node:path')
  const shown = unlessSecret(file)
  if (shown === file || existsSync(file)) return file

  let folder = path.dirname(file)
  while (!existsSync(folder) && folder !== path.dirname(folder)) folder = path.dirname(folder)
  return path.join(folder, shown)
}
