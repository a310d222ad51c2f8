import type { LoadClient } from './load/load-client.ts'
import { type WindowMetrics, type MetricEvent, summarize } from './measurement.ts'
import type { BenchOptions } from './options.ts'
import type { Row } from './rows.ts'
import type { System } from './systems/system.ts'

/** Measures one row with new sessions. The warm-up before the windows is not counted. */
export async function measureRow(system: System, row: Row, client: LoadClient, options: BenchOptions): Promise<MetricEvent> {
  const { operation, inFlight } = row
  const { keys, warmUp, duration } = options
  await client.open(await system.address(row.connection), row.clients)
  try {
    await client.run({ operation, inFlight, keys, duration: warmUp })
    const windows: WindowMetrics[] = []
    for (let window = 0; window < options.windows; window++) {
      const cpuBefore = await system.cpu()
      const result = await client.run({ operation, inFlight, keys, duration })
      windows.push({ ...result, serverCpu: (await system.cpu()) - cpuBefore })
    }
    return summarize(system.name, row, windows)
  } finally {
    await client.close()
  }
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
    const measurement = await measureRow(system, row, client, options)
    progress(measurement)
    measurements.push(measurement)
  }
  return measurements
}
