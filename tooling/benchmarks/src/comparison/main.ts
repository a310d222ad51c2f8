// Measures Copycat beside its peers, as far as they are installed, and prints the tables of the manual.
import { readFileSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { cpus, tmpdir, totalmem, type } from 'node:os'
import path from 'node:path'
import { measureDisk } from '../calibration/disk.ts'
import { measureLatency } from '../latency/measure-latency.ts'
import { latencyPlot, latencyTable } from '../latency/report.ts'
import { SlowSyncs } from '../latency/slow-syncs.ts'
import { LoadClient } from '../load/load-client.ts'
import type { ValueSize } from '../load/messages.ts'
import { loadingFrom } from '../load/other-checkout.ts'
import { CopycatSystem } from '../systems/copycat-system.ts'
import { type PeerName, peers, startPeer } from '../systems/peers.ts'
import { whole } from '../table.ts'
import { warmUp } from '../warm-up.ts'
import {
  type Contender,
  keys,
  largeValueLines,
  type Line,
  lines,
  type SlowDiskLine,
  slowDiskLines,
  workflowLines,
} from './lines.ts'
import { type Options, parseOptions, root, usage } from './options.ts'
import type { Probe } from './probe.ts'
import { settings } from './settings.ts'
import { ratioTableOf, type Result, tableOf } from './table.ts'

/** Lines that are measured on the same servers. */
interface Table<Kind extends Line = Line> {
  readonly lines: readonly Kind[]
  readonly peers: readonly PeerName[]
  /** The size of the values with which the stores are filled. Without it, they stay empty. */
  readonly size?: ValueSize
  readonly beforeLine?: (line: Kind) => void
}

const stores: readonly PeerName[] = ['etcd', 'zookeeper', 'redis-replicas', 'redis-fsync', 'redis-default']

/** The tables for the machine's own disk. */
const tables: readonly Table[] = [
  { lines, peers: stores, size: 'small' },
  { lines: largeValueLines, peers: stores, size: 'large' },
  { lines: workflowLines, peers: ['dbos', 'restate', 'redis-fsync'] },
]

/** Starts Copycat, the other checkout if there is one, and the peers that are installed, one after the other. */
async function* startContenders(
  directory: string,
  { peers: names, size }: Pick<Table, 'peers' | 'size'>,
  against: string | undefined,
): AsyncGenerator<Contender> {
  yield startCopycat(path.join(directory, 'copycat'))
  if (against !== undefined) yield startCopycat(path.join(directory, 'other'), against)

  for (const name of names) {
    const system = await startPeer(name, directory, size)
    if (system !== undefined)
      yield { name: system.name, system, kind: peers[name].kind, client: new LoadClient(), checkout: root }
  }
}

async function startCopycat(directory: string, other?: string): Promise<Contender> {
  const checkout = other ?? root
  const nodeOptions = other === undefined ? [] : loadingFrom(other)
  const release = `Copycat ${versionIn(path.join(checkout, 'packages/core'))}`
  const name = other === undefined ? release : `${release} of ${path.basename(other)}`

  const system = await CopycatSystem.start(directory, nodeOptions)
  return { name, system, kind: 'copycat', client: new LoadClient(nodeOptions), checkout }
}

/** Fills the store, and lets Java and Node.js compile their code. */
async function prepare({ system, client }: Contender, size: ValueSize, duration: number): Promise<void> {
  // The two halves differ only for Redis, whose client is measured in both ways.
  for (const enableAutoPipelining of [false, true]) {
    await client.open({ ...(await system.address('leader')), enableAutoPipelining })
    await client.fill(keys, size)
    await client.run({ operation: 'write', inFlight: 64, keys, size, duration: duration / 2 })
    await client.close()
  }
}

/** The contenders take turns, so that a change in the speed of the machine hits them all. */
async function measure(line: Line, contenders: readonly Contender[], options: Options): Promise<Result> {
  const probes: (Probe | undefined)[] = []
  for (const contender of contenders) {
    const isLeftOut = line.without?.includes(contender.kind)
    probes.push(isLeftOut ? undefined : await line.open(contender, options.isQuick))
  }

  if (line.needsWarmUp === true) {
    for (const probe of probes) if (probe !== undefined) await warmUp(() => probe.take(), options.warmUpFigures)
  }

  const figures = contenders.map((): number[] => [])
  const order = [...probes.entries()]
  for (let turn = 0; turn < (options.figures ?? line.figures); turn++) {
    for (const [at, probe] of order) if (probe !== undefined) figures[at]!.push(await probe.take())

    // A contender may suffer from the work that the one before it has left, such as a snapshot.
    order.reverse()
  }

  for (const [at, probe] of probes.entries()) {
    if (probe === undefined) continue

    await probe.close?.()
    const setting = probe.isPipelined === undefined ? '' : `, enableAutoPipelining ${probe.isPipelined ? 'on' : 'off'}`
    console.error(`${line.title}; ${contenders[at]!.name}${setting}: ${figures[at]!.map(whole).join(' ')}`)
  }

  return { ...line, figures }
}

/** The version in a `package.json`. @param folder relative to that of the benchmarks. */
function versionIn(folder: string): string {
  const file = path.resolve(import.meta.dirname, '../..', folder, 'package.json')
  return (JSON.parse(readFileSync(file, 'utf8')) as { readonly version: string }).version
}

async function describeRun(directory: string): Promise<string> {
  const clients = ['etcd3', 'node-zookeeper-client', 'ioredis', 'bullmq', '@dbos-inc/dbos-sdk', '@restatedev/restate-sdk'].map(
    (name) => `${name} ${versionIn(`node_modules/${name}`)}`,
  )
  return [
    `Measured on ${new Date().toISOString().slice(0, 10)} with Node.js ${process.version} on ${type()}.`,
    `The machine has ${cpus().length} × ${cpus()[0]?.model} and ${Math.round(totalmem() / 2 ** 30)} GiB of memory.`,
    `Its disk syncs 4 KiB in ${(await measureDisk(directory, 1_000)).toFixed(2)} ms.`,
    `The clients are ${clients.join(', ')}.`,
  ].join('\n')
}

async function reportLatency(directory: string, options: Options): Promise<void> {
  const latencies = await measureLatency(directory, options)
  if (latencies.length === 0) return

  console.log(`\n${latencyTable(latencies)}`)
  if (options.plot !== undefined) await writeFile(options.plot, latencyPlot(latencies))
}

/** Starts the systems that the chosen lines need, prints those lines, and stops the systems again. */
async function reportTable<Kind extends Line>(parent: string, table: Table<Kind>, options: Options): Promise<void> {
  const chosen = table.lines.filter(({ title }) => options.isChosen(title))
  if (chosen.length === 0) return

  const isNeeded = (name: PeerName): boolean =>
    options.peers.includes(name) && chosen.some(({ without = [] }) => !without.includes(peers[name].kind))
  const directory = await mkdtemp(path.join(parent, 'table-'))
  const starting = startContenders(directory, { ...table, peers: table.peers.filter(isNeeded) }, options.against)
  const contenders: Contender[] = []

  try {
    for await (const contender of starting) contenders.push(contender)
    if (table.size !== undefined) {
      for (const contender of contenders) await prepare(contender, table.size, options.isQuick ? 500 : 6_000)
    }

    const results: Result[] = []
    for (const line of chosen) {
      table.beforeLine?.(line)
      results.push(await measure(line, contenders, options))
    }

    const names = contenders.map(({ name }) => name)
    console.log(`\n${tableOf(names, results)}`)
    if (names.length > 1) console.log(`\n${ratioTableOf(names, results)}`)
  } finally {
    await Promise.all(contenders.flatMap(({ client, system }) => [client.stop(), system.stop()]))
  }
}

/** It has only the peers that the delay affects, and that sync. */
async function reportSlowDisk(directory: string, options: Options): Promise<void> {
  const syncs = SlowSyncs.compile(directory)
  if (syncs === undefined) return

  const table: Table<SlowDiskLine> = {
    lines: slowDiskLines,
    peers: ['zookeeper', 'redis-fsync'],
    size: 'small',
    beforeLine: ({ syncMillis }) => syncs.setDelay(syncMillis),
  }
  await syncs.applyTo(() => reportTable(directory, table, options))
}

async function main(options: Options): Promise<void> {
  const directory = await mkdtemp(path.join(tmpdir(), 'copycat-compare-'))

  try {
    const description = await describeRun(directory)

    if (options.isChosen('latency')) await reportLatency(directory, options)
    if (slowDiskLines.some(({ title }) => options.isChosen(title))) await reportSlowDisk(directory, options)
    for (const table of tables) await reportTable(directory, table, options)

    console.log(`\n${description}\n\n${settings}`)
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

let parsed: Options | undefined
try {
  parsed = parseOptions(process.argv.slice(2))
} catch (error) {
  console.error(`${(error as Error).message}\n\n${usage}`)
  process.exitCode = 2
}
if (parsed !== undefined) await main(parsed)
