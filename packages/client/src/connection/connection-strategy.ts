import type { Address } from '@copycat/transport'
import type { Logger, Random } from '@copycat/utils'
import { isSameAddress } from '@copycat/protocol/internal'

/**
 * What a strategy can choose from.
 * @inline
 */
export interface KnownServers {
  /** The configured servers, and those of the cluster's last known configuration. */
  readonly addresses: readonly Address[]
  /** The last known address of the leader. */
  readonly leader: Address | undefined
  readonly random: Random
}

/** Returns the servers to try, in that order. Called for each round of attempts. */
export type ConnectionStrategy = (servers: KnownServers) => readonly Address[]

/** Tries all servers in random order, which spreads the clients. A client stays with the server that serves it. */
export const anyServer: ConnectionStrategy = ({ addresses, random }) => shuffled(addresses, random)

/**
 * The leader if it is known, then the others in random order. The default. A client that a follower serves moves on to the
 * leader, which saves each call two messages. It does not move if it was given one address only, or if it reaches the members at
 * different addresses from the ones they use among themselves, as a browser does.
 */
export const leaderFirst: ConnectionStrategy = ({ addresses, leader, random }) => {
  const others = shuffled(
    addresses.filter((address) => !isSameAddress(address, leader)),
    random,
  )
  return leader === undefined ? others : [leader, ...others]
}

/** The followers in random order, then the leader. Keeps load off the leader. */
export const followersFirst: ConnectionStrategy = ({ addresses, leader, random }) => {
  const others = shuffled(
    addresses.filter((address) => !isSameAddress(address, leader)),
    random,
  )
  return leader === undefined ? others : [...others, leader]
}

/**
 * Wraps a strategy: if it throws, or returns no usable address, {@link anyServer} decides. A client without a server to try
 * would never reconnect.
 */
export function withFallback(strategy: ConnectionStrategy, logger: Pick<Logger, 'warn'>): ConnectionStrategy {
  return (servers) => {
    try {
      const chosen = strategy(servers)
      for (const { host, port } of chosen)
        if (typeof host !== 'string' || !Number.isInteger(port))
          throw new TypeError('a strategy must return addresses of the form { host, port }')
      if (chosen.length === 0) throw new TypeError('a strategy must return at least one server')

      return chosen
    } catch (error) {
      logger.warn('the connection strategy failed, so the client will try any server', error)
      return anyServer(servers)
    }
  }
}

function shuffled(addresses: readonly Address[], random: Random): Address[] {
  const result = [...addresses]
  for (let index = result.length - 1; index > 0; index--) {
    const other = random.integer(index + 1)
    const moved = result[index]!
    result[index] = result[other]!
    result[other] = moved
  }
  return result
}
