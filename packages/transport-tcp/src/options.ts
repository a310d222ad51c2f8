import { createHmac } from 'node:crypto'
import {
  Access,
  type AccessOptions,
  type AdmissionLimits,
  rateLimitedLogger,
  resolveAdmissionLimits,
  resolveStreamLimits,
  type StreamLimits,
} from '@copycat/transport-stream'
import {
  checkBoolean,
  checkDuration,
  checkIterable,
  checkOptions,
  definedOptions,
  type OptionRules,
  SystemContext,
  warningLogger,
} from '@copycat/utils'
import type { Context, Logger } from '@copycat/utils'
import type { TransportOptions } from '@copycat/transport'
import { TlsSettings } from './tls-options.ts'
import type { TlsOptions } from './tls-options.ts'

/** Options for `TcpTransport`, including the limits for its connections. */
export interface TcpTransportOptions extends TransportOptions, StreamLimits, AdmissionLimits, AccessOptions {
  /** Timeout of `connect` in milliseconds, including TLS and the handshake. @default 1000 */
  readonly connectTimeout?: number
  /** Certificates for TLS. Either both sides use TLS or neither does. @default no encryption */
  readonly tls?: TlsOptions
}

/** The options with defaults filled in. */
export interface ResolvedTcpOptions {
  readonly context: Context
  readonly logger: Logger
  readonly connectTimeout: number
  readonly tls: TlsSettings | undefined
  readonly access: Access
  readonly limits: Required<StreamLimits>
  readonly admission: Required<AdmissionLimits>
}

const tlsRules: OptionRules<TlsOptions> = {
  key: true,
  cert: true,
  ca: true,
  requestCert: checkBoolean,
  members: checkIterable,
  servername: true,
}

const optionRules: OptionRules<TcpTransportOptions> = {
  context: true,
  logger: true,
  maxFrameBytes: true,
  heartbeatInterval: true,
  handshakeTimeout: true,
  maxConnections: true,
  maxBufferedBytes: true,
  secrets: true,
  insecure: true,
  connectTimeout: true,
  tls: (option, value) => checkOptions(value, tlsRules, option),
}

/** @throws {ConfigurationError} for an invalid value. */
export function resolveTcpOptions(options: TcpTransportOptions): ResolvedTcpOptions {
  checkOptions(options, optionRules)
  const {
    context = new SystemContext(),
    logger = warningLogger(),
    connectTimeout = 1000,
    tls,
    secrets,
    insecure,
    ...limits
  } = definedOptions(options)
  checkDuration('connectTimeout', connectTimeout)
  return Object.freeze({
    context,
    logger: rateLimitedLogger(context, logger),
    connectTimeout,
    limits: resolveStreamLimits(limits),
    tls: tls === undefined ? undefined : new TlsSettings(tls, context),
    access: new Access(definedOptions({ secrets, insecure }) as AccessOptions, mac),
    admission: resolveAdmissionLimits(limits),
  })
}

function mac(key: Uint8Array, bytes: Uint8Array, rest: readonly Uint8Array[] = []): Uint8Array {
  const hmac = createHmac('sha256', key).update(bytes)
  for (const part of rest) hmac.update(part)
  return hmac.digest()
}
