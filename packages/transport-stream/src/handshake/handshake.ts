import { type PeerIdentity, TransportError } from '@copycat/transport'
import type { MemberId } from '@copycat/utils'
import { AuthenticationMethod, makeProof, makeTags, matchingSecret, methodOf, nonceBytes } from './authentication.ts'
import type { Authentication, ConnectionRole, ProofInput } from './authentication.ts'
import type { BatchTags } from '../framing/batch-tags.ts'
import type { Checksum } from '../framing/frame.ts'
import { isSameDigest, macBytes } from '../mac.ts'
import { encodePreface, framingVersions, negotiateVersion, prefaceBytes, PrefaceReader } from './preface.ts'
import type { Preface } from './preface.ts'
import type { KnownSecret } from './secrets.ts'

/**
 * Fixed values that the accepting side sends instead of its proof to refuse the peer. They only select the peer's error message.
 */
const refusals = { secret: new Uint8Array(macBytes).fill(1), member: new Uint8Array(macBytes).fill(2) }

/** Options of one side of a handshake. */
export interface HandshakeOptions {
  readonly transportName: string
  readonly maxFrameBytes: number
  /** Milliseconds; Infinity for none. */
  readonly heartbeatInterval: number
  readonly role: ConnectionRole
  readonly authentication: Authentication | undefined
  /** The id of the member at the accepting end, if this side knows it. */
  readonly memberId?: MemberId | undefined
  /** Returns 32 new random bytes. Only called for authentication. */
  readonly nonce: () => Uint8Array
  readonly checksum: Checksum
}

/**
 * The exchange before the first frame:
 *
 *     dialing                      accepting
 *     preface [nonce] ------------>
 *              <------------ preface [nonce]
 *     [proof] -------------------->            checked before anything else is read or sent
 *              <-------------------- [proof or refusal]
 *
 * The accepting side sends its proof last. So an attacker gets no digest with which to test secrets. Where it accepts
 * connections without a proof too, the dialing side decides whether the proofs follow.
 */
export class Handshake {
  /** This side's preface, and its nonce if it has one. The connection must send them immediately. */
  readonly initialBytes: Uint8Array
  private readonly own: Preface
  // Fields that hold secrets are `#private`, so that printing this object does not show them.
  readonly #options: HandshakeOptions
  #usedSecret: KnownSecret | undefined
  private readonly reader: PrefaceReader
  private peer: Preface | undefined
  private peerNonce: Uint8Array | undefined
  /** The received bytes of the peer's nonce, then those of its proof. */
  private readonly collected = new Uint8Array(nonceBytes)
  private collectedLength = 0
  /** The MAC tags for everything after the proofs. Undefined without secrets, and with a channel binding: TLS has its own. */
  tags: { readonly outgoing: BatchTags; readonly incoming: BatchTags } | undefined
  /** The authenticated identity of the dialing side. Set on the accepting side when the handshake is complete. */
  identity: PeerIdentity | undefined
  /** Whether both sides have agreed on a protocol and, if authentication is required, on a secret. */
  isComplete = false
  /** Whether the peer has asked for this side's member id, and was rejected for its secret. */
  wasSoughtWithWrongSecret = false

  constructor(options: HandshakeOptions) {
    const { transportName, maxFrameBytes, heartbeatInterval, authentication, checksum, role } = options
    this.#options = options
    this.reader = new PrefaceReader(checksum)
    this.own = {
      minVersion: framingVersions.min,
      maxVersion: framingVersions.max,
      maxFrameBytes,
      transportName,
      flags: methodOf(authentication, role),
      heartbeatInterval: heartbeatInterval === Infinity ? 0 : Math.min(Math.ceil(heartbeatInterval), 0xffffffff),
    }

    const hasNonce = this.own.flags !== AuthenticationMethod.none
    this.initialBytes = new Uint8Array(prefaceBytes + (hasNonce ? nonceBytes : 0))
    this.initialBytes.set(encodePreface(this.own, checksum))
    if (!hasNonce) return

    this.initialBytes.set(options.nonce(), prefaceBytes)
    if (role === 'dialing') new DataView(this.initialBytes.buffer).setBigUint64(prefaceBytes, BigInt(options.memberId ?? 0), true)
  }

  /** Largest body that the peer accepts; 0 until its preface has arrived. */
  get maxPeerFrameBytes(): number {
    return this.peer?.maxFrameBytes ?? 0
  }

  /** The secret that has authenticated the peer, if any. During the handshake, all that may still do so. */
  get secrets(): readonly KnownSecret[] {
    if (!this.isComplete) return this.#options.authentication?.secrets ?? []
    return this.#usedSecret === undefined ? [] : [this.#usedSecret]
  }

  /** Whether the peer has sent anything. */
  get hasHeard(): boolean {
    return this.reader.receivedBytes > 0
  }

  /** Whether the peer has sent a compatible preface. */
  get hasAcceptedPreface(): boolean {
    return this.peer !== undefined
  }

  /**
   * Handles the bytes of `chunk` that belong to the handshake, and sends answers with `reply`.
   * @returns the number of these bytes. When {@link isComplete} is true, the others belong to frames.
   * @throws {TransportError} `…_HANDSHAKE` or `…_AUTHENTICATION`.
   */
  push(chunk: Uint8Array, reply: (bytes: Uint8Array) => void): number {
    let offset = 0
    while (offset < chunk.length && !this.isComplete) {
      const rest = chunk.subarray(offset)
      offset += this.peer === undefined ? this.pushPreface(rest) : this.pushAuthentication(rest, reply)
    }
    return offset
  }

