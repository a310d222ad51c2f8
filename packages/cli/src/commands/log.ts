import type { Command } from 'commander'
import { parseCount, parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import type { LogFlags } from '../directory/print-log.ts'

const examples = `
Examples:
  copycat log /var/lib/copycat
  copycat log /var/lib/copycat --after 4711 --limit 20

After a disaster, compare the last entries of all directories: the member with
the highest term has the best log. If terms are equal, the highest index wins.`

/** Adds `copycat log`. */
export function addLog(program: Command, cli: Cli): void {
  program
    .command('log <directory>')
    .description(
      "Verifies a member's directory and shows what it holds. Read-only; the member may be running. "
        + 'Exits with code 1 if it is corrupt.',
    )
    .option('--after <entry>', 'list the entries after this index', parseCount)
    .option('--limit <count>', 'list this many entries; without --after, the last ones', parseId)
    .addHelpText('after', examples)
    .action(async (directory: string, flags: LogFlags) => {
      // Imported lazily: the server packages are slow to load, and most other commands do not need them.
      const { printLog } = await import('../directory/print-log.ts')
      await printLog(cli, directory, flags)
    })
}
