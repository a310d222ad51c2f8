import type { PeerIdentity } from '@copycat/transport'
import { assert, joinBytes } from '@copycat/utils'
import { BatchTags } from '../framing/batch-tags.ts'
import { isSameDigest } from '../mac.ts'
import type { Mac } from '../mac.ts'
import type { KnownSecret } from './secrets.ts'

/**
 * Size of the nonce: random bytes that each side draws for every connection, so that no proof is valid twice. The dialing side
 * replaces the first eight by the id of the member that it looks for, or by 0. This binds its proof (an HMAC over both nonces) to
 * that member.
 */
export const nonceBytes = 32

/**
 * The methods of authentication: bits 0 to 3 of the flags in the preface. `optionalSecret` is for the accepting side: the other
 * one may prove a secret, or none.
 */
export const AuthenticationMethod = { none: 0, sharedSecret: 1, optionalSecret: 2 } as const

/** A domain separation label of 16 bytes: it makes these HMACs differ from any other use of the same secret. */
const label = new TextEncoder().encode('copycat proof 1\0')

/** The end of a connection: `dialing` for the side that connected, `accepting` for the server. */
export type ConnectionRole = 'dialing' | 'accepting'

/** Options of the authentication: both sides prove that they know the same secret, without sending it. */
export interface Authentication {
  /** The dialing side authenticates with the first secret. The accepting side accepts any of them. */
  readonly secrets: readonly KnownSecret[]
  /**
   * The identity of a peer that presents no secret.
   * @default none: a secret is required
   */
  readonly withoutSecret?: PeerIdentity
  /** HMAC with SHA-256. Required unless `secrets` is empty. */
  readonly mac?: Mac
  /** The TLS channel binding. A man in the middle cannot make it equal at both ends, and so cannot relay proofs. */
  readonly channelBinding?: Uint8Array
}

/** Everything that both sides send before their proofs. */
export interface ProofInput {
  readonly dialingPreface: Uint8Array
  readonly acceptingPreface: Uint8Array
  readonly dialingNonce: Uint8Array
  readonly acceptingNonce: Uint8Array
}

/** The authentication method that this side announces in its preface. */
export function methodOf(authentication: Authentication | undefined, side: ConnectionRole): number {
  if (authentication === undefined) return AuthenticationMethod.none

  const { secrets, withoutSecret } = authentication
  if (side === 'dialing' || withoutSecret === undefined) return AuthenticationMethod.sharedSecret
  return secrets.length === 0 ? AuthenticationMethod.none : AuthenticationMethod.optionalSecret
}

/**
 * Returns the secret with which `proof` was made; undefined when it is none of them. It always tries all secrets, so that the
 * time reveals nothing.
 * @param prover the side that made the proof.
 */
export function matchingSecret(
  authentication: Authentication,
  prover: ConnectionRole,
  input: ProofInput,
  proof: Uint8Array,
): KnownSecret | undefined {
  let match: KnownSecret | undefined
  for (const secret of authentication.secrets) {
    if (isSameDigest(makeProof(authentication, secret.bytes, prover, input), proof)) match ??= secret
  }
  return match
}

/**
 * Returns the digest that proves the knowledge of `secret`. It covers the role of the prover, so that the peer cannot send it
 * back as its own proof. It covers both prefaces, so that an attacker cannot change them.
 */
export function makeProof(
  authentication: Authentication,
  secret: Uint8Array,
  prover: ConnectionRole,
  input: ProofInput,
): Uint8Array {
  return computeDigest(authentication, secret, prover === 'dialing' ? 1 : 2, input)
}

/**
 * Returns the MAC generator for the batches that `sender` sends after the handshake. Its key is derived from the secret and never
 * sent, so a man in the middle does not learn it.
 */
export function makeTags(
  authentication: Authentication,
  secret: Uint8Array,
  sender: ConnectionRole,
  input: ProofInput,
): BatchTags {
  return new BatchTags(macOf(authentication), computeDigest(authentication, secret, sender === 'dialing' ? 3 : 4, input))
}

/**
 * Computes an HMAC of the handshake.
 * @param purpose a distinct number for each of a connection's two proofs and two keys.
 */
function computeDigest(authentication: Authentication, secret: Uint8Array, purpose: number, input: ProofInput): Uint8Array {
  const parts = [
    label,
    Uint8Array.of(purpose),
    input.dialingPreface,
    input.acceptingPreface,
    input.dialingNonce,
    input.acceptingNonce,
    authentication.channelBinding ?? new Uint8Array(),
  ]
  return macOf(authentication)(secret, joinBytes(parts))
}

function macOf({ mac }: Authentication): Mac {
  assert(mac !== undefined, 'a side with secrets has an HMAC')
  return mac
}
