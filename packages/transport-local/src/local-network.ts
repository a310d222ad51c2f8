import { type InstanceTest, shareClass } from '@copycat/utils'
import type { Address } from '@copycat/transport'
import { TransportError } from '@copycat/transport'
import type { LocalConnection, LocalEnd } from './local-connection.ts'

/** What listens at an address of the network. */
export interface LocalListener {
  readonly end: LocalEnd
  accept(connection: LocalConnection): void
}

/** Free ports start here, as in operating systems. A listener gets one when it asks for port 0. */
const firstFreePort = 49_152

/** The listeners of all transports that share this object. Two networks are independent, so tests cannot affect each other. */
export class LocalNetwork {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'LocalNetwork')

  private readonly servers = new Map<string, LocalListener>()
  /** The dialing end of each open connection. */
  private readonly connections = new Set<LocalConnection>()
  private groups: readonly (readonly string[])[] = []
  private nextPort = firstFreePort

  /**
   * Separates hosts of different groups, and replaces an earlier partition. A host in no group still reaches all others.
   * Connections between separated hosts are lost: no message arrives, and neither side is notified. New connections time out. A
   * host is the name in an address, or the `host` option of a transport that connects.
   */
  partition(...groups: readonly (readonly string[])[]): void {
    this.heal()
    this.groups = groups
    for (const connection of this.connections) if (connection.crosses(this.isCut)) connection.lose()
  }

  /** Ends the partition. Lost connections end now, and both sides are notified. */
  heal(): void {
    this.groups = []
    for (const connection of this.connections) connection.breakIfLost()
  }

  /** @internal */
  readonly isCut = (one: string, other: string): boolean => {
    const group = (host: string): number => this.groups.findIndex((hosts) => hosts.includes(host))
    const mine = group(one)
    const theirs = group(other)
    return mine !== -1 && theirs !== -1 && mine !== theirs
  }

  /** @internal Tracks a new connection until both of its ends have closed. */
  connected(dialing: LocalConnection, accepting: LocalConnection): void {
    this.connections.add(dialing)
    dialing.onEnded(() => accepting.onEnded(() => this.connections.delete(dialing)))
  }

  /**
   * @internal Starts to listen at the address, or at a free port when the port is 0.
   * @throws {TransportError} `…_ADDRESS_IN_USE`
   */
  bind(address: Address, server: LocalListener): Address {
    const bound = address.port === 0 ? { host: address.host, port: this.freePort(address.host) } : address
    const key = addressKey(bound)
    if (this.servers.has(key)) throw new TransportError('COPYCAT_TRANSPORT_ADDRESS_IN_USE', `${key} already has a listener`)

    this.servers.set(key, server)
    return bound
  }

  /** @internal */
  unbind(address: Address): void {
    this.servers.delete(addressKey(address))
  }

  /** @internal */
  serverAt(address: Address): LocalListener | undefined {
    return this.servers.get(addressKey(address))
  }

  private freePort(host: string): number {
    while (this.servers.has(addressKey({ host, port: this.nextPort }))) this.nextPort += 1
    return this.nextPort++
  }
}

function addressKey({ host, port }: Address): string {
  return `${host}:${port}`
}
