import { TransportError } from '@copycat/transport'
import { AuthenticationMethod } from './authentication.ts'
import type { Checksum } from '../framing/frame.ts'

/**
 * The first bytes that both sides send, little-endian. This layout is final: later versions of the framing change the version
 * range, but not the layout.
 *
 *      0  8 B  'COPYCAT' and 0x1a, a byte that no text protocol starts with
 *      8  u8   lowest framing version that the sender supports
 *      9  u8   highest framing version that the sender supports
 *     10  u16  flags; bits 0 to 3: authentication (0 none, 1 shared secret, 2 optional); the rest reserved, 0
 *     12  u32  heartbeat interval of the sender in milliseconds, 0 for none; only for people who read a network capture
 *     16  u32  largest body that the sender accepts
 *     20  16 B name of the transport in UTF-8, padded with zeros
 *     36  u32  CRC-32 of bytes 0 to 35
 */
export const prefaceBytes = 40

/** Lowest allowed `maxFrameBytes`: error responses and session messages must always fit in a frame. */
export const lowestMaxFrameBytes = 1_024

/** The framing versions that this code supports. */
export const framingVersions: { readonly min: number; readonly max: number } = Object.freeze({ min: 2, max: 2 })

const magic = new Uint8Array([0x43, 0x4f, 0x50, 0x59, 0x43, 0x41, 0x54, 0x1a])
const nameOffset = 20
const nameBytes = 16
const checksumOffset = 36

/** The contents of the preface, the fixed-size first message that each side of a connection sends. */
export interface Preface {
  readonly minVersion: number
  readonly maxVersion: number
  readonly flags: number
  readonly heartbeatInterval: number
  readonly maxFrameBytes: number
  readonly transportName: string
}

/** Encodes a preface. The name must fit in 16 bytes of UTF-8. */
export function encodePreface(preface: Preface, checksum: Checksum): Uint8Array {
  const bytes = new Uint8Array(prefaceBytes)
  const view = new DataView(bytes.buffer)
  bytes.set(magic)
  view.setUint8(8, preface.minVersion)
  view.setUint8(9, preface.maxVersion)
  view.setUint16(10, preface.flags, true)
  view.setUint32(12, preface.heartbeatInterval, true)
  view.setUint32(16, preface.maxFrameBytes, true)

  const name = new TextEncoder().encode(preface.transportName)
  if (name.length > nameBytes)
    throw new RangeError(`the transport name ${preface.transportName} is longer than ${nameBytes} bytes`)
  bytes.set(name, nameOffset)

  view.setUint32(checksumOffset, checksum(bytes.subarray(0, checksumOffset)), true)
  return bytes
}

/** Collects the peer's preface from chunks of any size. Fails at the first byte that cannot belong to a preface. */
export class PrefaceReader {
  /** The preface as received so far; the missing bytes are 0. */
  readonly bytes: Uint8Array = new Uint8Array(prefaceBytes)
  private readonly checksum: Checksum
  private length = 0

  constructor(checksum: Checksum) {
    this.checksum = checksum
  }

  /** Number of received bytes. */
  get receivedBytes(): number {
    return this.length
  }

  /**
   * Reads the bytes of `chunk` that belong to the preface.
   * @returns the number of these bytes. The preface is complete when {@link preface} does not return undefined.
   * @throws {TransportError} `COPYCAT_TRANSPORT_HANDSHAKE` if the bytes are no preface.
   */
  push(chunk: Uint8Array): number {
    const taken = Math.min(prefaceBytes - this.length, chunk.length)
    this.bytes.set(chunk.subarray(0, taken), this.length)
    this.length += taken

    for (let offset = 0; offset < Math.min(this.length, magic.length); offset++) {
      if (this.bytes[offset] !== magic[offset])
        throw new TransportError('COPYCAT_TRANSPORT_HANDSHAKE', describeForeign(this.bytes))
    }
    return taken
  }

