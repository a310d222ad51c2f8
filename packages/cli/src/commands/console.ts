import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import type { Command } from 'commander'
import { parseCount } from '../arguments.ts'
import type { Cli } from '../cli.ts'

const examples = `
Examples:
  copycat console
  copycat console --read-only
  copycat console --members 10.0.0.1:5001 --port 9000

Anyone who has the printed address can read jobs and, without --read-only,
change them and pause queues. The console does not use TLS, so reach it from
other machines through a tunnel.`

/** Adds `copycat console`. */
export function addConsole(program: Command, cli: Cli): void {
  program
    .command('console')
    .description('Serves a web page that shows the cluster and its jobs, until you press Ctrl+C.')
    .option('--port <port>', 'port to listen on (default: any free port)', parseCount)
    .option('--host <address>', 'address to listen on, such as 0.0.0.0 in a container (default: 127.0.0.1)')
    .option('--read-only', 'show jobs, but change nothing')
    .addHelpText('after', examples)
    .action(async ({ readOnly = false, ...listen }: { readOnly?: boolean; port?: number; host?: string }) => {
      // A wrong address or secret is easier to understand here than on an empty page.
      const asked = await cli.useAdmin((admin) => cli.wait('the members', admin.reports()))
      const answering = asked.filter(({ report }) => report !== undefined).map(({ address }) => address)
      if (answering.length === 0) cli.failWithoutReports(asked)

      const { serveConsole } = await import('@copycat/console')
      await cli.useClients(async ({ connection, origin }) => {
        const { signal } = cli.terminal
        const token = randomBytes(16).toString('hex')
        const manageJobs = readOnly ? 'read-only' : true
        // The given member may be down by the time that somebody opens the page.
        const members = [...connection.members, ...answering]
        await using served = await serveConsole({ ...listen, members, transport: connection.transport, token, manageJobs })

        // Browsers refuse to open the address that stands for all interfaces.
        const url = `${served.url.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//127.0.0.1:')}#token=${token}`
        cli.notify(`The console is showing ${origin}. Open this address, and press Ctrl+C when you are done:`)
        cli.print({ url }, `${url}\n`)

        if (!signal.aborted) await once(signal, 'abort')
      })
    })
}
