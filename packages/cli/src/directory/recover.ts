import { readSettings } from '@copycat/open/internal'
import { recoverBackup } from '@copycat/raft/recovery'
import { ResourceManager } from '@copycat/resource-manager'
import { type DirectoryReport, salvageDirectory } from '@copycat/storage/internal'
import { CopycatError, silentLogger, SystemContext } from '@copycat/utils'
import { escapeControls } from '@copycat/utils/internal'
import type { Cli } from '../cli.ts'
import { CommandFailure } from '../failure.ts'
import { bytesText } from '../quantities.ts'
import { type DatedReport, lastEntryText, readDirectory } from './read-directory.ts'
import { serverResources } from '../server-resources.ts'
import { shellWord } from '../shell.ts'

/** Makes a backup from the directory of a member whose cluster has lost its majority permanently, even if it is damaged. */
export async function recover(cli: Cli, directory: string, file: string, isConfirmed: boolean | undefined): Promise<void> {
  const { fileSystem, repairs } = await cli.wait('the end of the log', salvageDirectory(directory, new SystemContext()))
  const report = withNewestEntry(await readDirectory(cli, directory, { fileSystem }))
  if (report.pid === undefined) for (const repair of repairs) cli.notify(repair)
  const memberId = usableMember(directory, report)

  for (const paragraph of warnings(report)) cli.notify(paragraph)
  await cli.confirm(`This writes ${file} and changes nothing else.`, isConfirmed)

  const manager = new ResourceManager(await serverResources())
  const { COPYCAT_IGNORE_HASHES_BEFORE } = cli.terminal.env
  const { ignoreHashesBefore } = readSettings({}, { COPYCAT_IGNORE_HASHES_BEFORE })
  const options = { directory, memberId, file, stateMachine: manager, logger: silentLogger }
  const recovering = recoverBackup({ ...options, ...(ignoreHashesBefore && { ignoreHashesBefore }) })
  const { index, size } = await cli.wait('the backup', recovering).catch((error: unknown) => {
    throw explainFailure(error)
  })

  cli.print(
    { file, index, size },
    `Wrote ${escapeControls(file)} (${bytesText(size)}) with the state as of entry ${index}.\n`
      + `\`copycat restore ${shellWord(file)}\` explains how to restore it.\n`,
  )
}

/** A damaged log may end before the newest snapshot, which is then what gets recovered. */
function withNewestEntry(report: DatedReport): DatedReport {
  const {
    log,
    snapshots: [last],
  } = report
  return last === undefined || last.index <= log.last.index ? report : { ...report, log: { ...log, last, lastTime: 0 } }
}

/** @throws {CommandFailure} if the directory cannot be recovered from. */
function usableMember(directory: string, { pid, identity, log }: DirectoryReport): number {
  if (pid !== undefined)
    throw new CommandFailure(
      `Process ${pid} is using ${directory}. Stop it first: it may still accept writes, which would be lost.`,
    )
  if (identity === undefined || log.last.index === 0)
    throw new CommandFailure(`${directory} has no entries, so there is nothing to recover.`)
  return identity.memberId
}

/** Warnings about the data that a recovery may lose, one paragraph each. */
function warnings(report: DatedReport): readonly string[] {
  const { identity, acknowledged } = report
  const { last } = report.log
  const newer = acknowledged.filter(({ term, index }) => term > last.term || (term === last.term && index > last.index))
  const missing = newer.sort((a, b) => (a.term === b.term ? b.index - a.index : b.term - a.term))[0]

  const losses: string[] = []
  if (missing?.server === identity!.incarnation) {
    losses.push(`Some data will be lost: this member once had the entries up to ${missing.index}.`)
  } else if (missing !== undefined) {
    const entry = `entry ${missing.index} of term ${missing.term}`
    losses.push(`Some data will be lost: another member had ${entry}. Use its directory if you can.`)
  }

  const place = `entry ${lastEntryText(report)}`
  return [
    `The last entry of member ${identity!.memberId} is ${place}. Anything the cluster acknowledged after that will be lost.`,
    ...losses,
    'A write that was never acknowledged may still take effect. All locks and sessions will end.',
    'Continue only if a majority of the members can never be started again, and stop any that are still running.',
  ]
}

function explainFailure(error: unknown): unknown {
  if (!(error instanceof Error) || CopycatError.is(error)) return error

  const advice = 'If you have custom resources, call `recoverBackup` from @copycat/raft/recovery in a program that includes them.'
  return new CommandFailure(`The entries cannot be applied: ${error.message}. ${advice}`, undefined, { cause: error })
}
