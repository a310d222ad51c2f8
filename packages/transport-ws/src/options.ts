import type { AccessOptions, AdmissionLimits } from '@copycat/transport-stream'
import { checkOptions, ConfigurationError, type OptionRules } from '@copycat/utils'
import { resolvePath, type WebSocketDialOptions } from './client/client-options.ts'

/**
 * Certificates as PEM texts, with the names that Node.js uses.
 * @inline
 */
export interface WebSocketTlsOptions {
  /** This side's private key. Required to listen. */
  readonly key?: string | Uint8Array | undefined
  /** This side's certificate, followed by the intermediate certificates. Required to listen. */
  readonly cert?: string | Uint8Array | undefined
  /**
   * Certificates of the authorities that may sign the certificates of servers.
   * @default those that Node.js trusts
   */
  readonly ca?: string | Uint8Array | readonly (string | Uint8Array)[] | undefined
}

/**
 * Options of `WebSocketTransport`.
 * @experimental
 */
export interface WebSocketTransportOptions extends WebSocketDialOptions, AdmissionLimits, AccessOptions {
  /**
   * Certificates for TLS (`wss`). To connect to a server that Node.js trusts, an empty object is enough. With `secrets`, this is
   * required: `false` says that something else encrypts, such as a proxy.
   * @default no encryption (`ws`)
   */
  readonly tls?: WebSocketTlsOptions | false
  /**
   * Origins of the web pages that may connect, for example `https://app.example`; `'*'` allows all. Without this check, any page
   * that a user visits could connect to the server from the user's browser. Clients outside of browsers send no origin, so the
   * check does not affect them.
   * @default []
   */
  readonly origins?: readonly string[] | '*'
}

/** The options with defaults filled in. */
export interface ResolvedWebSocketOptions {
  readonly tls: WebSocketTlsOptions | undefined
  readonly origins: ReadonlySet<string> | '*'
  readonly path: string
}

/** @throws {ConfigurationError} for an invalid value. */
export function resolveWebSocketOptions(options: WebSocketTransportOptions): ResolvedWebSocketOptions {
  const { origins = [], path } = options
  const tls = options.tls === false ? undefined : options.tls
  checkOptions(tls, { key: true, cert: true, ca: true } satisfies OptionRules<WebSocketTlsOptions>, 'tls')
  if (tls !== undefined && (tls.key === undefined) !== (tls.cert === undefined)) {
    throw new ConfigurationError('tls', '(hidden)', 'must have both key and cert, or neither')
  }

  return Object.freeze({
    tls,
    origins: origins === '*' ? origins : originSet(origins),
    path: resolvePath(path),
  })
}

function originSet(origins: readonly string[]): ReadonlySet<string> {
  for (const origin of origins) {
    if (!URL.canParse(origin) || new URL(origin).origin !== origin) {
      throw new ConfigurationError('origins', origins, `must be a list of origins such as https://app.example, not ${origin}`)
    }
  }
  return new Set(origins)
}
