import { legacyHookDecode } from '@exodus/bytes/encoding-browser.js'

/**
 * Decodes a file of secrets, certificates or settings: as UTF-8, or as its byte order mark says.
 * @experimental
 */
export function decodeTextFile(bytes: Uint8Array): string {
  return legacyHookDecode(bytes, 'utf-8')
}
