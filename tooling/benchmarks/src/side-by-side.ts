import path from 'node:path'
import { LoadClient } from './load/load-client.ts'
import type { Work } from './load/messages.ts'
import { loadingFrom } from './load/other-checkout.ts'
import { openRow, type RowLoad } from './measure-row.ts'
import { ascending, middle } from './median.ts'
import type { BenchOptions } from './options.ts'
import type { Row } from './rows.ts'
import { CopycatSystem } from './systems/copycat-system.ts'
import { whole } from './table.ts'

/** A cluster of one build, and the client that puts load on it. */
interface Build {
  readonly system: CopycatSystem
  readonly client: LoadClient
}

/** The result of one window: operations a second, and the CPU seconds that each operation costs the servers and the clients. */
export interface Pace {
  readonly rate: number
  readonly serverCpu: number
  readonly clientCpu: number
}

/** Milliseconds of a window. It is short, so that both builds run at the same speed of the machine. */
const duration = 1_000

/** Milliseconds of the window in which work is counted. */
const countingDuration = 3_000

/**
 * Measures this checkout and another one in turns, on two clusters that run at the same time. If the speed of the machine
 * changes, it changes for both, and their ratio stays the same. Prints two lines for each row: its speed, and its work.
 * @param checkout directory of the other checkout, which must be installed and built. Only its packages are used.
 */
export async function compareBuilds(checkout: string, directory: string, options: BenchOptions): Promise<void> {
  const builds: Build[] = []
  try {
    for (const [name, nodeOptions] of Object.entries({ other: loadingFrom(checkout), this: [] })) {
      const system = await CopycatSystem.start(path.join(directory, name), nodeOptions)
      const client = new LoadClient(nodeOptions)
      builds.push({ system, client })
      await client.open(await system.address('leader'))
      await client.fill(options.keys)
      await client.close()
    }
    for (const row of options.rows) await compareRow(builds[0]!, builds[1]!, row, options)
  } finally {
    for (const { system, client } of builds) {
      await client.stop()
      await system.stop()
    }
  }
}

async function compareRow(other: Build, own: Build, row: Row, options: BenchOptions): Promise<void> {
  const theirs = await openRow(other.system, row, other.client, options)
  const ours = await openRow(own.system, row, own.client, options)
  console.log(ratioLine(row.id, await measureByTurns(theirs, ours, options.pairs)))
  console.log(workLine(await workPerOperation(other, theirs), await workPerOperation(own, ours)))
  await theirs.close()
  await ours.close()
}

/** Formats the results of all pairs of windows as one line. The other build comes first in each pair. */
export function ratioLine(name: string, pairs: readonly (readonly [Pace, Pace])[]): string {
  const ratios = ascending(pairs.map(([theirs, ours]) => ours.rate / theirs.rate))
  const cpu = (part: 'serverCpu' | 'clientCpu'): string =>
    middle(ascending(pairs.map(([theirs, ours]) => ours[part] / theirs[part]))).toFixed(2)
  const clients = pairs[0]![0].clientCpu === 0 ? '' : `, ${cpu('clientCpu')} in the clients`
  const [theirRate, ourRate] = [0, 1].map((at) => whole(middle(ascending(pairs.map((pair) => pair[at]!.rate)))))
  const [least, median, most] = [ratios[0]!, middle(ratios), ratios.at(-1)!].map((ratio) => ratio.toFixed(2))

  return (
    `${name}: ${median} times the other build (${least} to ${most} in ${pairs.length} pairs of windows), `
    + `${ourRate} to ${theirRate} ops/s; CPU of an operation ${cpu('serverCpu')} times in the servers${clients}`
  )
}

/** Formats the work per operation of both builds as one line. */
export function workLine(theirs: Work, ours: Work): string {
  const both = (part: keyof Work): string => `${ours[part].toFixed(3)} to ${theirs[part].toFixed(3)}`
  return (
    `  per operation: ${both('entries')} log entries, ${both('messages')} messages, ${both('syncs')} syncs, `
    + `${whole(ours.allocatedBytes)} to ${whole(theirs.allocatedBytes)} allocated bytes`
  )
}

/** Counts in all four processes. Counting has a window of its own, because it slows them down a little. */
async function workPerOperation({ system, client }: Build, load: RowLoad): Promise<Work> {
  const processes = [client, ...system.processes]
  await Promise.all(processes.map((process) => process.startCounting()))
  const { started } = await load.run(countingDuration)
  const counts = await Promise.all(processes.map((process) => process.stopCounting()))
  const total = (part: keyof Work): number => counts.reduce((sum, work) => sum + work[part], 0) / started

  return {
    // All members log the same entries.
    entries: total('entries') / system.processes.length,
    messages: total('messages'),
    syncs: total('syncs'),
    allocatedBytes: total('allocatedBytes'),
  }
}

async function measureByTurns(theirs: RowLoad, ours: RowLoad, pairs: number): Promise<(readonly [Pace, Pace])[]> {
  const run = async (load: RowLoad): Promise<Pace> => {
    const { operations, serverCpu, cpu } = await load.run(duration)
    return { rate: (operations / duration) * 1_000, serverCpu: serverCpu / operations, clientCpu: cpu / operations }
  }

  const paces: (readonly [Pace, Pace])[] = []
  for (let pair = 0; pair < pairs; pair++) {
    // The builds take turns in coming first, because the second one may suffer from the garbage of the first.
    if (pair % 2 === 0) {
      const first = await run(theirs)
      paces.push([first, await run(ours)])
    } else {
      const first = await run(ours)
      paces.push([await run(theirs), first])
    }
  }

  return paces
}
