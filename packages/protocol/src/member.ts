import { ConfigurationError, type MemberId } from '@copycat/utils'

/** A server of the cluster and its address. */
export interface Member {
  readonly id: MemberId
  readonly host: string
  readonly port: number
}

/** The address of a server: `{ host, port }`, `'host:port'`, `'host'` or `'[v6]:port'`. */
export type MemberAddress = string | { readonly host: string; readonly port?: number }

/** The port that is used if an address has none. */
export const defaultPort = 5001

/**
 * Parses an address into host and port.
 * @throws {ConfigurationError} naming `option` if the address is invalid.
 */
export function parseAddress(
  address: MemberAddress,
  option: string = 'members',
): { readonly host: string; readonly port: number } {
  const { host, port } =
    typeof address === 'string' ? splitAddress(address) : { host: address.host, port: address.port ?? defaultPort }
  if (typeof host !== 'string' || host === '' || !Number.isInteger(port) || port < 0 || port > 65_535) {
    throw new ConfigurationError(option, address, "must be 'host:port' or { host, port } with a port from 0 to 65535")
  }

  // The system would take a lone port for an IP address: 5001 is 0.0.19.137.
  if (typeof address === 'string' && /^[1-9]\d*$/.test(host))
    throw new ConfigurationError(option, address, 'must have a host before the port, such as localhost:5001')

  return { host, port }
}

/** Far more than a cluster should have. Each member keeps a connection to every other. */
const maxListedMembers = 1_000

/** @throws {ConfigurationError} naming `option` if a list of members or addresses is too long. */
export function checkMemberCount(option: string, count: number): void {
  if (count > maxListedMembers) throw new ConfigurationError(option, count, `must list at most ${maxListedMembers} members`)
}

/** The text that {@link parseAddress} reads: `host:port`, with brackets around an IPv6 address. */
export function formatAddress({ host, port }: { readonly host: string; readonly port: number }): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/** Whether two addresses have the same host and port. Case doesn't matter, and names are not resolved. */
export function isSameAddress(a: Pick<Member, 'host' | 'port'>, b: Pick<Member, 'host' | 'port'> | undefined): boolean {
  return b !== undefined && a.port === b.port && (a.host === b.host || a.host.toLowerCase() === b.host.toLowerCase())
}

function splitAddress(text: string): { host: string; port: number } {
  const match = /^(?:\[([^\]]+)\]|([^:]*))(?::(\d+))?$/.exec(text)
  if (match === null) return { host: '', port: 0 }
  return { host: match[1] ?? match[2] ?? '', port: match[3] === undefined ? defaultPort : Number(match[3]) }
}
