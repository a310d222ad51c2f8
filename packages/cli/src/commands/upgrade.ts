import type { Command } from 'commander'
import type { Cli } from '../cli.ts'

const examples = `
Examples:
  copycat status     # shows which revisions are pending, and why
  copycat upgrade`

/** Adds `copycat upgrade`. */
export function addUpgrade(program: Command, cli: Cli): void {
  program
    .command('upgrade')
    .description('Upgrades now to the new revisions that all members support. You cannot roll back afterwards.')
    .addHelpText('after', examples)
    .action(async () => {
      const upgraded = await cli.useAdmin((admin) => cli.change('the upgrade', admin.upgrade()))
      const lines = upgraded.map(({ type, revision }) => `Revision ${revision} of ${type} is now active.\n`)
      cli.print(upgraded, lines.length === 0 ? 'No member has a newer revision than the active ones.\n' : lines.join(''))
    })
}
