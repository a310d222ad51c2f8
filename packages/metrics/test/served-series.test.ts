// @module-tag lengthy
import { channel } from 'node:diagnostics_channel'
import { readFileSync } from 'node:fs'
import { metricsChannel } from '@copycat/utils'
import type { StatusMetrics } from '@copycat/utils/internal'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'
import { parser } from '@prometheus-io/lezer-promql'
import { describe, expect, it } from 'vitest'
import { parse as parseYaml } from 'yaml'
import { exporters } from './exporters.ts'

const packageFile = (name: string): string => readFileSync(new URL(`../${name}`, import.meta.url), 'utf8')
const { groups } = parseYaml(packageFile('alerts.example.yml')) as { groups: { rules: { expr: string }[] }[] }
const { panels } = JSON.parse(packageFile('dashboard.example.json')) as { panels: { targets?: { expr: string }[] }[] }

const queries = [...groups.flatMap(({ rules }) => rules), ...panels.flatMap(({ targets = [] }) => targets)].map(({ expr }) =>
  expr.replaceAll('$__rate_interval', '1m'),
)

/** The patterns of the metric names in a query, and the labels that it selects or groups by. */
function partsOf(query: string): { names: string[]; labels: string[] } {
  const names = Array.from(query.matchAll(/__name__=~"([^"]+)"/g), ([, pattern]) => pattern!)
  const labels: string[] = []
  parser.parse(query).iterate({
    enter: ({ type, from, to }) => {
      if (type.name === 'Identifier') names.push(query.slice(from, to))
      if (type.name === 'LabelName') labels.push(query.slice(from, to))
    },
  })

  // Prometheus adds these itself.
  return { names, labels: labels.filter((label) => label !== '__name__' && label !== 'job') }
}

function publish(event: object): void {
  channel(metricsChannel).publish({ cluster: 'shop', member: 9, ...event })
}

const usage = { used: 1, limit: 2 }
const quietMember: StatusMetrics = {
  state: 'leader',
  version: '1.0.0',
  isReady: true,
  canWrite: true,
  problems: [],
  clients: [],
  resourceTypes: [],
}

/** Reports what a single, healthy member never does. */
function publishRareEvents(): void {
  const client = {
    client: 'web',
    operationsPerSecond: 1,
    connections: 1,
    busiest: [{ name: 'box/1', operationsPerSecond: 1 }],
    limits: { maxOperationsPerSecond: 10 },
    sessions: usage,
    resultBytes: usage,
    eventBytes: usage,
  }
  const memory = {
    usedBytes: 1,
    quotaBytes: 2,
    isOverQuota: false,
    resources: [{ path: '/a', sizeBytes: 1, isOverQuota: false }],
  }
  const lags = [{ member: 2, entries: 1 }]

  publish({
    type: 'status',
    status: { ...quietMember, problems: ['COPYCAT_QUOTA'], certificateDays: 9, clients: [client], memory, lags },
  })
  publish({ type: 'refusal', code: 'COPYCAT_OVERLOADED' })
}

describe.each(Object.entries(exporters))('what %s serves', (_name, collect) => {
  it('has every metric and label that the example alerts and the dashboard ask for', async () => {
    const scrape = collect()
    await using cluster = await TestCluster.open({ size: 1, resources: [DistributedJobQueue] })
    const client = await cluster.client()
    const jobs = await client.create('/jobs', DistributedJobQueue<number>)
    await jobs.work(() => undefined)
    await jobs.add(1)
    await cluster.advance(2_000)
    publishRareEvents()

    const served = [...(await scrape()).keys()]

    const missing = queries.flatMap((query) => {
      const { names, labels } = partsOf(query)
      const found = names.map((name) => served.filter((series) => new RegExp(`^${name}\\{`).test(series)))
      const hasLabel = (label: string): boolean => found.flat().some((series) => new RegExp(`[{,]${label}="`).test(series))
      return [...names.filter((_, at) => found[at]!.length === 0), ...labels.filter((label) => !hasLabel(label))]
    })
    expect(queries.length).toBeGreaterThan(50)
    expect(missing).toEqual([])
  })

  it('shows the backlog of a new queue after thousands of others have come and gone', async () => {
    const scrape = collect()
    const publishQueues = (paths: string[], waiting: number): void => {
      const resources = paths.map((path) => ({ path, stats: { waiting } }))
      publish({
        type: 'status',
        status: { ...quietMember, resourceTypes: [{ type: 'job-queue', count: paths.length, resources }] },
      })
    }
    for (const round of [1, 2, 3]) {
      publishQueues(
        Array.from({ length: 800 }, (_, at) => `/old-${round}-${at}`),
        1,
      )
      await scrape()
    }

    publishQueues(['/new'], 5_000)

    const backlogs = [...(await scrape())].filter(([series]) => /^copycat_resource_stat\{.*copycat_stat="waiting"/.test(series))
    expect(backlogs.map(([, value]) => value)).toContain(5_000)
  })
})
