import type { PeerIdentity } from '@copycat/transport'
import { checkOptions, ConfigurationError, type OptionRules } from '@copycat/utils'
import type { Authentication } from './authentication.ts'
import type { Mac } from '../mac.ts'
import { isSameSecret, type KnownSecret, type ReadSecretSource, resolveSecrets, type Secrets } from './secrets.ts'

/** Options that decide who may connect, and as what. */
export interface AccessOptions {
  /**
   * Shared secrets with which connections authenticate as a member or as a client, before any message is read. A transport that
   * has the members' secrets connects as a member. Any other needs the secrets of exactly one client to connect, unless its
   * certificate makes it a member. Once there is any secret, every peer needs a secret or a certificate, even on this
   * machine.
   * @default none: every program on this machine may connect; with `tls.requestCert`, only peers with a certificate
   */
  readonly secrets?: Secrets | undefined
  /**
   * Accepts connections from other machines without authentication. Anyone who can reach the port can then read, change and
   * delete everything. It has no effect once there are secrets.
   * @default false
   */
  readonly insecure?: boolean | undefined
}

/** Decides how each side of a connection authenticates, and which role it then gets. */
export class Access {
  #secrets: readonly KnownSecret[]
  private readonly isInsecure: boolean
  private readonly mac: Mac
  private readonly readSource: ReadSecretSource | undefined
  private readonly replaceCallbacks = new Set<() => void>()

  /** @throws {ConfigurationError} */
  constructor(options: AccessOptions, mac: Mac, readSource?: ReadSecretSource) {
    checkOptions(options, { secrets: true, insecure: true } satisfies OptionRules<AccessOptions>)
    const { secrets, insecure = false } = options
    if (typeof insecure !== 'boolean') throw new ConfigurationError('insecure', insecure, 'must be true or false')

    this.#secrets = secrets === undefined ? [] : resolveSecrets(secrets, readSource)
    this.isInsecure = insecure
    this.mac = mac
    this.readSource = readSource
  }

  /**
   * Uses these secrets from now on.
   * @throws {ConfigurationError} if they are invalid; nothing has changed then.
   */
  replaceSecrets(secrets: Secrets): void {
    this.#secrets = resolveSecrets(secrets, this.readSource)
    for (const callback of [...this.replaceCallbacks]) callback()
  }

  /** Calls `callback` after each {@link replaceSecrets}. Returns a function that unsubscribes. */
  onReplace(callback: () => void): () => void {
    this.replaceCallbacks.add(callback)
    return () => void this.replaceCallbacks.delete(callback)
  }

  /** Whether this secret is still accepted, and still stands for the same identity. */
  knows(secret: KnownSecret): boolean {
    return this.#secrets.some((known) => isSameSecret(known, secret))
  }

  /**
   * The secret with which this side authenticates when it dials, or undefined if it has none.
   * @throws {ConfigurationError} if the secrets of several clients are known, but not those of the members.
   */
  get dialing(): Authentication | undefined {
    const [first] = this.#secrets
    if (first === undefined) return undefined

    this.checkOwnIdentity()
    return this.with([first])
  }

  /** @throws {ConfigurationError} if the secrets don't say as whom this side connects. */
  checkOwnIdentity(): void {
    if (!this.isAmbiguous) return

    const rule = 'must have members, or the secrets of only one client, so that this side knows which identity to connect as'
    throw new ConfigurationError('secrets', '(hidden)', rule)
  }

  /**
   * Whether this side's secrets may only be there to let clients in, so that it dials with its certificate if peers have them.
   * @param isMemberLink whether this side dials another member as a member.
   */
  prefersCertificate(isMemberLink: boolean): boolean {
    if (!this.hasSecrets || this.has('member')) return false
    return isMemberLink || this.isAmbiguous
  }

  /**
   * How an accepted connection must authenticate. A role that has secrets needs one of them, and any other role needs a
   * certificate. The peer's address only matters while there are neither secrets nor certificates, because other users and local
   * proxies connect from a loopback address too.
   * @param host the address of the other side.
   * @param certified the identity in its certificate, if there is one.
   */
  accepting(host: string, certified?: PeerIdentity): Authentication {
    const withoutSecret = certified === undefined ? this.identityByAddress(host) : this.identityByCertificate(certified)
    return { ...this.with(this.#secrets), ...(withoutSecret !== undefined && { withoutSecret }) }
  }

  /** Whether any secret is configured. */
  get hasSecrets(): boolean {
    return this.#secrets.length > 0
  }

  /**
   * @param host the address to which the server is really bound.
   * @param usesCertificates whether every client must have a certificate.
   * @throws {ConfigurationError} if `host` is reachable from other machines, but they would have no way to authenticate.
   */
  checkListening(host: string, usesCertificates: boolean): void {
    if (this.hasSecrets || usesCertificates || this.isInsecure || isLoopback(host) || host === 'localhost') return
    throw new ConfigurationError(
      'secrets',
      undefined,
      `is required to listen at ${host}, which other machines can reach: set secrets, or tls with requestCert. Set insecure: `
        + 'true instead only if everyone on the network may read and change everything',
    )
  }

  private identityByAddress(host: string): PeerIdentity | undefined {
    if (this.hasSecrets || !(this.isInsecure || isLoopback(host))) return undefined
    return { role: 'member', name: '', isAssumed: true }
  }

  private identityByCertificate(certified: PeerIdentity): PeerIdentity | undefined {
    if (certified.role === 'member' && !this.has('member')) return certified
    return this.has('client') ? undefined : { role: 'client', name: certified.name }
  }

  /** Whether the secrets of several clients are known, but not those of the members. */
  private get isAmbiguous(): boolean {
    const names = new Set(this.#secrets.map(({ identity }) => identity.name))
    return !this.has('member') && names.size > 1
  }

  private has(role: PeerIdentity['role']): boolean {
    return this.#secrets.some(({ identity }) => identity.role === role)
  }

  private with(secrets: readonly KnownSecret[]): Authentication {
    return { secrets, mac: this.mac }
  }
}

/**
 * Whether only this machine can use the address.
 * @param host an address, not a name.
 */
export function isLoopback(host: string): boolean {
  return /^(::ffff:)?127\.\d+\.\d+\.\d+$/i.test(host) || host === '::1'
}
