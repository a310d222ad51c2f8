// Needs `promtool` on the PATH, which comes with Prometheus.
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it } from 'vitest'
import { exporters, type Scrape } from './exporters.ts'

const newPath = temporaryFiles()
const options = { size: 1, resources: [DistributedJobQueue], ioTimeout: 0, logger: {} }

/** The alerts that fire at the last of these scrapes, which are a minute apart. */
function alertsAfter(scrapes: readonly Scrape[]): string[] {
  const names = new Set(scrapes.flatMap((scrape) => [...scrape.keys()]))
  const valuesOf = (series: string): string => scrapes.map((scrape) => scrape.get(series) ?? 'stale').join(' ')

  // promtool lists the samples that it didn't expect.
  const expectation = { expr: 'ALERTS{alertstate="firing"}', eval_time: `${scrapes.length - 1}m`, exp_samples: [] }
  const test = {
    input_series: [...names].map((series) => ({ series, values: valuesOf(series) })),
    promql_expr_test: [expectation],
  }
  const file = newPath()
  const rules = fileURLToPath(new URL('../alerts.example.yml', import.meta.url))
  writeFileSync(file, JSON.stringify({ rule_files: [rules], tests: [{ interval: '1m', ...test }] }))

  const { status, stdout, stderr, error } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' })
  const alerts = Array.from(`${stdout}${stderr}`.matchAll(/alertname="(\w+)"/g), ([, name]) => name!)
  if (status !== 0 && alerts.length === 0) throw error ?? new Error(stdout + stderr)

  return alerts
}

/** Scrapes once a minute, for longer than most rules wait. */
async function record(cluster: TestCluster, scrape: () => Promise<Scrape>, minutes = 20): Promise<Scrape[]> {
  const scrapes: Scrape[] = []
  for (let minute = 0; minute < minutes; minute++) {
    await cluster.advance(60_000)

    // A test cluster keeps its log in memory.
    const series = [...(await scrape())].filter(([name]) => !name.includes('COPYCAT_NOT_DURABLE'))
    scrapes.push(new Map(series))
  }

  return scrapes
}

/** The scrapes with other values for some series. */
function withValues(scrapes: readonly Scrape[], valuesAt: (minute: number) => Record<string, number>): Scrape[] {
  return scrapes.map((scrape, minute) => new Map([...scrape, ...Object.entries(valuesAt(minute))]))
}

describe.each(Object.entries(exporters))('the example alerts with %s', { timeout: 120_000 }, (_name, collect) => {
  it('are quiet for a healthy cluster, also after a problem, a restart and the end of another cluster', async () => {
    const scrape = collect()
    await using cluster = await TestCluster.open({ ...options, size: 3 })
    const client = await cluster.client()
    const jobs = await client.create('/jobs', DistributedJobQueue<number>)
    const other = await TestCluster.open({ ...options, seed: 2 })
    await other.advance(2_000)

    await cluster.until(jobs.add(1))
    await record(cluster, scrape, 3)
    await other.close()
    await cluster.until(jobs.work(() => undefined))
    await cluster.kill(3)
    await record(cluster, scrape, 1)
    await cluster.restart(3)

    expect(alertsAfter(await record(cluster, scrape))).toEqual([])
  })

  it('fire for a queue without workers', async () => {
    const scrape = collect()
    await using cluster = await TestCluster.open(options)
    const client = await cluster.client()
    const jobs = await client.create('/jobs', DistributedJobQueue<number>)

    await jobs.add(1)

    expect(alertsAfter(await record(cluster, scrape))).toEqual(['CopycatProblem'])
  })

  it('fire when the last member has closed, although its process still reports', async () => {
    const scrape = collect()
    await using cluster = await TestCluster.open(options)
    const before = await record(cluster, scrape, 2)

    await cluster.until(cluster.replica(1).close())

    expect(alertsAfter([...before, ...(await record(cluster, scrape))])).toEqual(['CopycatDown'])
  })
})

describe('the example alerts', () => {
  const member = 'copycat_cluster_id="shop",copycat_member_id="1"'
  const healthy = withValues(
    Array.from({ length: 70 }, (): Scrape => new Map()),
    () => ({
      [`copycat_member_info{${member},copycat_version="2.0.0"}`]: 1,
      [`copycat_member_ready{${member}}`]: 1,
    }),
  )

  it('ignore the series that OpenTelemetry keeps at 0', () => {
    const unborn = 'copycat_cluster_id="",copycat_member_id="1",job="shop"'
    const leftOver = {
      [`copycat_member_ready{${unborn}}`]: 0,
      [`copycat_member_info{${unborn}}`]: 0,
      [`copycat_certificate_validity_days{${unborn}}`]: 0,
      [`copycat_member_ready{${member},instance="ran the member before"}`]: 0,
      [`copycat_member_info{${member},instance="ran the member before",copycat_version="1.0.0"}`]: 0,
      [`copycat_client_operation_rate{${member},copycat_client_name="no longer limited"}`]: 5,
      [`copycat_client_operation_limit{${member},copycat_client_name="no longer limited"}`]: 0,
    }

    expect(alertsAfter(withValues(healthy, () => leftOver))).toEqual([])
  })

  it('fire for a member that is not ready', () => {
    const scrapes = withValues(healthy, () => ({ [`copycat_member_ready{${member}}`]: 0 }))

    expect(alertsAfter(scrapes)).toEqual(['CopycatMemberNotReady'])
  })

  it.each([
    { minutes: 125, waiting: 3, paused: 1, alerts: ['CopycatQueueStaysPaused'] },
    { minutes: 115, waiting: 3, paused: 1, alerts: [] },
    { minutes: 125, waiting: 0, paused: 1, alerts: [] },
    { minutes: 125, waiting: 3, paused: 0, alerts: [] },
  ])('are $alerts after $minutes minutes with $waiting jobs and paused at $paused', ({ minutes, waiting, paused, alerts }) => {
    const stat = (name: string): string => `copycat_resource_stat{${member},copycat_resource_path="/jobs",copycat_stat="${name}"}`
    const quiet = Array.from({ length: minutes }, () => healthy[0]!)

    const scrapes = withValues(quiet, () => ({ [stat('waiting')]: waiting, [stat('paused')]: paused }))

    expect(alertsAfter(scrapes)).toEqual(alerts)
  })

  it('wait out the ten minutes before an upgrade', () => {
    const pending = `copycat_problem_count{${member},error_type="COPYCAT_UPGRADE_PENDING"}`

    const scrapes = withValues(healthy, (minute) => (minute >= 57 ? { [pending]: 1 } : {}))

    expect(alertsAfter(scrapes)).toEqual([])
  })

  it.each([
    { blocks: 'every minute', count: (minute: number) => minute, alerts: ['CopycatEventLoopBlocked'] },
    { blocks: 'every third minute', count: (minute: number) => Math.floor(minute / 3), alerts: ['CopycatEventLoopBlocked'] },
    { blocks: 'once', count: (minute: number) => Number(minute >= 66), alerts: [] },
  ])('are $alerts if the event loop is blocked for 8 s $blocks', ({ count, alerts }) => {
    const bucket = (bound: string): string => `copycat_event_loop_delay_seconds_bucket{le="${bound}",${member}}`

    const scrapes = withValues(healthy, (minute) => {
      const punctual = 400 * minute
      const all = punctual + count(minute)
      return { [bucket('0.002')]: punctual, [bucket('5')]: punctual, [bucket('10')]: all, [bucket('+Inf')]: all }
    })

    expect(alertsAfter(scrapes)).toEqual(alerts)
  })
})
