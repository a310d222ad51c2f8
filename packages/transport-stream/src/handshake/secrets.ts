import type { PeerIdentity } from '@copycat/transport'
import { ConfigurationError, unlessSecret } from '@copycat/utils'
import { decodeTextFile } from '../text-file.ts'

/**
 * A secret of at least 16 bytes: a text, bytes, or the place from which it is read when the transport is created. A file or a
 * variable contains a text. Spaces and line breaks around it are ignored. Browsers support neither `file` nor `env`.
 * Bytes are copied, so you can wipe them afterward.
 * @inline
 */
export type Secret = string | Uint8Array | { readonly file: string } | { readonly env: string }

/**
 * The secrets with which connections prove their role. A list may have up to 8 secrets: the first one is used to connect, and all
 * are accepted, so that a secret can be changed without a pause.
 */
export interface Secrets {
  /** Secrets of the servers of the cluster. They also let a client administer the cluster. */
  readonly members?: readonly Secret[] | undefined
  /** Secrets of the clients, each list under the name of the clients that use it. Up to 64 names. */
  readonly clients?: Readonly<Record<string, readonly Secret[]>> | undefined
}

/** A secret, and the identity that it authenticates. */
export interface KnownSecret {
  readonly bytes: Uint8Array
  readonly identity: PeerIdentity
}

const minSecretBytes = 16
const maxSecrets = 8
/** A server tries all secrets for each proof, so this bounds the CPU time that an unauthenticated peer can cost it. */
const maxClientNames = 64

/**
 * Reads the secrets. Those of members come first.
 * @throws {ConfigurationError} if there are none, or too many; one has fewer than 16 bytes or cannot be read; or two lists have
 * the same one.
 */
export function resolveSecrets(secrets: Secrets): readonly KnownSecret[] {
  // No error contains a secret, because errors are logged.
  if (typeof secrets !== 'object' || secrets === null || Array.isArray(secrets))
    throw new ConfigurationError('secrets', '(hidden)', 'must be { members: [...], clients: { name: [...] } }')

  const { members, clients = {} } = secrets
  const names = Object.keys(clients)
  for (const key of Object.keys(secrets)) {
    if (key !== 'members' && key !== 'clients')
      throw new ConfigurationError(
        `secrets.${key}`,
        '(hidden)',
        'is unknown: the valid keys are secrets.members and secrets.clients',
      )
  }
  if (names.length > maxClientNames || names.includes(''))
    throw new ConfigurationError('secrets.clients', '(hidden)', `must have 1 to ${maxClientNames} names`)

  const known = [
    ...(members === undefined ? [] : resolveList('secrets.members', members, { role: 'member', name: '' })),
    ...names.flatMap((name) => resolveList(`secrets.clients.${name}`, clients[name]!, { role: 'client', name })),
  ]
  if (known.length === 0) throw noSecretsError(secrets)
  checkAreDifferent(known)
  return known
}

/** Compares two of this side's own secrets, so it needn't take constant time. */
export function isSameSecret(a: KnownSecret, b: KnownSecret): boolean {
  const isSameIdentity = a.identity.role === b.identity.role && a.identity.name === b.identity.name
  return isSameIdentity && a.bytes.length === b.bytes.length && a.bytes.every((byte, at) => byte === b.bytes[at])
}

function noSecretsError(secrets: Secrets): ConfigurationError {
  const [missing] = Object.entries(secrets).find(([, value]) => value === undefined) ?? []
  if (missing === undefined) return new ConfigurationError('secrets', '(hidden)', 'must have members or clients')

  return new ConfigurationError(`secrets.${missing}`, undefined, 'must have a value, because there is no other secret')
}

function resolveList(option: string, secrets: readonly Secret[], identity: PeerIdentity): readonly KnownSecret[] {
  const values = Array.isArray(secrets) ? (secrets as readonly Secret[]).flatMap((secret) => readSecret(option, secret)) : []
  if (values.length === 0 || values.length > maxSecrets)
    throw new ConfigurationError(option, '(hidden)', `must list 1 to ${maxSecrets} secrets`)

  return values.map((value) => {
    // The caller may wipe its bytes, and a Buffer's `slice()` would not copy them.
    const bytes = typeof value === 'string' ? new TextEncoder().encode(value) : new Uint8Array(value)
    if (bytes.length < minSecretBytes)
      throw new ConfigurationError(option, '(hidden)', `must each be at least ${minSecretBytes} bytes long`)
    return { bytes, identity }
  })
}

function readSecret(option: string, secret: Secret): string | Uint8Array | string[] {
  if (typeof secret === 'string' || secret instanceof Uint8Array) return secret

  const { process } = globalThis
  if (typeof secret === 'object' && secret !== null && 'env' in secret) {
    const text = process?.env[secret.env]
    // A variable can hold a list, so that `COPYCAT_SECRET` means the same here as it does to `openCopycat`.
    if (text !== undefined) return text.trimEnd().split(/\s*,\s*/)
    throw new ConfigurationError(
      option,
      { env: unlessSecret(String(secret.env)) },
      'must name an environment variable that is set',
    )
  }

  if (typeof secret === 'object' && secret !== null && 'file' in secret) return readSecretFile(option, secret.file)

  throw new ConfigurationError(option, '(hidden)', 'must be strings, bytes, { file } or { env }')
}

function readSecretFile(option: string, file: string): string {
  const shown = { file: unlessSecret(String(file)) }
  let text: string
  try {
    text = decodeTextFile(globalThis.process.getBuiltinModule('node:fs').readFileSync(file)).trim()
  } catch (error) {
    // The error's message would repeat the name.
    throw new ConfigurationError(option, shown, `must name a readable file (${(error as NodeJS.ErrnoException).code})`)
  }

  // One secret may contain a comma, and Base64 breaks its lines after 64 or 76 characters.
  const isWrapped = /^([\w+/]{64}\r?\n)+[\w+/]*=+$|^([\w+/]{76}\r?\n)+[\w+/=]+$/.test(text)
  const parts = text.split(/\s*[,\n]\s*/).filter(({ length }) => length >= minSecretBytes)
  if (parts.length < 2 || isWrapped) return text.replaceAll('\r\n', '\n')
  throw new ConfigurationError(option, shown, 'must name a file with one secret, not several on lines or between commas')
}

/** With one secret for two names, the client's identity would be ambiguous. */
function checkAreDifferent(known: readonly KnownSecret[]): void {
  const owners = new Map<string, PeerIdentity>()
  for (const { bytes, identity } of known) {
    const key = bytes.join()
    const owner = owners.get(key) ?? identity
    if (owner.role !== identity.role || owner.name !== identity.name)
      throw new ConfigurationError('secrets', '(hidden)', 'must be different for the members and for each client name')
    owners.set(key, owner)
  }
}
