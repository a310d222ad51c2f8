import type { Command } from 'commander'
import type { Cli } from '../cli.ts'
import type { RestoreFlags } from '../directory/restore-one.ts'
import { ExitCode } from '../exit-code.ts'
import { CommandFailure } from '../failure.ts'

const examples = `
Examples:
  copycat restore copycat.backup
  copycat restore copycat.backup --path /carts
  copycat restore copycat.backup --path /carts --merge
  copycat restore copycat.backup --path /carts --to /carts-of-monday

Without --path, it only verifies the file; a full restore needs a new cluster.
With --merge, maps, sets and values keep their data and gain what is missing.
A counter is set only if it is 0. A queue gets all the items again.`

/** Adds `copycat restore`. */
export function addRestore(program: Command, cli: Cli): void {
  program
    .command('restore <file>')
    .description('Verifies a backup and lists the resources in it, or restores one of them into the cluster.')
    .option('--path <path>', 'restore this resource into the running cluster')
    .option('--to <path>', 'restore it to another path')
    .option('--merge', 'merge it into an existing resource')
    .addHelpText('after', examples)
    .action(async (file: string, { path, ...flags }: Partial<RestoreFlags>) => {
      if (path !== undefined) {
        const { restoreOne } = await import('../directory/restore-one.ts')
        return restoreOne(cli, file, { path, ...flags })
      }

      if (Object.keys(flags).length > 0) throw new CommandFailure('Specify the resource with --path.', ExitCode.usage)
      const { checkBackup } = await import('../directory/check-backup.ts')
      await checkBackup(cli, file)
    })
}
