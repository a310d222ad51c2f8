import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { arch, cpus, tmpdir } from 'node:os'
import path from 'node:path'
import { calibrate, type Calibration, speedOf } from './calibration/calibration.ts'
import { LoadClient } from './load/load-client.ts'
import { measureRows } from './measure-row.ts'
import type { MetricEvent } from './measurement.ts'
import { type BenchOptions, parseOptions, usage } from './options.ts'
import { profileRow } from './profile.ts'
import { compareBuilds } from './side-by-side.ts'
import { CopycatSystem } from './systems/copycat-system.ts'
import { startEtcd } from './systems/etcd-system.ts'
import { findProgram } from './systems/programs.ts'
import type { System } from './systems/system.ts'
import { formatCalibration, formatTable, whole } from './table.ts'
import { missesOf } from './verdict.ts'

const machine = `Node.js ${process.version}, ${cpus().length} × ${cpus()[0]?.model ?? 'unknown processor'} (${arch()})`

async function measureSystem(system: System, options: BenchOptions): Promise<MetricEvent[]> {
  const client = new LoadClient()
  try {
    return await measureRows(system, client, options, ({ row, median }) =>
      console.error(`${system.name} ${row.id}: ${whole(median)} ops/s`),
    )
  } finally {
    await client.stop()
    await system.stop()
  }
}

async function measureAll(directory: string, options: BenchOptions): Promise<MetricEvent[]> {
  const measurements = await measureSystem(await CopycatSystem.start(directory), options)
  if (!options.etcd) return measurements

  const etcd = findProgram('etcd')
  if (etcd === undefined) {
    console.log('etcd is not on the PATH, so it is not measured')
    return measurements
  }

  return [...measurements, ...(await measureSystem(await startEtcd(etcd, directory), options))]
}

/** @returns whether no row was below its floor. */
async function bench(directory: string, options: BenchOptions): Promise<boolean> {
  console.log(machine)
  const calibrations: Calibration[] = [await calibrate(directory, options.duration)]
  console.log(formatCalibration('first', calibrations[0]!))

  const measurements = await measureAll(directory, options)
  calibrations.push(await calibrate(directory, options.duration))
  console.log(`\n${formatTable(measurements).join('\n')}\n`)
  console.log(formatCalibration('last', calibrations[1]!))

  const speed = speedOf(calibrations)
  const misses = missesOf('copycat', measurements, speed)
  console.log(`floors are multiplied by ${speed.toFixed(2)}, the speed of this machine compared with the nominal one`)
  for (const { row, median, floor } of misses) console.log(`MISSED ${row}: ${whole(median)} ops/s, floor ${whole(floor)}`)

  if (options.json !== undefined) {
    await writeFile(
      options.json,
      `${JSON.stringify({ machine, options, calibrations, speed, measurements, misses }, undefined, 2)}\n`,
    )
  }

  return misses.length === 0
}

async function main(options: BenchOptions): Promise<void> {
  const directory = await mkdtemp(path.join(tmpdir(), 'copycat-bench-'))
  try {
    if (options.against !== undefined) await compareBuilds(options.against, directory, options)
    else if (options.profile === undefined) process.exitCode = (await bench(directory, options)) ? 0 : 1
    else for (const file of await profileRow(options.profile, directory, options)) console.log(file)
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

let options: BenchOptions | undefined
try {
  options = parseOptions(process.argv.slice(2))
} catch (error) {
  console.error(`${(error as Error).message}\n\n${usage}`)
  process.exitCode = 2
}
if (options !== undefined) await main(options)
