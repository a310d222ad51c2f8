import path from 'node:path'
import { pathToFileURL } from 'node:url'
import { LoadClient } from './load/load-client.ts'
import type { WindowResult } from './load/messages.ts'
import { ascending, middle } from './median.ts'
import type { BenchOptions } from './options.ts'
import type { Row } from './rows.ts'
import { CopycatSystem } from './systems/copycat-system.ts'
import type { System } from './systems/system.ts'
import { whole } from './table.ts'

/** A cluster of one build, and the client that puts load on it. */
interface Build {
  readonly system: System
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

/**
 * Measures this checkout and another one in turns, on two clusters that run at the same time. If the speed of the machine
 * changes, it changes for both, and their ratio stays the same. Prints a line for each row.
 * @param checkout directory of the other checkout, which must be installed and built.
 */
export async function compareBuilds(checkout: string, directory: string, options: BenchOptions): Promise<void> {
  const theirs = await load(path.resolve(checkout, 'tooling/benchmarks/src'))
  const builds: Build[] = []
  try {
    builds.push(await start(theirs, path.join(directory, 'other'), options.keys))
    builds.push(await start({ CopycatSystem, LoadClient }, path.join(directory, 'this'), options.keys))
    for (const row of options.rows) console.log(ratioLine(row.id, await measureByTurns(builds, row, options)))
  } finally {
    for (const { system, client } of builds) {
      await client.stop()
      await system.stop()
    }
  }
}

/** Formats the results of all pairs of windows as one line. The other build comes first in each pair. */
export function ratioLine(name: string, pairs: readonly (readonly [Pace, Pace])[]): string {
  const ratios = ascending(pairs.map(([theirs, ours]) => ours.rate / theirs.rate))
  const [servers, clients] = (['serverCpu', 'clientCpu'] as const).map((part) =>
    middle(ascending(pairs.map(([theirs, ours]) => ours[part] / theirs[part]))).toFixed(2),
  )
  const [theirRate, ourRate] = [0, 1].map((at) => whole(middle(ascending(pairs.map((pair) => pair[at]!.rate)))))
  const [least, median, most] = [ratios[0]!, middle(ratios), ratios.at(-1)!].map((ratio) => ratio.toFixed(2))
  return (
    `${name}: ${median} times the other build (${least} to ${most} in ${pairs.length} pairs of windows), `
    + `${ourRate} to ${theirRate} ops/s; CPU of an operation ${servers} times in the servers, ${clients} in the clients`
  )
}

/** The parts of a checkout that are needed to measure it. */
interface Program {
  readonly CopycatSystem: typeof CopycatSystem
  readonly LoadClient: typeof LoadClient
}

async function load(source: string): Promise<Program> {
  const part = async (file: string): Promise<Partial<Program>> =>
    (await import(pathToFileURL(path.join(source, file)).href)) as Partial<Program>
  return { ...(await part('systems/copycat-system.ts')), ...(await part('load/load-client.ts')) } as Program
}

async function start(program: Program, directory: string, keys: number): Promise<Build> {
  const system = await program.CopycatSystem.start(directory)
  const client = new program.LoadClient()
  await client.open(await system.address('leader'))
  await client.fill(keys)
  await client.close()
  return { system, client }
}

async function measureByTurns(
  builds: readonly Build[],
  { operation, inFlight, connection, clients }: Row,
  { pairs, warmUp, keys }: BenchOptions,
): Promise<(readonly [Pace, Pace])[]> {
  const run = async ({ system, client }: Build, milliseconds: number): Promise<Pace> => {
    const before = await system.cpu()
    const result: WindowResult = await client.run({ operation, inFlight, keys, duration: milliseconds })
    return {
      rate: (result.operations / result.duration) * 1_000,
      serverCpu: ((await system.cpu()) - before) / result.operations,
      clientCpu: result.cpu / result.operations,
    }
  }
  for (const build of builds) {
    await build.client.open(await build.system.address(connection), clients)
    await run(build, warmUp)
  }
  const paces: (readonly [Pace, Pace])[] = []
  const [theirs, ours] = builds as [Build, Build]
  for (let pair = 0; pair < pairs; pair++) {
    // The builds take turns in coming first, because the second one may suffer from the garbage of the first.
    if (pair % 2 === 0) {
      const first = await run(theirs, duration)
      paces.push([first, await run(ours, duration)])
    } else {
      const first = await run(ours, duration)
      paces.push([await run(theirs, duration), first])
    }
  }
  for (const { client } of builds) await client.close()
  return paces
}