  /** Returns the error for a peer that ends the connection during the handshake. */
  ended(cause: Error | undefined): TransportError {
    return new TransportError('COPYCAT_TRANSPORT_HANDSHAKE', 'the peer ended the connection during the handshake', {
      cause,
    })
  }

  private pushPreface(chunk: Uint8Array): number {
    const taken = this.reader.push(chunk)
    const peer = this.reader.preface()
    if (peer === undefined) return taken

    const { authentication, role } = this.#options
    if (role === 'accepting' && authentication?.secrets.length === 0 && authentication.withoutSecret === undefined)
      throw new TransportError(
        'COPYCAT_TRANSPORT_HANDSHAKE',
        'this server has no secrets, so it only accepts connections from its own machine: see the secrets and insecure options',
      )

    negotiateVersion(this.own, peer)
    this.peer = peer

    const dialing = role === 'dialing' ? this.own : peer
    if ((dialing.flags & 0xf) !== AuthenticationMethod.none) return taken

    // If the server offers optional authentication, its nonce is on the way even though this side has no secret, and must be
    // read.
    this.isComplete = role === 'accepting' || (peer.flags & 0xf) === AuthenticationMethod.none
    this.identity = role === 'accepting' ? authentication?.withoutSecret : undefined
    return taken
  }

  private pushAuthentication(chunk: Uint8Array, reply: (bytes: Uint8Array) => void): number {
    const { authentication } = this.#options
    const taken = Math.min(this.collected.length - this.collectedLength, chunk.length)
    this.collected.set(chunk.subarray(0, taken), this.collectedLength)
    this.collectedLength += taken
    if (this.collectedLength < this.collected.length) return taken

    this.collectedLength = 0
    if (authentication === undefined) this.isComplete = true
    else if (this.peerNonce === undefined) this.takeNonce(authentication, reply)
    else if (this.#options.role === 'dialing') this.takeAnswer(authentication, this.collected)
    else this.takeProof(authentication, this.collected, reply)
    return taken
  }

  private takeNonce(authentication: Authentication, reply: (bytes: Uint8Array) => void): void {
    this.peerNonce = this.collected.slice()
    if (this.#options.role !== 'dialing') return

    reply(makeProof(authentication, authentication.secrets[0]!.bytes, 'dialing', this.proofInput()))
  }

  private takeProof(authentication: Authentication, proof: Uint8Array, reply: (bytes: Uint8Array) => void): void {
    const secret = matchingSecret(authentication, 'dialing', this.proofInput(), proof)
    const wanted = Number(new DataView(this.peerNonce!.buffer).getBigUint64(0, true))
    if (secret === undefined) {
      this.wasSoughtWithWrongSecret = wanted === this.#options.memberId
      reply(refusals.secret.slice())
      throw new TransportError('COPYCAT_TRANSPORT_AUTHENTICATION', 'the peer does not know the secret')
    }

    const { memberId = wanted } = this.#options
    if (wanted !== 0 && wanted !== memberId) {
      reply(refusals.member.slice())
      throw new TransportError(
        'COPYCAT_TRANSPORT_HANDSHAKE',
        `the peer's proof is for member ${wanted}, but this is member ${memberId}: an address is wrong, or the proof was relayed`,
      )
    }

    this.identity = secret.identity
    reply(makeProof(authentication, secret.bytes, 'accepting', this.proofInput()))
    this.complete(authentication, secret)
  }

  private takeAnswer(authentication: Authentication, answer: Uint8Array): void {
    if (isSameDigest(answer, refusals.secret))
      throw new TransportError('COPYCAT_TRANSPORT_AUTHENTICATION', 'the peer rejected the proof: it has a different secret')
    if (isSameDigest(answer, refusals.member))
      throw new TransportError(
        'COPYCAT_TRANSPORT_HANDSHAKE',
        `another member answers at the address of member ${this.#options.memberId}`,
      )

    // The answer must use the secret with which this side has made its proof.
    const secret = authentication.secrets[0]!
    if (!isSameDigest(answer, makeProof(authentication, secret.bytes, 'accepting', this.proofInput())))
      throw new TransportError('COPYCAT_TRANSPORT_AUTHENTICATION', 'the peer does not know the secret')

    this.complete(authentication, secret)
  }

  private complete(authentication: Authentication, secret: KnownSecret): void {
    this.isComplete = true
    this.#usedSecret = secret
    if (authentication.channelBinding !== undefined) return

    const { role } = this.#options
    const tagsOf = (sender: ConnectionRole): BatchTags => makeTags(authentication, secret.bytes, sender, this.proofInput())
    this.tags = { outgoing: tagsOf(role), incoming: tagsOf(role === 'dialing' ? 'accepting' : 'dialing') }
  }

  private proofInput(): ProofInput {
    const own = { preface: this.initialBytes.subarray(0, prefaceBytes), nonce: this.initialBytes.subarray(prefaceBytes) }
    const peer = { preface: this.reader.bytes, nonce: this.peerNonce! }
    const isDialing = this.#options.role === 'dialing'
    const dialing = isDialing ? own : peer
    const accepting = isDialing ? peer : own

    return {
      dialingPreface: dialing.preface,
      acceptingPreface: accepting.preface,
      dialingNonce: dialing.nonce,
      acceptingNonce: accepting.nonce,
    }
  }
}
