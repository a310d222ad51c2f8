import type { MemoryStatus, ResourceSize } from '@copycat/protocol'
import { ifSupported } from '@copycat/protocol/internal'
import { InvalidArgumentError } from 'commander'
import type { Cli } from '../cli.ts'
import { CommandFailure } from '../failure.ts'
import { memoryText } from '../resource-table.ts'
import { shellWord } from '../shell.ts'

type SizeCursor = Pick<ResourceSize, 'path' | 'sizeBytes'>

/** The options of `copycat resources top`. */
export interface TopOptions {
  readonly prefix: string
  readonly after?: SizeCursor
  readonly limit: number
}

/** Shows memory use, and one page of the resources by size. */
export async function printTop(cli: Cli, options: TopOptions): Promise<void> {
  const largest = await cli.inspect('the list of resources', (admin) => ifSupported(admin.largestResources(options)))
  const memory = await fetchMemory(cli)
  if (largest === undefined) {
    const reported = { ...memory, resources: memory.resources.filter(({ path }) => path.startsWith(options.prefix)) }
    const note = 'Resources below 1 % of the quota are listed once the members are upgraded.\n'
    return cli.print(reported, `${memoryText(reported, cli.terminal.columns)}${note}`)
  }

  const page = largest.map(({ path, sizeBytes = 0, isOverQuota = false }) => ({ path, sizeBytes, isOverQuota }))
  const last = page.length === options.limit ? page.at(-1) : undefined
  const next = last && `${last.sizeBytes}:${last.path}`

  // The first page also has what the report singles out: the table of resources, and the resources with alarms of their own.
  const isFirst = options.after === undefined && options.prefix === ''
  const notable = memory.resources.filter(({ path, isOverQuota }) => path === '' || (isOverQuota && !memory.isOverQuota))
  const missing = isFirst ? notable.filter(({ path }) => page.every((listed) => listed.path !== path)) : []

  const shown = { ...memory, resources: [...page, ...missing].sort((one, other) => other.sizeBytes - one.sizeBytes) }
  const more = next === undefined ? '' : `There may be more: add --after ${shellWord(next)}\n`
  cli.print({ ...shown, next }, `${memoryText(shown, cli.terminal.columns)}${more}`)
}

export function parseSizeCursor(text: string): SizeCursor {
  const [, size, path] = /^(\d{1,15}):(.+)$/s.exec(text) ?? []
  if (path === undefined) throw new InvalidArgumentError('It must be a size in bytes and a path, such as 4096:/carts.')
  return { sizeBytes: Number(size), path }
}

/** Each member measures its own memory. The leader's figures are preferred, because they decide the quota alarms. */
async function fetchMemory(cli: Cli): Promise<MemoryStatus> {
  const results = await cli.useAdmin((admin) => cli.wait("the members' reports", admin.reports()))
  const reports = results.flatMap(({ report }) => report ?? []).sort((one, other) => other.term - one.term)
  const { memory } = reports.find(({ state }) => state === 'leader') ?? reports.find((report) => report.memory) ?? {}
  if (memory !== undefined) return memory

  throw results.find(({ error }) => error)?.error ?? new CommandFailure('No member has measured its memory usage yet.')
}
