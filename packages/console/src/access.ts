import { hash, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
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

    this.tokenHash = hash('sha256', encodeURIComponent(token.trim()), 'buffer')
  }

  /** Compares hashes in constant time, so that timing reveals nothing about the token, not even its length. */
  allows(headers: IncomingHttpHeaders): boolean {
    return timingSafeEqual(hash('sha256', String(headers[tokenHeader] ?? ''), 'buffer'), this.tokenHash)
  }
}
