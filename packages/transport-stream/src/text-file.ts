import { unlessSecret } from '@copycat/utils'
import { legacyHookDecode } from '@exodus/bytes/encoding-browser.js'

/**
 * Decodes a file of secrets, certificates or settings: as UTF-8, or as its byte order mark says. Its lines end with LF.
 * @experimental
 */
export function decodeTextFile(bytes: Uint8Array): string {
  return legacyHookDecode(bytes, 'utf-8').replace(/\r\n?/g, '\n')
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
