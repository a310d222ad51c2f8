import { readFileSync } from 'node:fs'
import { DistributedQueue } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'
import { DataPointType, MeterProvider } from '@opentelemetry/sdk-metrics'
import { expect, it, onTestFinished } from 'vitest'
import { collectMetrics } from '../src/opentelemetry.ts'
import { Reader } from './exporters.ts'

it('records the metrics of the README, with the names and units of OpenTelemetry, for two clusters apart', async () => {
  const reader = new Reader()
  const provider = new MeterProvider({ readers: [reader] })
  const listener = collectMetrics({ meter: provider.getMeter('test') })

  const clusters = await Promise.all(
    [1, 2].map((seed) => TestCluster.open({ size: 1, resources: [DistributedQueue], seed, maxMemoryBytes: 2 ** 24 })),
  )
  onTestFinished(async () => {
    for (const cluster of clusters) await cluster.close()
    listener.close()
  })

  for (const cluster of clusters) {
    const client = await cluster.client()
    const queue = await client.create('/queue', DistributedQueue)

    // Enough to count as a busy session, and as a large resource.
    for (let item = 0; item < 20; item++) await queue.add(new Uint8Array(20_000))
    await cluster.advance(2_000)
  }

  const { resourceMetrics } = await reader.collect()
  const metrics = resourceMetrics.scopeMetrics.flatMap((scope) => scope.metrics)
  const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8')

  for (const { descriptor, dataPoints, dataPointType } of metrics) {
    const kind = { [DataPointType.HISTOGRAM]: 'histogram', [DataPointType.GAUGE]: 'gauge', [DataPointType.SUM]: 'counter' }
    const { name, unit, description } = descriptor
    expect(readme).toContain(`| \`${name}\` | ${kind[dataPointType as DataPointType.GAUGE]} | \`${unit}\` | ${description} `)

    const ids = dataPoints.map(
      ({ attributes }) => `${String(attributes['copycat.cluster.id'])} ${String(attributes['copycat.member.id'])}`,
    )
    expect(new Set(ids).size, name).toBe(2)
  }

  // A single member has no peers, no problems, no certificate and no limited client, has refused nothing and has run no job.
  const rows = [...readme.matchAll(/^\| `(copycat[\w.]+)`/gm)].map(([, name]) => name!)
  const silent = [
    'copycat.replication.lag',
    'copycat.problem.count',
    'copycat.request.refusals',
    'copycat.certificate.validity',
    'copycat.client.operation.limit',
    'copycat.job.attempt.duration',
  ]
  expect(metrics.map(({ descriptor }) => descriptor.name).sort()).toEqual(rows.filter((name) => !silent.includes(name)).sort())

  // The SDK would repeat the last value of a closed replica for ever.
  await clusters[0]!.close()
  await reader.collect()
  const later = (await reader.collect()).resourceMetrics.scopeMetrics.flatMap((scope) => scope.metrics)
  const ready = later.find(({ descriptor }) => descriptor.name === 'copycat.member.ready')!
  expect(new Set(ready.dataPoints.map(({ value }) => value))).toEqual(new Set([0, 1]))
})
