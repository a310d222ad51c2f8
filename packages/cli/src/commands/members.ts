import type { AdminClient } from '@copycat/client'
import { parseAddress } from '@copycat/protocol'
import { type Command, Option } from 'commander'
import { parseCount, parseId } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { type ClusterStatus, diagnose } from '../diagnosis.ts'
import { CommandFailure } from '../failure.ts'
import { table } from '../table.ts'

interface ChangeOptions {
  readonly timeout: number
}

const examples = `
Examples:
  copycat members
  copycat members add 4 10.0.0.4:5001
  copycat members add 4 10.0.0.4:5001 --replace 2
  copycat members transfer`

const forceWarning =
  'The remaining voter will continue alone. If the other voter is still running and is forced in the same way, each will '
  + 'accept writes that the other never sees (split brain). Continue only if the other voter is permanently lost.'

/** Adds `copycat members` with its commands. */
export function addMembers(program: Command, cli: Cli): void {
  const members = program.command('members').description('Lists and changes the members of the cluster.')
  members.addHelpText('after', examples)

  members
    .command('list', { isDefault: true })
    .description('Lists the members.')
    .action(() => list(cli))

  addJoinCommands(members, cli)

  addChangeCommand(members, 'remove', 'Removes a member. Asks first if it is a voter that may still be running.')
    .option('--force', 'let one of two voters continue alone; only if the other is permanently lost')
    .option('--yes', 'do not ask for confirmation')
    .action(async (id: number, { force = false, yes, timeout }: ChangeOptions & { force?: boolean; yes?: boolean }) => {
      if (force) await cli.confirm(forceWarning, yes)
      const warning = removalWarning(id, await fetchStatus(cli))
      if (!force && warning !== undefined) await cli.confirm(warning, yes)

      await change(cli, `Member ${id} was removed.`, (admin) => admin.remove(id, { force, timeout }))
    })

  addChangeCommand(members, 'promote', 'Promotes a learner to a voter.').action((id: number, { timeout }: ChangeOptions) =>
    change(cli, `Member ${id} is now a voter.`, (admin) => admin.promote(id, { timeout })),
  )
  addChangeCommand(members, 'demote', 'Demotes a voter to a learner.').action((id: number, { timeout }: ChangeOptions) =>
    change(cli, `Member ${id} is now a learner.`, (admin) => admin.demote(id, { timeout })),
  )

  members
    .command('transfer')
    .argument('[id]', 'the next leader (default: the voter with the longest log)', parseId)
    .description('Transfers leadership to another member, for example before you restart the leader.')
    .action(async (id: number | undefined) => {
      const leader = await cli.useAdmin((admin) => cli.change('the transfer', admin.transferLeadership(id)))
      cli.print({ leader }, `Member ${leader} is now the leader.\n`)
    })
}

function addJoinCommands(members: Command, cli: Cli): void {
  addChangeCommand(members, 'add', 'Adds a member. It must be running, with --join if its id was removed before.')
    .argument('<address>', 'the host:port at which the other members can reach it')
    .addOption(new Option('--learner', 'add it as a learner, which receives the log but does not vote').conflicts('replace'))
    .option('--replace <id>', 'replace this member, in one step', parseId)
    .action(async (id: number, address: string, options: ChangeOptions & { learner?: boolean; replace?: number }) => {
      const { learner, replace, timeout } = options
      const member = { id, ...parseAddress(address, 'address') }

      if (replace === undefined) {
        const type = learner === true ? 'learner' : 'voter'
        return change(cli, `Member ${id} has joined.`, (admin) => admin.join(member, { type, timeout }))
      }
      return change(cli, `Member ${id} replaced member ${replace}.`, (admin) => admin.replace(replace, member, { timeout }))
    })
}

/** Adds a subcommand of `members` that takes a member id and `--timeout`. */
function addChangeCommand(members: Command, name: string, description: string): Command {
  return members
    .command(name)
    .argument('<id>', 'id of the member', parseId)
    .description(description)
    .option('--timeout <milliseconds>', 'how long to wait; the change may still complete afterwards', parseCount, 30_000)
}

async function change(cli: Cli, done: string, make: (admin: AdminClient) => Promise<void>): Promise<void> {
  await cli.useAdmin((admin) => cli.change('the membership change', make(admin)))
  cli.print({ done: true }, `${done}\n`)
}

/**
 * The status, with only those members that the cluster lists.
 * @throws (rejects) {CommandFailure} if no member answers.
 */
async function fetchStatus(cli: Cli): Promise<ClusterStatus> {
  const asked = await cli.useAdmin((admin) => cli.wait('the members', admin.reports()))
  const status = diagnose(asked)
  const members = status.members.filter(({ type }) => type !== undefined)
  return members.length > 0 ? { ...status, members } : cli.failWithoutReports(asked)
}

/**
 * @returns what to confirm before the removal, or undefined for a learner and for a voter that the leader knows to be down.
 * @throws {CommandFailure} if there is no such member.
 */
function removalWarning(id: number, { members, leader }: ClusterStatus): string | undefined {
  const member = members.find(({ memberId }) => memberId === id)
  if (member === undefined) {
    const ids = members.map(({ memberId }) => memberId).join(', ')
    throw new CommandFailure(`The cluster has no member ${id}, so nothing was changed. Its members are ${ids}.`)
  }

  const hasLeaderAnswered = members.some(({ memberId, state }) => memberId === leader && state === 'leader')
  if (member.type !== 'voter' || member.health === 'failed' || (member.health === 'unreachable' && hasLeaderAnswered))
    return undefined

  const left = members.filter(({ type }) => type === 'voter').length - 1
  const state = member.health === 'unreachable' ? 'may still be running' : 'is running'
  const tolerated = Math.max(0, Math.floor((left - 1) / 2))
  return (
    `Member ${id} is a voter, and ${state}. Removing it stops it permanently, and leaves ${left} of ${left + 1} voters, of `
    + `which ${tolerated === 0 ? 'none' : tolerated} can fail.`
  )
}

async function list(cli: Cli): Promise<void> {
  const { members: known, leader, canWrite, summary } = await fetchStatus(cli)
  if (!canWrite) cli.notify(`${summary} Run \`copycat status\` for details.`)

  const listed = known.map(({ memberId, address, type, health }) => ({
    memberId,
    address,
    type,
    isLeader: memberId === leader,
    health,
  }))

  const rows = listed.map(({ memberId = '', address, type = '', isLeader, health }) => [
    memberId,
    address,
    isLeader ? 'leader' : type,
    health,
  ])
  cli.print(listed, table(['MEMBER', 'ADDRESS', 'TYPE', 'HEALTH'], rows, cli.terminal.columns))
}
