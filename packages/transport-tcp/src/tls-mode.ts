import type { ConnectionOptions, SecureContextOptions, TLSSocket } from 'node:tls'
import type { OpenedStream } from '@copycat/transport-stream'

// There are two modes: configured certificates (`tls-options.ts`), and throwaway ones (`throwaway-tls.ts`).

/** Both bounds are set, because the defaults depend on options of the process, such as `--tls-max-v1.2`. */
export const tlsVersions = { minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3' } as const

/** What a completed TLS handshake contributes to Copycat's handshake. */
export type TlsSession = Pick<OpenedStream, 'identity'> & { readonly channelBinding: Uint8Array }

/** How this side uses TLS when it connects. */
export interface DialingTls {
  /** A hint for error messages if this side's certificate has expired. */
  readonly expiry?: string | undefined
  connectOptions(host: string): ConnectionOptions
  /** What to check after this error of the TLS handshake, if the error does not speak for itself. */
  adviceFor(error: NodeJS.ErrnoException): string | undefined
  /** @throws {Error} if the connection must not be used. */
  sessionOf(socket: TLSSocket): TlsSession
}

/** How this side uses TLS when it listens. */
export interface AcceptingTls {
  readonly serverOptions: SecureContextOptions
  readonly requestCert: boolean
  sessionOf(socket: TLSSocket): TlsSession
}
