import { issueJoinToken, noTokenWithoutAddress } from '@copycat/open/internal'
import type { Command } from 'commander'
import type { Cli } from '../cli.ts'

const examples = `
Examples:
  copycat token --data-dir /var/lib/copycat

On the new machine, set COPYCAT_JOIN to the token and COPYCAT_ADDRESS to that
machine's address, and start it with an empty data directory.`

/** Adds `copycat token`. */
export function addToken(program: Command, cli: Cli): void {
  program
    .command('token')
    .description("Prints a token with which another machine joins the cluster. It contains the members' secret, so protect it.")
    .addHelpText('after', examples)
    .action(async () => {
      const token = await cli.useClients(({ secrets, isLocal }) => {
        if (isLocal) throw noTokenWithoutAddress()
        return issueJoinToken(secrets, async () => (await cli.askMembers('the members')).reports[0]!)
      })
      cli.print({ token }, `${token}\n`)
    })
}
