import { hasSubscribers } from 'node:diagnostics_channel'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { Serializer } from '@copycat/serializer'
import { TestCluster } from '@copycat/testing'
import { Registry } from '@prometheus-io/client'
import { describe, expect, it } from 'vitest'
import { collectMetrics } from '../src/index.ts'
import { jobsChannel } from '../src/job-events.ts'
import { exporters, type Scrape } from './exporters.ts'

const options = { size: 1, resources: [DistributedJobQueue], ioTimeout: 0 }

/** The number of attempts, or their seconds, by queue and outcome. */
function attemptsIn(scrape: Scrape, part: 'count' | 'sum' = 'count'): Record<string, number> {
  const name = `copycat_job_attempt_duration(?:_seconds)?_${part}`
  const pattern = `^${name}{copycat_resource_path="(.*)",copycat_job_outcome="(\\w+)"[,}]`
  const found = [...scrape].flatMap(([series, value]) => {
    const labels = new RegExp(pattern).exec(series)?.slice(1)
    return labels === undefined ? [] : [[labels.join(' '), value] as const]
  })

  return Object.fromEntries(found)
}

describe.each(Object.entries(exporters))('the attempts of jobs in %s', (_name, collect) => {
  it('are counted by queue and outcome', async () => {
    const scrape = collect()
    await using cluster = await TestCluster.open(options)
    const client = await cluster.client({ logger: {} })
    const mails = await client.create('/mails', DistributedJobQueue<number>)

    await mails.work(({ data: failures, attempt }) => {
      if (attempt <= failures) throw new Error('on purpose')
    })
    await mails.addBulk([0, 1, 2].map((data) => ({ data })))
    await cluster.advance(60_000)

    expect(attemptsIn(await scrape())).toEqual({ '/mails completed': 3, '/mails failed': 3 })
  })

  it('take as long as their handler', async () => {
    const scrape = collect()
    await using cluster = await TestCluster.open(options)
    const client = await cluster.client()
    const mails = await client.create('/mails', DistributedJobQueue<number>)
    let finish = (): void => undefined
    await mails.work(() => new Promise<void>((resolve) => (finish = resolve)))

    await mails.add(1)
    await cluster.advance(3_000)
    finish()
    await cluster.advance(1_000)

    expect(attemptsIn(await scrape(), 'sum')).toEqual({ '/mails completed': expect.closeTo(3, 1) as number })
  })
})

describe('the attempts of jobs', () => {
  it('include those whose data cannot be decoded', async () => {
    class Mail {}
    const scrape = exporters['Prometheus']!()
    await using cluster = await TestCluster.open(options)
    const producer = await cluster.client({ serializer: new Serializer().register(Mail, { id: 1 }) })
    const worker = await cluster.client({ logger: {} })
    const outbox = await producer.create('/mails', DistributedJobQueue<Mail>)
    const inbox = await worker.create('/mails', DistributedJobQueue)

    await outbox.add(new Mail(), { attempts: 1 })
    await inbox.work(() => undefined)
    await cluster.advance(1_000)

    expect(attemptsIn(await scrape())).toEqual({ '/mails failed': 1 })
  })

  it('share one series beyond the first 100 queues', { tags: 'heavy' }, async () => {
    const scrape = exporters['Prometheus']!()
    await using cluster = await TestCluster.open(options)
    const client = await cluster.client()

    for (let customer = 0; customer < 103; customer++) {
      const queue = await client.create(`/customers/${customer}`, DistributedJobQueue<number>)
      await queue.work(() => undefined)
      await queue.add(customer)
    }
    await cluster.advance(1_000)

    const attempts = attemptsIn(await scrape())
    expect(Object.keys(attempts)).toHaveLength(101)
    expect(attempts).toMatchObject({ '/customers/0 completed': 1, '(other queues) completed': 3 })
  })

  it('are measured only while somebody collects them', () => {
    const listener = collectMetrics({ register: new Registry() })
    const whileCollected = hasSubscribers(jobsChannel)

    listener.close()

    expect({ whileCollected, afterwards: hasSubscribers(jobsChannel) }).toEqual({ whileCollected: true, afterwards: false })
  })
})
