import { inspect } from 'node:util'
import { CopycatError } from '@copycat/utils'
import { Command, CommanderError } from 'commander'
import manifest from '../package.json' with { type: 'json' }
import { Cli } from './cli.ts'
import { addBackup } from './commands/backup.ts'
import { addClients } from './commands/clients.ts'
import { addCompletion } from './commands/completion.ts'
import { addConsole } from './commands/console.ts'
import { addDev } from './commands/dev.ts'
import { addEntries } from './commands/entries.ts'
import { addInit } from './commands/init.ts'
import { addJobs } from './commands/jobs.ts'
import { addLimits, withLimitedClient } from './commands/limits.ts'
import { addLog } from './commands/log.ts'
import { addMembers } from './commands/members.ts'
import { addRecover } from './commands/recover.ts'
import { addResources } from './commands/resources.ts'
import { addRestore } from './commands/restore.ts'
import { addServer } from './commands/server.ts'
import { addSessions } from './commands/sessions.ts'
import { addStatus } from './commands/status.ts'
import { addToken } from './commands/token.ts'
import { addUpgrade } from './commands/upgrade.ts'
import { addConnectionOptions } from './connection.ts'
import { ExitCode } from './exit-code.ts'
import { CommandFailure, failureText } from './failure.ts'
import { paragraph } from './table.ts'
import { escapingTerminal, type Terminal } from './terminal.ts'

/** The functions that add the subcommands, grouped and ordered as in the help. */
const commands = {
  'A new cluster:': [addDev, addInit],
  'The cluster:': [addStatus, addConsole, addMembers, addToken, addClients, addSessions, addResources, addLimits, addUpgrade],
  'Stored data:': [addEntries, addJobs],
  'Servers and their files:': [addServer, addBackup, addRestore, addRecover, addLog],
  'More:': [addCompletion],
}

const exitCodesHelp = `
Exit codes:
  0  success
  1  failed, and nothing was changed; for \`status\`: cannot accept writes
  2  invalid arguments
  3  outcome unknown: the change may have taken effect
  4  for \`init\`: the cluster already exists`

/**
 * Runs one command.
 * @param args without the names of the interpreter and the program: `['status', '--json']`.
 * @returns its {@link ExitCode}. Never rejects: errors are written to the terminal.
 */
export async function runCli(args: readonly string[], rawTerminal: Terminal): Promise<number> {
  const terminal = escapingTerminal(rawTerminal)
  const program = new Command('copycat')
  const cli = new Cli(program, terminal, (data) => rawTerminal.write(data))

  program
    .description('Administers a Copycat cluster.')
    .version(manifest.version)
    .option('--json', 'print results as JSON')
    .option('--verbose', 'print the causes of errors')
    .configureHelp({
      showGlobalOptions: true,
      helpWidth: terminal.columns ?? 80,
      // List subcommands by name only: with their arguments, there would be no room for the descriptions.
      subcommandTerm: (command) => command.name(),
    })
    .configureOutput({
      writeOut: (text) => terminal.write(text),
      writeErr: (text) => terminal.writeError(text),
      outputError: (text, write) => write(withoutOptionValue(text).replace(/^error: /, 'copycat: ')),
    })
    .showHelpAfterError('Add --help for usage.')
    .addHelpText('after', exitCodesHelp)
    .exitOverride()

  addConnectionOptions(program)
  for (const [group, adders] of Object.entries(commands)) {
    program.commandsGroup(group)
    for (const add of adders) add(program, cli)
  }

  try {
    await program.parseAsync(withLimitedClient(args), { from: 'user' })
    return cli.exitCode
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? ExitCode.done : ExitCode.usage

    terminal.writeError(paragraph(failureText(error), 'copycat: ', terminal.columns))
    if (cli.options.verbose === true) terminal.writeError(`${inspect(error)}\n`)
    if (CopycatError.is(error, 'COPYCAT_INIT_REFUSED') && 'clusterId' in error) return ExitCode.exists
    return error instanceof CommandFailure ? error.exitCode : ExitCode.failed
  }
}

/** The value of a misspelled option may be a secret. */
function withoutOptionValue(message: string): string {
  return message.replace(/(unknown option '[^'=]*)=.*?'(\n\(Did you mean.*|\n?)$/s, "$1'$2")
}
