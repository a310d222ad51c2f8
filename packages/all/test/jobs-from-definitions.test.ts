// @module-tag lengthy
import { copycatCode } from '@copycat/state-machine/runtime'
import { TestCluster, type TestClusterOptions } from '@copycat/testing'
import { expect, it, onTestFinished } from 'vitest'
import { allResources, defineResource, DistributedAtomicLong, DistributedJobQueue, DistributedMap } from '../src/index.ts'

const Builds = defineResource({
  name: 'builds',
  state: { started: 0 },
  uses: {
    work: { path: '/work', type: DistributedJobQueue<{ name: string }> },
    names: { path: '/names', type: DistributedMap<string, number> },
    total: { path: '/total', type: DistributedAtomicLong },
  },
  timers: { start: (c, name) => c.uses.work.add({ name }) },
  commands: {
    start(c, name: string) {
      c.state.started += 1
      c.uses.work.add({ name }, { key: 'build', delay: name === 'later' ? 5_000 : 0 })
    },
    add: (c, name: string) => c.uses.work.add({ name }),
    approve: (c, by: string) => c.uses.work.send({ key: 'build' }, 'approve', by),
    plan: (c, name: string) => c.timers.start.set(name, { after: 1_000 }),
    record(c, name: string) {
      c.uses.names.set(name, 1)
      c.uses.total.increment()
    },
  },
  queries: { started: (c) => c.state.started },
})

const resources = [...allResources, Builds]

async function openCluster(options: Partial<TestClusterOptions> = {}) {
  const cluster = await TestCluster.open({ resources, ...options })
  onTestFinished(() => cluster.close())
  return cluster
}

async function connect(cluster: TestCluster) {
  const client = await cluster.client()
  const builds = await client.create('/builds', Builds)
  return { cluster, client, builds, work: await client.create('/work', DistributedJobQueue<{ name: string }>) }
}

it('a worker gets the jobs that commands and timers add, with their options', async () => {
  const { cluster, builds, work } = await connect(await openCluster())
  const names: string[] = []
  await work.work((job) => void names.push(job.data.name))

  await builds.start('later')
  await builds.start('duplicate')
  await builds.plan('timer')
  await cluster.advance(3_000)
  expect(names).toEqual(['timer'])

  await cluster.advance(4_000)
  expect(names).toEqual(['timer', 'later'])
})

it('a command can send a message to a job, and fails once that job is gone', async () => {
  const { builds, work } = await connect(await openCluster())
  await work.work(async (job) => (await job.waitForMessage('approval', 'approve')).value)
  const { id } = await work.add({ name: 'release' }, { key: 'build' })

  await builds.approve('ada')

  expect(await work.result(id)).toBe('ada')
  await expect(builds.approve('grace')).rejects.toMatchObject({ code: 'COPYCAT_JOB_NOT_FOUND', outcome: 'not-applied' })
})

it('a command can add the successor of the job that its transaction completes, under the same key', async () => {
  const { cluster, client, builds, work } = await connect(await openCluster())
  const names: string[] = []
  await work.work(async (job) => {
    names.push(job.data.name)
    if (job.data.name === 'second') return

    await client.transaction((t) => {
      t.on(builds).start('second')
      t.on(work).complete(job)
    })
  })

  await builds.start('first')
  await cluster.advance(1_000)

  expect(names).toEqual(['first', 'second'])
})

it('the commands of a transaction can write to the same key of a map, and to the same counter', async () => {
  const { client, builds } = await connect(await openCluster())
  const names = await client.create('/names', DistributedMap)
  const total = await client.create('/total', DistributedAtomicLong)

  await client.transaction((t) => ['a', 'a', 'b'].forEach((name) => t.on(builds).record(name)))

  expect({ names: await names.size(), total: Number(await total.get()) }).toEqual({ names: 2, total: 3 })
})

it("the jobs of a transaction's handlers keep the order of its commands, across resources", async () => {
  const { cluster, client, builds, work } = await connect(await openCluster())
  const others = await client.create('/other-builds', Builds)
  const names: string[] = []

  await client.transaction((t) => [builds, others, builds].forEach((resource, at) => t.on(resource).add(`job ${at}`)))
  await work.work(({ data }) => void names.push(data.name))
  await cluster.advance(1_000)

  expect(names).toEqual(['job 0', 'job 1', 'job 2'])
})

it('a queue that is over quota fails the command, and the timer is reported until there is room', { tags: 'heavy' }, async () => {
  const { cluster, builds, work } = await connect(await openCluster({ size: 1, maxMemoryBytes: 4 * 2 ** 20 }))
  const problems = async (): Promise<string[]> => (await cluster.replica(1).health()).problems.map(({ code }) => code)
  const fill = async (): Promise<void> => {
    for (let count = 0; count < 200; count++) await cluster.until(work.add({ name: 'x'.repeat(50_000) }))
  }
  await expect(fill()).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })

  await expect(builds.start('a')).rejects.toMatchObject({ code: 'COPYCAT_QUOTA', outcome: 'not-applied' })
  await builds.plan('timer')
  await cluster.advance(3_000)
  expect(await builds.started()).toBe(0)
  expect(await problems()).toContain('COPYCAT_TIMER_FAILED')

  await work.work((job) => job.data.name === 'timer' || undefined)
  await work.configure({ retention: { completed: { count: 1 } } })
  await cluster.advance(60_000)
  expect(await problems()).toEqual([])
  expect((await work.list('completed')).jobs).toMatchObject([{ data: { name: 'timer' } }])
})

it('a handler cannot add a job before the switch to revision 3', async () => {
  const { revision } = copycatCode
  Object.assign(copycatCode, { revision: 2 })
  const cluster = await openCluster({ upgradeAfter: Infinity }).finally(() => Object.assign(copycatCode, { revision }))
  for (const id of cluster.members) await cluster.update(id, resources)
  const { builds, work } = await connect(cluster)

  await expect(builds.start('a')).rejects.toThrow('switched to revision 3')
  await builds.plan('timer')
  await cluster.advance(3_000)
  expect({ started: await builds.started(), ...(await work.counts()) }).toMatchObject({ started: 0, waiting: 0 })

  await cluster.until(cluster.replica(1).server.cluster.upgrade())
  await cluster.advance(20_000)
  expect(await work.counts()).toMatchObject({ waiting: 1 })
})
