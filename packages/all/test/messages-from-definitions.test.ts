// @module-tag lengthy
import { ResourceClient } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { settled } from '@copycat/resource-manager/test/worlds'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { TestCluster } from '@copycat/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { defineResource, DistributedJobQueue, UnrecoverableError } from '../src/index.ts'

const hour = 3_600_000

const Releases = DistributedJobQueue<string, string, { decided: { by: string } }>

const Approvals = defineResource({
  name: 'approvals',
  state: { decisions: 0 },
  uses: { releases: { path: '/releases', type: Releases } },
  timers: {
    expire(c, key) {
      c.state.decisions += 1
      c.uses.releases.send({ key }, 'decided', { by: 'the deadline' })
    },
  },
  commands: {
    request(c, key: string) {
      c.uses.releases.add(key, { key })
      c.timers.expire.set(key, { after: 5_000 })
    },
    requestAndReserve(c, key: string) {
      c.uses.releases.add(key, { key, keyTtl: 60_000 })
      c.timers.expire.set(key, { after: 5_000 })
    },
    approve(c, { key, by }: { key: string; by: string }) {
      c.state.decisions += 1
      c.timers.expire.cancel(key)
      c.uses.releases.send({ key }, 'decided', { by })
    },
  },
  queries: { decisions: (c) => c.state.decisions },
})

async function open({ failures = 0 } = {}) {
  const warnings: string[] = []
  const logger = { warn: (line: string) => void warnings.push(line) }
  const cluster = await TestCluster.open({ resources: [Approvals, DistributedJobQueue], logger })
  onTestFinished(() => cluster.close())
  const client = await cluster.client()
  const releases = await client.create('/releases', Releases)
  const approvals = await client.create('/approvals', Approvals)

  const decided: string[] = []
  let attempts = 0
  await releases.work(async (job) => {
    if (++attempts <= failures) throw new UnrecoverableError('a typo')

    const { value } = await job.waitForMessage('decision', 'decided')
    decided.push(`${job.data} by ${value.by}`)
    return value.by
  })
  return { cluster, client, approvals, releases, decided, warnings }
}

it('a command and a timer send messages to the jobs that wait for them', async () => {
  const { cluster, approvals, decided } = await open()
  await approvals.request('a')
  await approvals.request('b')
  await cluster.advance(1_000)

  await approvals.approve({ key: 'a', by: 'ada' })
  await cluster.advance(10_000)

  expect(decided).toEqual(['a by ada', 'b by the deadline'])
})

it('a command sends a message to the job that an earlier command of its transaction has added', async () => {
  const { cluster, client, approvals, decided } = await open()

  await client.transaction((t) => {
    t.on(approvals).request('a')
    t.on(approvals).approve({ key: 'a', by: 'ada' })
  })
  await cluster.advance(10_000)

  expect(decided).toEqual(['a by ada'])
})

it('a command whose message finds no job changes nothing', async () => {
  const { approvals } = await open()

  const refusal = { code: 'COPYCAT_JOB_NOT_FOUND', outcome: 'not-applied' }
  await expect(approvals.approve({ key: 'none', by: 'ada' })).rejects.toMatchObject(refusal)
  expect(await approvals.decisions()).toBe(0)
})

it("a timer's message to a job that is gone is reported, and doesn't reach the next job with its key", async () => {
  const { cluster, approvals, releases, warnings } = await open()
  await approvals.request('v1')
  await releases.send({ key: 'v1' }, 'decided', { by: 'ada' })
  await cluster.advance(6_000)

  const { id } = await releases.add('v1', { key: 'v1' })
  await cluster.advance(120_000)

  expect([await approvals.decisions(), (await releases.get(id))?.state]).toEqual([1, 'delayed'])
  expect(warnings.join()).toContain("the message 'decided' was dropped, because the job with the key 'v1' does not exist")
})

it.each(['request', 'requestAndReserve'] as const)(
  "a timer's message to a failed job is there when the job is retried (%s)",
  async (request) => {
    const { cluster, approvals, releases, decided, warnings } = await open({ failures: 1 })
    await approvals[request]('v1')
    await cluster.advance(10_000)
    expect(await releases.counts()).toMatchObject({ failed: 1 })

    await releases.retryAll()
    await cluster.advance(1_000)

    expect(decided).toEqual(['v1 by the deadline'])
    expect(warnings.join()).not.toContain('dropped')
  },
)

