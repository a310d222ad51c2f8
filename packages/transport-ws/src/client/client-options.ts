import {
  Access,
  type AccessOptions,
  type Mac,
  rateLimitedLogger,
  resolveStreamLimits,
  type Secrets,
  type StreamLimits,
} from '@copycat/transport-stream'
import { checkDuration, ConfigurationError, definedOptions, SystemContext, warningLogger } from '@copycat/utils'
import type { Context, Logger } from '@copycat/utils'
import type { TransportOptions } from '@copycat/transport'
import { browserMac } from './browser-mac.ts'

/** Options to connect over WebSocket, in browsers and on Node.js. */
export interface WebSocketDialOptions extends TransportOptions, StreamLimits {
  /** Timeout of `connect` in milliseconds, including the handshake. @default 1000 */
  readonly connectTimeout?: number
  /** Path of the URL. Both sides must use the same. @default '/copycat' */
  readonly path?: string
  /**
   * The secret with which this side proves that it is a client, as `{ clients: { web: [secret] } }`. A secret in a web page is
   * known to everyone who can load the page. @default none
   */
  readonly secrets?: Secrets
}

/** The options with defaults filled in. */
export interface ResolvedDialOptions {
  readonly context: Context
  readonly logger: Logger
  readonly connectTimeout: number
  readonly path: string
  readonly access: Access
  readonly limits: Required<StreamLimits>
}

/** @param mac the HMAC implementation for {@link Access}. @throws {ConfigurationError} for an invalid value. */
export function resolveDialOptions(options: WebSocketDialOptions & AccessOptions, mac: Mac = browserMac): ResolvedDialOptions {
  const {
    context = new SystemContext(),
    logger = warningLogger(),
    connectTimeout = 1000,
    path = '/copycat',
    secrets,
    insecure,
    ...limits
  } = definedOptions(options)
  checkDuration('connectTimeout', connectTimeout)
  if (!/^\/[\w\-./~%]*$/.test(path))
    throw new ConfigurationError('path', path, 'must be a URL path that starts with / and has no query')
  return Object.freeze({
    context,
    logger: rateLimitedLogger(context, logger),
    connectTimeout,
    path,
    access: new Access(definedOptions({ secrets, insecure }) as AccessOptions, mac),
    limits: resolveStreamLimits(limits),
  })
}