  /**
   * The preface; undefined until it is complete.
   * @throws {TransportError} `COPYCAT_TRANSPORT_HANDSHAKE` if its checksum is wrong.
   */
  preface(): Preface | undefined {
    if (this.length < prefaceBytes) return undefined

    const view = new DataView(this.bytes.buffer)
    if (view.getUint32(checksumOffset, true) !== this.checksum(this.bytes.subarray(0, checksumOffset))) {
      throw new TransportError('COPYCAT_TRANSPORT_HANDSHAKE', "the peer's preface has an invalid checksum")
    }

    const name = this.bytes.subarray(nameOffset, nameOffset + nameBytes)
    const end = name.indexOf(0)
    return {
      minVersion: view.getUint8(8),
      maxVersion: view.getUint8(9),
      flags: view.getUint16(10, true),
      heartbeatInterval: view.getUint32(12, true),
      maxFrameBytes: view.getUint32(16, true),
      transportName: new TextDecoder().decode(end === -1 ? name : name.subarray(0, end)),
    }
  }
}

/**
 * Returns the highest framing version that both sides support.
 * @throws {TransportError} `COPYCAT_TRANSPORT_HANDSHAKE` if the two sides differ in transport or authentication, have no common
 * version, or the peer's limit for a body is below 1024 bytes.
 */
export function negotiateVersion(own: Preface, peer: Preface): number {
  if (own.transportName !== peer.transportName) {
    throw new TransportError(
      'COPYCAT_TRANSPORT_HANDSHAKE',
      `this side uses the transport "${own.transportName}", but the peer uses "${peer.transportName}"`,
    )
  }

  if (!isSameMethod(own.flags & 0xf, peer.flags & 0xf)) {
    throw new TransportError(
      'COPYCAT_TRANSPORT_HANDSHAKE',
      `this side ${demandOf(own.flags)}, but the peer ${demandOf(peer.flags)}: see the transport's secrets option`,
    )
  }

  const version = Math.min(own.maxVersion, peer.maxVersion)
  if (version < own.minVersion || version < peer.minVersion) {
    throw new TransportError(
      'COPYCAT_TRANSPORT_HANDSHAKE',
      `this side supports framing ${own.minVersion} to ${own.maxVersion}, but the peer supports ${peer.minVersion} to `
        + `${peer.maxVersion}, so they run releases of Copycat that cannot work together`,
    )
  }

  if (peer.maxFrameBytes < lowestMaxFrameBytes) {
    throw new TransportError(
      'COPYCAT_TRANSPORT_HANDSHAKE',
      `the peer accepts messages of only ${peer.maxFrameBytes} bytes, less than ${lowestMaxFrameBytes}`,
    )
  }

  return version
}

/** Whether the authentication methods that the two sides announce are compatible. */
function isSameMethod(own: number, peer: number): boolean {
  const { none, sharedSecret, optionalSecret } = AuthenticationMethod
  if (own === optionalSecret) return peer === none || peer === sharedSecret
  return own === peer || peer === optionalSecret
}

function demandOf(flags: number): string {
  const method = flags & 0xf
  if (method === AuthenticationMethod.none) return 'has no secret'
  if (method === AuthenticationMethod.sharedSecret) return 'requires a secret'
  return method === AuthenticationMethod.optionalSecret ? 'accepts secrets' : `requires authentication ${method}`
}

/** The error message for bytes that are no preface, with a guess at the peer's protocol. */
function describeForeign(bytes: Uint8Array): string {
  // The first record of TLS is a handshake message or an alert.
  if ((bytes[0] === 0x16 || bytes[0] === 0x15) && bytes[1] === 0x03)
    return 'this side does not use TLS, but the peer requires a secret or the tls option: give both sides the same settings'

  const text = new TextDecoder('latin1').decode(bytes.subarray(0, 5))
  const isHttp = /^(GET |POST|PUT |HEAD|OPTIO|CONNE|HTTP|DELET|PATCH)/.test(text)
  return `the peer does not speak Copycat's protocol${isHttp ? ': these bytes look like HTTP' : ''}`
}
