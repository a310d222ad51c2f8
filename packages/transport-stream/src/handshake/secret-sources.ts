import { ConfigurationError, unlessSecret } from '@copycat/utils'
import { decodeTextFile, shownFileName } from '../text-file.ts'
import { minSecretBytes, type SecretSource } from './secrets.ts'

/**
 * Reads the secrets in a file or an environment variable. A browser's bundle leaves this module out.
 * @throws {ConfigurationError} naming `option`.
 */
export function readSecretSource(option: string, source: SecretSource): string[] {
  if ('file' in source) return [readSecretFile(option, source.file)]

  const text = process.env[source.env]
  // A variable can hold a list, so that `COPYCAT_SECRET` means the same here as it does to `openCopycat`.
  if (text !== undefined) return text.trimEnd().split(/\s*,\s*/)
  throw new ConfigurationError(option, { env: unlessSecret(String(source.env)) }, 'must name an environment variable that is set')
}

function readSecretFile(option: string, file: string | URL): string {
  const wrong = (rule: string): ConfigurationError => new ConfigurationError(option, { file: shownFileName(String(file)) }, rule)

  let text: string
  try {
    text = decodeTextFile(process.getBuiltinModule('node:fs').readFileSync(file))
  } catch (error) {
    // The error's message would repeat the name.
    throw wrong(`must name a readable file (${(error as NodeJS.ErrnoException).code})`)
  }

  const secret = text.trim()
  const mistake = mistakeInSecret(secret)
  if (mistake !== undefined) throw wrong(`must name a file with one secret, but it ${mistake}`)

  // One secret may contain a comma.
  const parts = secret.split(/\s*,\s*/).filter(({ length }) => length >= minSecretBytes)
  if (parts.length > 1) throw wrong('must name a file with one secret, not several between commas')
  return secret
}

/** Why this text from a file is hardly the secret that its author meant, as the rest of a sentence that begins with "it". */
export function mistakeInSecret(text: string): string | undefined {
  if (text === '') return 'is empty'
  if (/[\0\ufffd]/.test(text)) return 'is neither UTF-8 text, nor UTF-16 with a byte order mark'
  if (text.includes('\ufeff')) return 'has a byte order mark in the middle'

  // Base64 breaks its lines after 64 or 76 characters.
  const isWrapped = /^([\w+/]{64}\n)+[\w+/]*=+$|^([\w+/]{76}\n)+[\w+/=]+$/.test(text)
  return text.includes('\n') && !isWrapped ? 'has several lines' : undefined
}
