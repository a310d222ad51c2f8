import { setTimeout as delay } from 'node:timers/promises'
import type { Command } from 'commander'
import { lostDataAdvice } from '../advice.ts'
import { parseCount } from '../arguments.ts'
import type { Cli } from '../cli.ts'
import { type ClusterStatus, diagnose, type MemberStatus } from '../diagnosis.ts'
import { ExitCode } from '../exit-code.ts'
import { bytesText, durationText } from '../quantities.ts'
import { paragraph, table } from '../table.ts'

/** Milliseconds that a member has to respond. A busy machine can take seconds, and must not be mistaken for a dead one. */
const defaultTimeout = 5_000

const examples = `
Examples:
  copycat status --members 10.0.0.1:5001,10.0.0.2:5001
  copycat status --json | jq .canWrite
  until copycat status > /dev/null; do sleep 1; done`

/** Adds `copycat status`. */
export function addStatus(program: Command, cli: Cli): void {
  program
    .command('status')
    .description(
      'Shows the status of every member, what is wrong, and what to do. Exits with code 1 if the cluster cannot accept writes, '
        + 'or if the members belong to different clusters.',
    )
    .option('--timeout <milliseconds>', 'how long to wait for each member to respond', parseCount, defaultTimeout)
    .addHelpText('after', examples)
    .action(async ({ timeout }: { timeout: number }) => {
      const ask = async () => diagnose(await cli.useAdmin((admin) => cli.wait('the members', admin.reports()), timeout))
      let status = await ask()

      // A new cluster has no data either until its first election, which begins within two election timeouts.
      if (status.problems.some(({ advice }) => advice === lostDataAdvice)) {
        const electionTimeout = Math.max(500, Number(cli.terminal.env['COPYCAT_ELECTION_TIMEOUT'] ?? 0))
        await delay(2 * electionTimeout + 1_000)
        status = await ask()
      }

      if (status.members.every(({ state }) => state === undefined)) cli.nameCluster()

      cli.print(status, statusText(status, Date.now(), cli.terminal.columns))
      if (!status.canWrite || status.problems.some(({ code }) => code === 'COPYCAT_SPLIT_BRAIN')) cli.exitCode = ExitCode.failed
    })
}

/**
 * The status for display.
 * @param now milliseconds since 1970.
 */
export function statusText(status: ClusterStatus, now: number, columns?: number): string {
  const head = ['MEMBER', 'ADDRESS', 'STATE', 'TERM', 'LAG', 'DISK', 'SESSIONS', 'HEALTH']
  const problems = status.problems.flatMap(({ message, advice = '', since }) => [
    paragraph(since === undefined ? message : `${message} (for ${durationText(Math.max(0, now - since))})`, '- ', columns),
    ...(advice === '' ? [] : [paragraph(advice, '  ', columns)]),
  ])
  const summary = `${paragraph(status.summary, '', columns)}\n`

  // If no member responded, omit the table: it would show only addresses.
  if (status.members.every(({ state }) => state === undefined)) return [summary, ...problems].join('')

  return [
    summary,
    table(head, status.members.map(memberRow), columns),
    status.clusterId === undefined ? '' : `\nCluster id: ${status.clusterId}\n`,
    ...(problems.length === 0 ? [] : ['\n', ...problems]),
    ...(status.revisions ?? []).map(({ message }) => `\n${paragraph(message, '', columns)}`),
  ].join('')
}

function memberRow(member: MemberStatus): (string | number)[] {
  const { memberId = '?', address, type, state = '', term = '', lag = '', bytesOnDisk, sessions = '', health } = member
  const disk = bytesOnDisk === undefined ? '' : bytesText(bytesOnDisk)
  return [memberId, address, type === 'learner' ? 'learner' : state, term, lag, disk, sessions, health]
}