it("a failed job doesn't get the message for a later job with its key", async () => {
  const { cluster, approvals, releases, decided } = await open({ failures: 1 })
  const failed = await releases.add('old', { key: 'v1' })
  await cluster.advance(1_000)
  await approvals.request('v1')
  await releases.send({ key: 'v1' }, 'decided', { by: 'ada' })
  await cluster.advance(10_000)

  await releases.retry(failed.id)
  await cluster.advance(1_000)

  expect([decided, (await releases.get(failed.id))?.state]).toEqual([['v1 by ada'], 'delayed'])
})

it("a transaction's message goes to the job that it adds, and not to a failed one with that key", async () => {
  const { cluster, client, approvals, releases, decided } = await open({ failures: 1 })
  await releases.add('old', { key: 'v1' })
  await cluster.advance(1_000)

  await client.transaction((t) => {
    t.on(approvals).request('v1')
    t.on(approvals).approve({ key: 'v1', by: 'ada' })
  })
  await cluster.advance(1_000)

  expect(decided).toEqual(['v1 by ada'])
})

const Deadlines = defineResource({
  name: 'deadlines',
  state: {},
  uses: { releases: { path: '/releases', type: Releases } },
  timers: {
    decide: (c, key) => c.uses.releases.send({ key }, 'decided', { by: 'the timer' }, { step: 'decision' }),
  },
  commands: {
    begin(c, { key, isByDate, delay }: { key: string; isByDate: boolean; delay: number }) {
      c.uses.releases.add(key, { key })
      c.timers.decide.set(key, isByDate ? { at: c.now + delay } : { after: delay })
    },
  },
})

it('after time off, a timer beats a timeout only if it was due first', async () => {
  const cluster = await TestCluster.open({ size: 1, resources: [Deadlines, DistributedJobQueue], logger: { warn() {} } })
  onTestFinished(() => cluster.close())
  const start = async () => {
    const releases = await cluster.replica(1).create('/releases', Releases)
    await releases.work(
      async (job) => (await job.waitForMessage('decision', 'decided', { timeout: 4 * hour }))?.value.by ?? 'the timeout',
    )
    return releases
  }

  await start()
  const deadlines = await cluster.replica(1).create('/deadlines', Deadlines)
  for (const isByDate of [false, true])
    for (const hours of [2, 6]) await deadlines.begin({ key: `${isByDate} ${hours}`, isByDate, delay: hours * hour })
  await cluster.advance(1_000)

  await cluster.kill(1)
  await cluster.advance(10 * hour)
  await cluster.restart(1)
  const releases = await cluster.until(start())
  await cluster.advance(5_000)

  const { jobs } = await releases.list('completed')
  expect(Object.fromEntries(jobs.map(({ key, result }) => [key, result]))).toEqual({
    'false 2': 'the timer',
    'true 2': 'the timer',
    'false 6': 'the timeout',
    'true 6': 'the timeout',
  })
})

it.each([
  [5, 'the timer'],
  [65, 'the timeout'],
])('after time off, a wait gives a leader that needs %d s for its timers a minute, and ends by %s', async (seconds, winner) => {
  const createManager = () => new ResourceManager([Deadlines, DistributedJobQueue])
  const cluster = new StateMachineCluster(createManager())
  const copycat = new ResourceClient(new StateMachineClient(cluster), new Serializer())
  const releases = await copycat.create('/releases', Releases)
  const deadlines = await copycat.create('/deadlines', Deadlines)
  await releases.work(
    async (job) => (await job.waitForMessage('decision', 'decided', { timeout: 4 * hour }))?.value.by ?? 'the timeout',
  )
  await deadlines.begin({ key: 'v1', isByDate: true, delay: 2 * hour })
  await settled()

  vi.spyOn(cluster.runtime.preparer!, 'dueTimers').mockReturnValue([])
  cluster.switchOffFor(10 * hour)
  for (let second = 0; second < seconds; second++) {
    await settled()
    cluster.advance(1_000)
  }

  // The next leader knows from its snapshot when the timer was due.
  await settled()
  cluster.restart(createManager())
  cluster.advance(1_000)
  await settled()

  expect((await releases.list('completed')).jobs).toMatchObject([{ result: winner }])
})
