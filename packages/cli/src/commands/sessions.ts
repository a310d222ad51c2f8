import type { SessionStatus } from '@copycat/protocol'
import type { Command } from 'commander'
import { parseCount, parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { ExitCode } from '../exit-code.ts'
import { countText, durationText, timeText } from '../quantities.ts'
import { table } from '../table.ts'

const examples = `
Examples:
  copycat sessions
  copycat sessions list --after 4711 --limit 100
  copycat sessions end 4711

NAME is self-reported by the client and is not verified. CLIENT is the name that
it authenticated as with a secret or certificate, or else @ and its host.`

/** Adds `copycat sessions` with its commands. */
export function addSessions(program: Command, cli: Cli): void {
  const sessions = program.command('sessions').description('Lists and ends client sessions.')
  sessions.addHelpText('after', examples)

  sessions
    .command('list', { isDefault: true })
    .description('Lists sessions in order of id.')
    .option('--after <id>', 'only sessions with a higher id', parseCount, 0)
    .option('--limit <count>', 'maximum number to list, up to 10000', parseId, 1_000)
    .action(async (options: { after: number; limit: number }) => {
      const found = await cli.useAdmin((admin) => cli.wait('the list of sessions', admin.sessions(options)))
      const more = found.length === options.limit ? `There may be more: add --after ${found.at(-1)!.id}\n` : ''
      cli.print(found, `${sessionTable(found)}${countText(found.length, 'session')}\n${more}`)
    })

  sessions
    .command('end')
    .argument('<id>', 'the session id shown by `copycat sessions`', parseId)
    .description('Ends a session. Its client loses its locks, leaderships and ephemeral entries, and gets a new session.')
    .action(async (id: number) => {
      const isEnded = await cli.useAdmin((admin) => cli.change(`session ${id} to end`, admin.endSession(id)))
      cli.print({ isEnded }, isEnded ? `Session ${id} has ended.\n` : `Session ${id} does not exist.\n`)
      if (!isEnded) cli.exitCode = ExitCode.failed
    })
}

/** The sessions for display. A name that is cut short would be of no use, so the table may be wider than the terminal. */
export function sessionTable(sessions: readonly SessionStatus[]): string {
  const rows = sessions.map(({ id, name, account, address, startedAt, age, timeout, results, events }) => [
    id,
    name,
    account,
    address,
    timeText(startedAt),
    durationText(age),
    durationText(timeout),
    results,
    events,
  ])
  return table(['SESSION', 'NAME', 'CLIENT', 'FROM', 'STARTED', 'HEARD', 'TIMEOUT', 'RESULTS', 'EVENTS'], rows)
}
