import { checkDuration, checkInteger, definedOptions, type Duration, type WithoutTemporal } from '@copycat/utils'
import type { Context, Logger, MemberId } from '@copycat/utils'
import type { Authentication, ConnectionRole } from './handshake/authentication.ts'
import type { ConnectionLoad } from './connection-load.ts'
import { lowestMaxFrameBytes } from './handshake/preface.ts'

/** Limits and timeouts of framed connections. Transports accept the same options. */
export interface StreamLimits {
  /**
   * Largest body of a message in bytes, in both directions. If the two sides differ, the smaller value applies.
   * @default 16 MiB
   */
  readonly maxFrameBytes?: number
  /**
   * After this many milliseconds without data, the peer gets a ping. After three such intervals, the connection is closed. A peer
   * that vanishes without notice is detected only in this way, so lower values detect it sooner. Servers with many thousands of
   * idle clients can use higher values. `Infinity` disables the heartbeat.
   * @default 1000
   */
  readonly heartbeatInterval?: Duration
  /**
   * Milliseconds until the handshake must be complete, including authentication and any wait for other clients' handshakes.
   * @default 5000
   */
  readonly handshakeTimeout?: Duration
}

/** {@link StreamLimits} with their defaults, in milliseconds. */
export type ResolvedStreamLimits = WithoutTemporal<Required<StreamLimits>>

/** Options of a `StreamConnection`. */
export interface StreamConnectionOptions extends StreamLimits {
  readonly context: Context
  /** Gets one warning for each connection that ends because of the peer. Use a logger that limits its rate. */
  readonly logger: Logger
  /** `Transport.name`: both sides must have the same. At most 16 bytes. */
  readonly transportName: string
  /**
   * Whether this side dialed or accepted the connection. With authentication, the two sides must differ.
   * @default dialing
   */
  readonly role?: ConnectionRole
  /**
   * How this side authenticates, or requires its peer to.
   * @default none: the accepting side does not know who has connected
   */
  readonly authentication?: Authentication | undefined
  /**
   * The id of the member at the accepting end, if this side knows it. Authentication meant for one member is refused by all
   * others.
   */
  readonly memberId?: MemberId | undefined
  /**
   * Tracks the event-loop time and buffer memory that an accepted connection uses.
   * @default none
   */
  readonly load?: ConnectionLoad
  /**
   * Milliseconds in which a frame must arrive completely. Only simulations, whose runs are short, set it.
   * @default 60 000
   */
  readonly frameTimeout?: number | undefined
}

/** The defaults of {@link StreamLimits}. */
export const defaultStreamLimits: ResolvedStreamLimits = Object.freeze({
  maxFrameBytes: 16 * 1024 * 1024,
  heartbeatInterval: 1000,
  handshakeTimeout: 5000,
})

/** Milliseconds in which a frame must arrive completely, from its first byte on. */
export const frameTimeoutDefault = 60_000

/** Milliseconds that a closing connection waits for its peer to read the rest. It waits again while the peer makes progress. */
export const closeTimeout = 1_000

/** `send` returns false while more than this many bytes are queued. */
export const queuedBytesHigh: number = 1024 * 1024

/**
 * The number of queued bytes above which the connection is closed, because its peer reads too slowly. A single message is always
 * accepted when at most 1 MiB is queued.
 */
export function maxQueuedBytesOf({ maxFrameBytes }: { readonly maxFrameBytes: number }): number {
  return Math.max(defaultStreamLimits.maxFrameBytes, maxFrameBytes)
}

/**
 * Fills in the defaults.
 * @throws {ConfigurationError} for an invalid value.
 */
export function resolveStreamLimits(limits: StreamLimits): ResolvedStreamLimits {
  const { maxFrameBytes, heartbeatInterval, handshakeTimeout } = {
    ...defaultStreamLimits,
    ...definedOptions(limits),
  }
  checkInteger('maxFrameBytes', maxFrameBytes, lowestMaxFrameBytes, 0x7fffffff)
  return Object.freeze({
    maxFrameBytes,
    heartbeatInterval: checkDuration('heartbeatInterval', heartbeatInterval, { allowInfinity: true }),
    handshakeTimeout: checkDuration('handshakeTimeout', handshakeTimeout, { allowInfinity: true }),
  })
}
