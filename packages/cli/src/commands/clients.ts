import type { MemberReport } from '@copycat/protocol'
import type { ClientUsage } from '@copycat/utils'
import type { QuotaUsage } from '@copycat/utils/internal'
import type { Command } from 'commander'
import type { Cli } from '../cli.ts'
import { bytesText } from '../quantities.ts'
import { table } from '../table.ts'

/** Maximum rows in the table of busiest sessions, printed below the table of clients. */
const maxBusiest = 10

const examples = `
Examples:
  copycat clients
  copycat clients --json`

/** Adds `copycat clients`. */
export function addClients(program: Command, cli: Cli): void {
  program
    .command('clients')
    .description("Shows each client's usage and limits, busiest first.")
    .addHelpText('after', examples)
    .action(async () => {
      const uses = merged(await cli.reports('the clients'))
      const head = ['CLIENT', 'OPS/S', 'CONNECTIONS', 'SESSIONS', 'RESULTS', 'EVENTS']
      cli.print(uses, `${table(head, uses.map(rowOf), cli.terminal.columns)}${busiestTable(uses)}`)
    })
}

/** Merges the members' reports: sums connections and request rates. Replicated figures come from the first report. */
function merged(reports: readonly MemberReport[]): ClientUsage[] {
  const uses = new Map<string, ClientUsage>()
  for (const use of reports.flatMap(({ clients }) => clients)) {
    const known = uses.get(use.client)
    uses.set(use.client, {
      ...(known ?? use),
      busiest: [...use.busiest, ...(known?.busiest ?? [])],
      connections: use.connections + (known?.connections ?? 0),
      operationsPerSecond: use.operationsPerSecond + (known?.operationsPerSecond ?? 0),
    })
  }
  return [...uses.values()].sort((a, b) => b.operationsPerSecond - a.operationsPerSecond)
}

/** Lists the busiest sessions. Several processes may authenticate as one client, and this table tells them apart. */
function busiestTable(uses: readonly ClientUsage[]): string {
  const rows = uses
    .flatMap(({ client, busiest }) => busiest.map((session) => ({ client, ...session })))
    .sort((a, b) => b.operationsPerSecond - a.operationsPerSecond)
    .slice(0, maxBusiest)
    .map(({ session, name, client, operationsPerSecond }) => [session, name, client, operationsPerSecond])
  return rows.length === 0 ? '' : `\nThe busiest sessions:\n${table(['SESSION', 'NAME', 'CLIENT', 'OPS/S'], rows)}`
}

function rowOf({ client, operationsPerSecond, connections, sessions, resultBytes, eventBytes, limits }: ClientUsage): string[] {
  const maxRate = limits.maxOperationsPerSecond
  const rate = maxRate === undefined ? String(operationsPerSecond) : `${operationsPerSecond} of ${maxRate}`
  const bytes = ({ used, limit }: QuotaUsage): string => `${bytesText(used)} of ${bytesText(limit)}`
  return [client, rate, String(connections), `${sessions.used} of ${sessions.limit}`, bytes(resultBytes), bytes(eventBytes)]
}
