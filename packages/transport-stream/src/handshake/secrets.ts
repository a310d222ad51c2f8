import type { PeerIdentity } from '@copycat/transport'
import { ConfigurationError } from '@copycat/utils'

/**
 * A secret of at least 16 bytes: a text, bytes, or the place from which it is read when the transport is created. A file or a
 * variable contains a text. Spaces and line breaks around it are ignored. `WebSocketClient` supports neither `file` nor
 * `env`. Bytes are copied, so you can wipe them afterward.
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

/** The place from which a secret is read. */
export type SecretSource = Exclude<Secret, string | Uint8Array>

/** Returns the secrets at a place, or throws a `ConfigurationError` that names `option`. */
export type ReadSecretSource = (option: string, source: SecretSource) => string[]

/** A secret, and the identity that it authenticates. */
export interface KnownSecret {
  readonly bytes: Uint8Array
  readonly identity: PeerIdentity
}

export const minSecretBytes = 16
const maxSecrets = 8
/** A server tries all secrets for each proof, so this bounds the CPU time that an unauthenticated peer can cost it. */
const maxClientNames = 64

/**
 * Reads the secrets. Those of members come first.
 * @param readSource without it, `{ file }` and `{ env }` are refused.
 * @throws {ConfigurationError} if there are none, or too many; one has fewer than 16 bytes or cannot be read; or two lists have
 * the same one.
 */
export function resolveSecrets(secrets: Secrets, readSource?: ReadSecretSource): readonly KnownSecret[] {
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
    ...(members === undefined ? [] : resolveList('secrets.members', members, { role: 'member', name: '' }, readSource)),
    ...names.flatMap((name) => resolveList(`secrets.clients.${name}`, clients[name]!, { role: 'client', name }, readSource)),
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

function resolveList(
  option: string,
  secrets: readonly Secret[],
  identity: PeerIdentity,
  readSource: ReadSecretSource | undefined,
): readonly KnownSecret[] {
  const values = Array.isArray(secrets)
    ? (secrets as readonly Secret[]).flatMap((secret) => valuesOf(option, secret, readSource))
    : []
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

function valuesOf(option: string, secret: Secret, readSource: ReadSecretSource | undefined): (string | Uint8Array)[] {
  if (typeof secret === 'string' || secret instanceof Uint8Array) return [secret]
  if (readSource === undefined) throw new ConfigurationError(option, '(hidden)', 'must be strings or bytes')

  const isSource = typeof secret === 'object' && secret !== null && ('file' in secret || 'env' in secret)
  if (!isSource) throw new ConfigurationError(option, '(hidden)', 'must be strings, bytes, { file } or { env }')
  return readSource(option, secret)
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
