import type { ClientOrigin } from '@copycat/protocol'
import { type ListedEntry, listEntries } from '@copycat/replicated-state'
import { readSnapshotParts } from '@copycat/raft/internal'
import { CommandNames } from '@copycat/resource-manager'
import type { Block } from '@copycat/raft-types'
import type { DirectoryReport } from '@copycat/storage/internal'
import type { StoredSnapshot } from '@copycat/storage'
import type { SessionId } from '@copycat/utils'
import type { Cli } from '../cli.ts'
import { ExitCode } from '../exit-code.ts'
import { bytesText, timeText } from '../quantities.ts'
import { paragraph, table } from '../table.ts'
import { type DatedReport, lastEntryText, readDirectory } from './read-directory.ts'

/** The flags `--after` and `--limit`, which select the log entries to list. Without either, no entries are listed. */
export interface LogFlags {
  readonly after?: number
  readonly limit?: number
}

/** Number of log entries listed if `--after` is given without `--limit`. */
const defaultLimit = 100

/** Verifies the directory of a member and prints what it holds. */
export async function printLog(cli: Cli, directory: string, flags: LogFlags): Promise<void> {
  const selection = new Selection(flags)
  const report = await readDirectory(cli, directory, {
    onStart: () => selection.clear(),
    onBlock: (block) => selection.add(block),
    readSnapshot: (snapshot) => selection.learn(snapshot),
  })

  const { dates, ...facts } = report
  const entries = selection.entries.map((entry) => ({ ...entry, timeOfDay: dates.timeOfDay(entry) }))
  const { columns } = cli.terminal
  const corruption = report.corruption.map(({ file, offset, index, problem }) => ({ file, offset, index, problem }))

  cli.print({ ...facts, corruption, entries }, `${reportText(directory, report, columns)}${entryTable(entries)}`)
  if (corruption.length > 0) cli.exitCode = ExitCode.failed
}

/** The entries that the operator wants to see. */
class Selection {
  private readonly after: number | undefined
  private readonly limit: number
  private readonly commands = new CommandNames()
  private readonly origins = new Map<SessionId, ClientOrigin>()
  private chosen: ListedEntry[] = []

  constructor({ after, limit }: LogFlags) {
    this.after = after
    this.limit = limit ?? (after === undefined ? 0 : defaultLimit)
  }

  get entries(): readonly ListedEntry[] {
    return (this.after === undefined ? this.chosen.slice(-this.limit) : this.chosen).map((entry) => {
      const origin = this.origins.get(entry.session ?? 0)
      return origin === undefined ? entry : { ...entry, origin }
    })
  }

  clear(): void {
    this.chosen = []
  }

  /** Collects session names and resource paths from a snapshot, because log entries refer to them only by number. */
  async learn(snapshot: Pick<StoredSnapshot, 'chunks'>): Promise<void> {
    if (this.limit === 0) return

    const { origins, machine } = await readSnapshotParts(snapshot)
    for (const [session, origin] of origins) this.origins.set(session, origin)
    this.commands.addSnapshot(machine)
  }

  add(block: Block): void {
    const { after, limit } = this
    if (limit === 0 || (after !== undefined && this.chosen.length >= limit)) return

    for (const entry of listEntries(block, (command, index) => this.commands.describe(command, index))) {
      if (entry.origin !== undefined) this.origins.set(entry.index, entry.origin)
      if (after === undefined || (entry.index > after && this.chosen.length < limit)) this.chosen.push(entry)
    }

    if (after === undefined && this.chosen.length > 2 * limit) this.chosen = this.chosen.slice(-limit)
  }
}

/** The report for display. */
export function reportText(directory: string, report: DatedReport, columns?: number): string {
  const { pid, identity, hardState, snapshots, log, torn, corruption } = report
  const state = corruption.length === 0 ? 'is intact' : 'is corrupt'
  const use = pid === undefined ? 'is not running' : `is running as process ${pid}`

  const bootstrap = identity?.bootstrap
  const facts: [string, string][] = [
    ['cluster', bootstrap?.clusterId ?? (identity === undefined ? 'unknown' : 'none yet')],
    ['term', hardState === undefined ? 'unknown' : `${hardState.currentTerm}${voteText(report)}`],
    ['last entry', log.last.index === 0 ? 'none' : lastEntryText(report)],
    ['log', log.last.index === log.start.index ? 'no entries' : `from entry ${log.start.index + 1}, ${bytesText(log.bytes)}`],
  ]
  if (torn !== undefined) facts.push(['unfinished', `a write of ${bytesText(torn.bytes)} at the end, which is harmless`])

  const rows = snapshots.map(({ index, term, size, isWhole }) => [index, term, bytesText(size), isWhole ? 'intact' : 'corrupt'])
  return [
    paragraph(
      `${directory} ${state}. ${identity === undefined ? 'Its member is unknown, and' : `Member ${identity.memberId}`} ${use}.`,
      '',
      columns,
    ),
    '\n',
    ...facts.map(([name, fact]) => `${name.padEnd(10)}  ${fact}\n`),
    ...(rows.length === 0 ? [] : ['\n', table(['SNAPSHOT', 'TERM', 'SIZE', 'STATE'], rows, columns)]),
    ...(corruption.length === 0 ? [] : ['\n', ...corruption.map(({ message }) => paragraph(message, '- ', columns))]),
  ].join('')
}

/** The member's vote, as a member id if the list of initial members resolves it. */
function voteText({ identity, hardState }: DirectoryReport): string {
  const vote = hardState?.votedFor
  if (vote === undefined) return ', no vote'

  const voted = [
    ...(identity?.bootstrap?.members ?? []),
    ...(identity === undefined ? [] : [{ ...identity, id: identity.memberId }]),
  ]
  const member = voted.find(({ incarnation }) => incarnation === vote)
  return `, vote for ${member === undefined ? `server ${vote}` : `member ${member.id}`}`
}

/** A path that is cut short would be of no use, so the table may be wider than the terminal. */
function entryTable(entries: readonly (ListedEntry & { readonly timeOfDay: number })[]): string {
  if (entries.length === 0) return ''

  const rows = entries.map(({ index, term, timeOfDay, session = '', origin, bytes, text }) => [
    index,
    term,
    timeText(timeOfDay),
    session,
    origin?.name ?? '',
    bytes,
    text,
  ])
  return `\n${table(['ENTRY', 'TERM', 'LOGGED', 'SESSION', 'NAME', 'BYTES', 'WHAT'], rows)}`
}
