import type { Command } from 'commander'
import { parseCount, parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import type { InitFlags } from '../server/run-init.ts'

const examples = `
Examples:
  copycat init        with the same variables as a member
  copycat init --members 'db-{0..2}.db' --secret-file secret
  copycat init --address box1 --data-dir /var/lib/copycat
  copycat init --config /etc/copycat.json
  copycat init --restore

Run it once, by hand or from an installer, and never from a start script: it
can't tell a new cluster from one whose volumes are missing. It changes nothing
if any member has data.

A sole member need not be running, if you run this on its machine and as its
user. With --restore, all members need the same backup in COPYCAT_RESTORE.`

/** Adds `copycat init`. */
export function addInit(program: Command, cli: Cli): void {
  program
    .command('init')
    .description('Creates a production cluster from empty members, and prints its id. It waits until all of them are running.')
    .option('--restore', "start with the backup in the members' COPYCAT_RESTORE")
    .option('--config <file>', 'configuration file of `copycat server`')
    .option('--id <number>', 'which member is on this machine (or COPYCAT_ID)', parseId)
    .option('--address <address>', 'address of the first member, instead of --members (or COPYCAT_ADDRESS)')
    .option('--timeout <seconds>', 'give up after this time (default: never)', parseCount)
    .addHelpText('after', examples)
    .action(async (flags: InitFlags) => {
      // Imported lazily: the server packages are slow to load, and most other commands do not need them.
      const { runInit } = await import('../server/run-init.ts')
      await runInit(cli, flags)
    })
}
