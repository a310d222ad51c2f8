import { LogDates } from '@copycat/replicated-state'
import { type DirectoryReport, inspectDirectory, type InspectionOptions } from '@copycat/storage/internal'
import { SystemContext } from '@copycat/utils'
import type { Cli } from '../cli.ts'
import { ExitCode } from '../exit-code.ts'
import { CommandFailure } from '../failure.ts'
import { timeText } from '../quantities.ts'

/** What a directory holds, with the dates of its entries. */
export interface DatedReport extends DirectoryReport {
  readonly dates: LogDates
}

/**
 * Verifies the directory of a member, which may be running.
 * @throws (rejects) {CommandFailure} if `directory` is not the data directory of a member.
 */
export async function readDirectory(
  cli: Cli,
  directory: string,
  options: Pick<InspectionOptions, 'fileSystem' | 'onStart' | 'onBlock' | 'readSnapshot'> = {},
): Promise<DatedReport> {
  let dates = new LogDates()
  let snapshot: Uint8Array | undefined
  const inspecting = inspectDirectory(directory, {
    ...options,
    context: new SystemContext(),
    onSnapshot: (firstChunk) => {
      snapshot = firstChunk
    },
    onStart: () => {
      dates = new LogDates()
      options.onStart?.()
    },
    onBlock: (block) => {
      dates.addBlock(block)
      options.onBlock?.(block)
    },
  })

  const report = await cli.wait('the end of the log', inspecting)
  if (report.identity === undefined && report.corruption.length === 0)
    throw new CommandFailure(`${directory} is not a member's data directory: it has no \`identity\` file.`, ExitCode.usage)

  if (snapshot !== undefined) dates.addSnapshot(snapshot)
  return { ...report, dates }
}

/** The last entry of the log for display: its index, its term and its date. */
export function lastEntryText({ log: { last, lastTime }, dates }: DatedReport): string {
  const date = lastTime === 0 ? '' : `, logged ${timeText(dates.timeOfDay({ index: last.index, time: lastTime }))}`
  return `${last.index} of term ${last.term}${date}`
}
