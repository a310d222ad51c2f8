import { loadReference } from '@copycat/replica/internal'
import type { Transport } from '@copycat/transport'
import { TcpTransport, type TcpTransportOptions } from '@copycat/transport-tcp'
import { ConfigurationError } from '@copycat/utils'

/** What a custom transport is created with. `secrets`, `insecure` and `tls` are only present if they are configured. */
export type TransportSettings = {
  readonly [Name in 'secrets' | 'insecure' | 'tls' | 'logger']?: NonNullable<TcpTransportOptions[Name]>
}

/** Creates a new transport with these settings. Copycat closes it. */
export type TransportFactory = (settings: TransportSettings) => Transport | Promise<Transport>

/**
 * Creates the transport of `openCopycat` or of the command `copycat`.
 * @param source a factory, or a module whose default export is a factory or a class. Undefined stands for TCP.
 * @throws (rejects) {ConfigurationError}
 */
export async function createTransport(
  source: TransportFactory | URL | undefined,
  settings: TransportSettings,
): Promise<Transport> {
  if (source === undefined) return new TcpTransport(settings)

  const making =
    typeof source === 'function' ? source(settings) : loadReference({ module: source, export: 'default' }, 'transport', settings)
  const made: unknown = await making

  const name = typeof source === 'function' ? 'a function' : source.href
  if (!isTransport(made)) throw new ConfigurationError('transport', name, 'must create a Transport')
  if (settings.secrets === undefined || made.hasSecrets !== false) return made

  // The cluster would seem to work, but would let in strangers.
  await made.close()
  throw new ConfigurationError('transport', name, 'must pass its settings on to the transport, because they contain the secrets')
}

/**
 * A member lets in whoever can connect, unless it has a secret or asks for certificates. On 127.0.0.1, that is every local user.
 * @throws {ConfigurationError}
 */
export function checkIsProtected({ secrets, tls, insecure }: TransportSettings): void {
  // A field that is undefined counts, because the transport rejects it with a better message.
  const { clients, ...others } = secrets ?? { clients: {} }
  const hasSecrets = Object.keys(others).length > 0 || Object.keys(clients ?? secrets ?? {}).length > 0
  // WebSockets take `tls: false`.
  const asksForCertificates = typeof tls === 'object' && 'requestCert' in tls && tls.requestCert !== false
  if (hasSecrets || asksForCertificates || insecure === true) return

  const rule = 'must be the same random string on all instances, such as the output of `openssl rand -hex 32`'
  throw new ConfigurationError('COPYCAT_SECRET', undefined, rule)
}

function isTransport(value: unknown): value is Transport {
  return (['connect', 'listen', 'close'] as const).every(
    (name) => typeof (value as Partial<Transport> | undefined)?.[name] === 'function',
  )
}
