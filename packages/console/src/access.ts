import { createHmac, timingSafeEqual } from 'node:crypto'
import { ConfigurationError } from '@copycat/utils'

/** Minimum length of the token in characters, to resist brute force. */
const minTokenLength = 16

/**
 * Decides who may see the console. A browser that sends the token gets a cookie. The cookie is a keyed hash, so it does not
 * reveal the token. It is valid as long as the token is, also after a restart and on other members.
 */
export class Access {
  private readonly tokenHash: Buffer
  private readonly cookie: string
  /** Finds the cookie by its name, and only if it has the right length. The header is untrusted input, so it is never hashed. */
  private readonly pattern: RegExp

  /** @throws {ConfigurationError} when the token is too short. */
  constructor(token: string) {
    if (typeof token !== 'string' || token.length < minTokenLength)
      throw new ConfigurationError('token', '(hidden)', `must be at least ${minTokenLength} characters long`)

    this.tokenHash = hashOf(token, 'comparison')

    const proof = hashOf(token, 'value').toString('hex')
    // Derive the cookie's name from the token. Browsers share cookies between ports, so two consoles on one host would clash.
    const name = `copycat-${hashOf(token, 'name').toString('hex').slice(0, 8)}`
    this.cookie = `${name}=${proof}`
    this.pattern = new RegExp(`(?:^|[; ])(${name}=[0-9a-f]{${proof.length}})(?:$|[; ])`)
  }

  /** Compares hashes in constant time, so that timing reveals nothing about the token, not even its length. */
  isToken(token: string): boolean {
    return timingSafeEqual(hashOf(token, 'comparison'), this.tokenHash)
  }

  /**
   * Whether a request carries the login cookie.
   * @param cookies the request's `Cookie` header.
   */
  hasCookie(cookies: string | undefined): boolean {
    const found = cookies?.match(this.pattern)?.[1]
    return found !== undefined && timingSafeEqual(Buffer.from(found), Buffer.from(this.cookie))
  }

  /**
   * The header that gives the cookie to a browser.
   * @param isSecure whether the request came over TLS.
   */
  setCookie(isSecure: boolean): string {
    return `${this.cookie}; HttpOnly; SameSite=Strict${isSecure ? '; Secure' : ''}`
  }
}

function hashOf(key: string, text: string): Buffer {
  return createHmac('sha256', key).update(`copycat console ${text}`).digest()
}
