import { type Command, Option } from 'commander'
import { escapeControls } from '@copycat/utils/internal'
import { parseAmount } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { ExitCode } from '../exit-code.ts'
import { CommandFailure } from '../failure.ts'
import { bytesText } from '../quantities.ts'
import { table } from '../table.ts'

const examples = `
Examples:
  copycat limits
  copycat limits set maxStateBytes 4GiB
  copycat limits set --client web maxOperationsPerSecond 1000
  copycat limits unset --client web maxOperationsPerSecond

After set and unset, --client names the client to limit, as \`copycat clients\`
lists it. A client's limits are maxSessions, maxUnacknowledgedBytes and
maxOperationsPerSecond.
To connect as a client, name it first: copycat --client ops limits set ...`

/**
 * The client whose limits change. The user types `--client`; {@link withLimitedClient} renames that to the hidden option
 * `--limited-client`, so that it does not clash with the global option.
 */
interface Target {
  readonly limitedClient?: string
}

/**
 * Renames the first `--client` after `limits set` or `limits unset`. The parser would take it for the global option of that name,
 * which names the client to authenticate as.
 */
export function withLimitedClient(args: readonly string[]): readonly string[] {
  const verb = args.findIndex((arg, index) => args[index - 1] === 'limits' && (arg === 'set' || arg === 'unset'))
  const option = verb < 0 ? -1 : args.findIndex((arg, index) => index > verb && /^--client(=|$)/.test(arg))
  return args.map((arg, index) => (index === option ? arg.replace('--', '--limited-') : arg))
}

/** Below these, hardly a write succeeds. Such a value has probably lost its unit. */
const minBytes: ReadonlyMap<string, number> = new Map([
  ['maxEntrySize', 1024],
  ['maxUnacknowledgedBytes', 64 * 1024],
  ['maxStateBytes', 1024 * 1024],
])

function checkAllowsWrites(name: string, value: number): void {
  const min = minBytes.get(name) ?? 0
  if (value >= min) return

  throw new CommandFailure(
    `A ${name} of ${value} bytes would stop writes. Set at least ${bytesText(min)}, with a unit such as MiB.`,
  )
}

/** Adds `copycat limits` with its commands. */
export function addLimits(program: Command, cli: Cli): void {
  const limits = program.command('limits').description('Shows and changes the limits of the cluster, or of one client.')
  limits.addHelpText('afterAll', examples)

  limits
    .command('list', { isDefault: true })
    .description('Lists the limits. The manual explains what happens when each is reached.')
    .action(async () => {
      const found = (await cli.reports('the limits'))[0]!.limits
      const rows = Object.entries<number>({ ...found }).map(([name, value]) => [
        name,
        /bytes|size/i.test(name) ? bytesText(value) : value,
      ])
      cli.print(found, table(['LIMIT', 'VALUE'], rows, cli.terminal.columns))
    })

  limits
    .command('set')
    .argument('<name>', 'the name shown by `copycat limits`')
    .argument('<value>', 'a number, optionally followed by KiB, MiB or GiB', parseAmount)
    .description('Changes a limit immediately, on all members.')
    .addOption(new Option('--limited-client <name>').hideHelp())
    .action(async (name: string, value: number, { limitedClient }: Target) => {
      checkAllowsWrites(name, value)
      if (limitedClient !== undefined) return changeClientLimit(cli, limitedClient, name, value)

      await cli.useAdmin((admin) => cli.change('the limit change', admin.setLimits({ [name]: value })))
      cli.print({ [name]: value }, `${name} is now ${value}.\n`)
    })

  limits
    .command('unset')
    .argument('<name>', 'a limit that was set for the client')
    .description("Removes a client's limit, so that its fair share applies again.")
    .addOption(new Option('--limited-client <name>').hideHelp())
    .action((name: string, { limitedClient }: Target) => {
      if (limitedClient === undefined) throw new CommandFailure('Specify the client with --client.', ExitCode.usage)
      return changeClientLimit(cli, limitedClient, name, null)
    })
}

async function changeClientLimit(cli: Cli, client: string, name: string, value: number | null): Promise<void> {
  await cli.useAdmin((admin) => cli.change('the limit change', admin.setClientLimits(client, { [name]: value })))
  cli.print({ client, [name]: value }, `${name} of client '${escapeControls(client)}' is now ${value ?? 'not set'}.\n`)
  if (value !== null) await warnIfUnknown(cli, client)
}

/** Warns if no client has this name. A limit may be set before a client connects, but more often the name is a typo. */
async function warnIfUnknown(cli: Cli, client: string): Promise<void> {
  // The limit has already been set, so a failure of this check must not fail the command.
  const sessions = await cli.useAdmin((admin) => admin.sessions({ limit: 10_000 })).catch(() => undefined)
  if (sessions === undefined || sessions.length === 10_000 || sessions.some(({ account }) => account === client)) return

  const account = sessions.find(({ name }) => name === client)?.account
  const advice =
    account === undefined
      ? '`copycat clients` lists them'
      : `That is only the self-reported name of a session; its client is '${account}'`
  cli.notify(`Client '${client}' currently has no session, so the limit has no effect yet. ${advice}.`)
}
