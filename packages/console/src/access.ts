import { createHash, timingSafeEqual } from 'node:crypto'
import { ConfigurationError } from '@copycat/utils'

/** Minimum length of the token in characters, to resist brute force. */
const minTokenLength = 16

/**
 * Carries the token, encoded as in a URL. A cookie would reach every port of the host, and be added to requests of other pages.
 * `Authorization` is left to a proxy in front.
 */
const tokenHeader = 'x-copycat-token'

/** Decides who may see the console's data. */
export class Access {
  private readonly tokenHash: Buffer

  /** @throws {ConfigurationError} when the token is too short. */
  constructor(token: string) {
    if (typeof token !== 'string' || token.trim().length < minTokenLength)
      throw new ConfigurationError('token', '(hidden)', `must be at least ${minTokenLength} characters long`)

    this.tokenHash = hashOf(encodeURIComponent(token.trim()))
  }

  /** Compares hashes in constant time, so that timing reveals nothing about the token, not even its length. */
  allows(headers: Readonly<Record<string, string | readonly string[] | undefined>>): boolean {
    return timingSafeEqual(hashOf(String(headers[tokenHeader] ?? '')), this.tokenHash)
  }
}

function hashOf(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}
