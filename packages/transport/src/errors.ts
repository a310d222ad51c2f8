import { CopycatError, type CopycatErrorOptions, type InstanceTest, type Outcome, shareClass } from '@copycat/utils'

/**
 * All codes of a {@link TransportError}.
 * - `COPYCAT_TRANSPORT_CONNECT_FAILED`: nothing is listening at the address, or it is unreachable.
 * - `COPYCAT_TRANSPORT_CONNECT_TIMEOUT`: the attempt to connect timed out.
 * - `COPYCAT_TRANSPORT_HANDSHAKE`: a TLS error, incompatible settings or an unexpected member id.
 * - `COPYCAT_TRANSPORT_AUTHENTICATION`: the two sides don't share a secret.
 * - `COPYCAT_TRANSPORT_ADDRESS_IN_USE`: something else is listening at the address.
 * - `COPYCAT_TRANSPORT_LISTEN_FAILED`: listening failed for another reason, given in `cause`.
 * - `COPYCAT_TRANSPORT_CONNECTION_CLOSED`: the connection closed before the response arrived.
 * - `COPYCAT_TRANSPORT_REQUEST_TIMEOUT`: no response arrived in time.
 * - `COPYCAT_TRANSPORT_REMOTE_FAILURE`: the peer's handler failed, or it has none for the message type.
 * - `COPYCAT_TRANSPORT_FRAME_TOO_LARGE`: a message or its response exceeds `maxFrameBytes`.
 * - `COPYCAT_TRANSPORT_FRAME_INVALID`: the connection was closed because it received corrupt data.
 * - `COPYCAT_TRANSPORT_HEARTBEAT`: the connection was closed because the peer was silent for three heartbeat intervals.
 * - `COPYCAT_TRANSPORT_OVERFLOW`: the connection was closed because too much data was queued.
 */
export type TransportErrorCode =
  | 'COPYCAT_TRANSPORT_CONNECT_FAILED'
  | 'COPYCAT_TRANSPORT_CONNECT_TIMEOUT'
  | 'COPYCAT_TRANSPORT_HANDSHAKE'
  | 'COPYCAT_TRANSPORT_AUTHENTICATION'
  | 'COPYCAT_TRANSPORT_ADDRESS_IN_USE'
  | 'COPYCAT_TRANSPORT_LISTEN_FAILED'
  | 'COPYCAT_TRANSPORT_CONNECTION_CLOSED'
  | 'COPYCAT_TRANSPORT_REQUEST_TIMEOUT'
  | 'COPYCAT_TRANSPORT_REMOTE_FAILURE'
  | 'COPYCAT_TRANSPORT_FRAME_TOO_LARGE'
  | 'COPYCAT_TRANSPORT_FRAME_INVALID'
  | 'COPYCAT_TRANSPORT_HEARTBEAT'
  | 'COPYCAT_TRANSPORT_OVERFLOW'

/** Codes of errors that happen before anything is sent. Their default outcome is `not-applied`. */
const neverSent: ReadonlySet<TransportErrorCode> = new Set<TransportErrorCode>([
  'COPYCAT_TRANSPORT_CONNECT_FAILED',
  'COPYCAT_TRANSPORT_CONNECT_TIMEOUT',
  'COPYCAT_TRANSPORT_HANDSHAKE',
  'COPYCAT_TRANSPORT_AUTHENTICATION',
  'COPYCAT_TRANSPORT_ADDRESS_IN_USE',
  'COPYCAT_TRANSPORT_LISTEN_FAILED',
])

/**
 * The communication between two processes failed. The `outcome` is `not-applied` if the message was certainly never sent, or had
 * no handler; otherwise it is `unknown`.
 */
export class TransportError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'TransportError')

  declare readonly code: TransportErrorCode

  constructor(code: TransportErrorCode, message: string, options: CopycatErrorOptions = {}) {
    const outcome: Outcome = options.outcome ?? (neverSent.has(code) ? 'not-applied' : 'unknown')
    super(code, message, { ...options, outcome })
  }
}
