import type { Address } from '@copycat/transport'
import { isSameAddress } from '@copycat/protocol/internal'

/** The most addresses that are kept for one member: the one in this server's options, plus the most recently learned ones. */
const maxAddresses = 4

/**
 * The addresses at which a member may be reachable, the most promising first. Behind NAT or published ports, the address that a
 * member announces may be useless to others. So a new address never replaces an old one: each is tried in turn.
 */
export class KnownAddresses {
  private readonly configured: Address
  private addresses: readonly Address[]
  /** The addresses that have failed in this pass. The set is cleared when one works, or when all have failed. */
  private readonly failures = new Set<Address>()

  /** @param configured the address of the member's entry in this server's options. It is never forgotten. */
  constructor(configured: Address) {
    this.configured = configured
    this.addresses = [configured]
  }

  /** The address to try now. */
  get next(): Address {
    return this.addresses.find((address) => !this.failures.has(address)) ?? this.addresses[0]!
  }

  /** Called when dialing `address` has succeeded. It is tried first from now on. */
  recordSuccess(address: Address): void {
    this.failures.clear()
    this.keep([address, ...this.addresses.filter((known) => known !== address)])
  }

  /**
   * Called when dialing `address` has failed.
   * @returns true if another address can be tried at once, false if all have failed.
   */
  recordFailure(address: Address): boolean {
    this.failures.add(address)

    const hasAnother = this.addresses.some((known) => !this.failures.has(known))
    if (!hasAnother) this.failures.clear()
    return hasAnother
  }

  /**
   * Adds an address that the member has announced.
   * @param isReached whether the member is connected at another address, which then stays first in the list.
   */
  learn(address: Address, isReached: boolean): void {
    if (this.addresses.some((known) => isSameAddress(known, address))) return

    const [first, ...others] = this.addresses
    this.keep(isReached ? [first!, address, ...others] : [address, first!, ...others])
  }

  private keep(addresses: readonly Address[]): void {
    const others = addresses.filter((address) => address !== this.configured).slice(0, maxAddresses - 1)
    this.addresses = addresses.filter((address) => address === this.configured || others.includes(address))
  }
}
