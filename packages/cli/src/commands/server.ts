import type { Command } from 'commander'
import { parseCount, parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import type { ServerFlags } from '../server/settings.ts'

const examples = `
Examples:
  copycat server      the development cluster, as openCopycat() runs it
  copycat server --members 'db-{0..2}.db' --data-dir /var/lib/copycat
  copycat server --id 1 --data-dir data/1 \\
    --members 127.0.0.1:5001,127.0.0.1:5002,127.0.0.1:5003
  copycat server --address box1 --data-dir data
  COPYCAT_JOIN=<token> copycat server --address box2 --data-dir data
  copycat server --config /etc/copycat.json

A server with an empty directory joins the cluster if one responds, and
otherwise waits for \`copycat init\`. With --members, it needs COPYCAT_SECRET. To
add a member, append it to the list and start it.

With --address, a server joins with a token from \`copycat token\`. Prefer
COPYCAT_JOIN to --join, because other users of the machine can see a command's
arguments.

The configuration file is JSON with the plain options of CopycatReplica, and
\`dataDir\`, \`address\`, \`secrets\`, \`tls\`, \`probePort\` and \`metricsPort\`.
Command-line options and environment variables override it. Secrets and
certificates are reloaded when their files change, and on SIGHUP.`

/** Adds `copycat server`. */
export function addServer(program: Command, cli: Cli): void {
  program
    .command('server')
    .description("Runs a cluster member with all of Copycat's built-in resources. SIGTERM or Ctrl+C shuts it down cleanly.")
    .option('--config <file>', 'configuration file, see below')
    .option('--id <number>', 'which member this is (or COPYCAT_ID; default: based on the host name)', parseId)
    .option('--address <address>', 'where the others reach it, instead of --members (or COPYCAT_ADDRESS)')
    .option('--listen <address>', 'where it listens, if not at its own address (or COPYCAT_LISTEN)')
    .option('--join [token]', 'join with this token; without one, only join, and rejoin if removed (or COPYCAT_JOIN)')
    .option('--restore <file>', 'the backup for `copycat init --restore`, the same on all members (or COPYCAT_RESTORE)')
    .option('--probe-port <port>', 'serve the HTTP probes /live and /ready on this port', parseCount)
    .option('--metrics-port <port>', 'serve Prometheus /metrics on this port; they include client and queue names', parseCount)
    .addHelpText('after', examples)
    .action(async (flags: ServerFlags) => {
      // Imported lazily: the server packages are slow to load, and most other commands do not need them.
      const { runServer } = await import('../server/run-server.ts')
      await runServer(cli, flags)
    })
}
