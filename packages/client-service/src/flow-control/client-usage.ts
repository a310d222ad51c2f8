import type { SessionRegistry } from '@copycat/replicated-state'
import type { ClientUsage } from '@copycat/utils'
import type { ClientTraffic, Traffic } from './client-traffic.ts'

/** The most clients in a usage report. The list is limited because each client becomes several metric series. */
const maxClients = 200

/** How many of each client's busiest sessions are listed. */
const maxBusiest = 3

/** The usage and the limits of each client, for operators. The busiest come first. */
export function clientUsages(registry: SessionRegistry, { byAccount }: ClientTraffic): ClientUsage[] {
  const { accounts } = registry
  const uses = Array.from(new Set([...accounts.names, ...byAccount.keys()]), (client): ClientUsage => {
    const account = accounts.of(client)
    const traffic = byAccount.get(client)
    return {
      client,
      sessions: { used: account.sessions, limit: accounts.fairShare(account, 'sessions') },
      resultBytes: { used: account.results, limit: accounts.fairShare(account, 'results') },
      eventBytes: { used: account.events, limit: accounts.fairShare(account, 'events') },
      connections: traffic?.connections.size ?? 0,
      operationsPerSecond: traffic?.rate.perSecond ?? 0,
      busiest: traffic === undefined ? [] : busiestOf(traffic, registry),
      limits: accounts.limitsOf(client),
    }
  })

  // Omit accounts without sessions, operations or limits, such as the connections of other members and operators.
  return uses
    .filter(({ sessions, operationsPerSecond, limits }) => sessions.used + operationsPerSecond + Object.keys(limits).length > 0)
    .sort((a, b) => b.sessions.used - a.sessions.used)
    .sort((a, b) => b.operationsPerSecond - a.operationsPerSecond)
    .slice(0, maxClients)
}

function busiestOf({ account, connections }: Readonly<Traffic>, registry: SessionRegistry): ClientUsage['busiest'] {
  const busy = [...connections].flatMap(({ session, rate: { perSecond } }) => {
    const origin = perSecond === 0 ? undefined : registry.get(session)?.origin
    // A request may name another client's session. It is refused, and must not be attributed to that session.
    return origin?.account === account ? [{ session, name: origin.name, operationsPerSecond: perSecond }] : []
  })
  return busy.sort((a, b) => b.operationsPerSecond - a.operationsPerSecond).slice(0, maxBusiest)
}
