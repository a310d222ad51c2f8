import type { LoadClient } from './load/load-client.ts'
import { type WindowMetrics, type MetricEvent, summarize } from './measurement.ts'
import type { BenchOptions } from './options.ts'
import type { Row } from './rows.ts'
import type { System } from './systems/system.ts'
import { maxWarmUpFigures, warmUp } from './warm-up.ts'

/** The load of one row, with open sessions. */
export interface RowLoad {
  /** Runs one window of so many milliseconds. */
  run(duration: number): Promise<WindowMetrics>
  close(): Promise<void>
}

/** Opens new sessions for a row, and warms it up. @param client is not used if the row is embedded. */
export async function openRow(system: System, row: Row, client: LoadClient, { keys, isQuick }: BenchOptions): Promise<RowLoad> {
  const { operation, inFlight, connection, isEmbedded = false } = row
  const source = isEmbedded ? await system.embedded!(connection === 'follower' ? 'follower' : 'leader') : client
  await source.open(await system.address(connection), row.clients)

  const run = async (duration: number): Promise<WindowMetrics> => {
    const cpuBefore = await system.cpu()
    const result = await source.run({ operation, inFlight, keys, duration })

    // The CPU time of an embedded load is part of its server's.
    return { ...result, cpu: isEmbedded ? 0 : result.cpu, serverCpu: (await system.cpu()) - cpuBefore }
  }

  await warmUp(async () => (await run(1_000)).operations, isQuick ? 1 : maxWarmUpFigures)
  return { run, close: () => source.close() }
}

/** Measures one row with new sessions. The warm-up before the windows is not counted. */
export async function measureRow(system: System, row: Row, client: LoadClient, options: BenchOptions): Promise<MetricEvent> {
  const load = await openRow(system, row, client, options)
  const windows: WindowMetrics[] = []
  while (windows.length < options.windows) windows.push(await load.run(options.duration))
  await load.close()
  return summarize(system.name, row, windows)
}

/** Measures one row after the other. The map has all keys from the start. */
export async function measureRows(
  system: System,
  client: LoadClient,
  options: BenchOptions,
  progress: (measurement: MetricEvent) => void,
): Promise<MetricEvent[]> {
  const measurements: MetricEvent[] = []
  await client.open(await system.address('leader'))
  await client.fill(options.keys)
  await client.close()

  for (const row of options.rows) {
    if (row.isEmbedded === true && system.embedded === undefined) continue

    const measurement = await measureRow(system, row, client, options)
    progress(measurement)
    measurements.push(measurement)
  }

  return measurements
}
