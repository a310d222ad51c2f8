import { DistributedMap } from '@copycat/resources-collections'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished } from 'vitest'

const quota = 8 * 2 ** 20
const large = 'x'.repeat(40_000)

/** A cluster with a queue whose workflows store three large steps each. */
async function openWorkflows(size: number) {
  const resources = [DistributedJobQueue, DistributedMap]
  const cluster = await TestCluster.open({ size, resources, maxMemoryBytes: quota, logger: {} })
  onTestFinished(() => cluster.close())

  const client = await cluster.client({ logger: {} })
  const queue = await cluster.until(client.create('/runs', DistributedJobQueue))
  const worker = await cluster.until(
    queue.work(
      async (job) => {
        for (const name of ['a', 'b', 'c']) await job.step(name, () => large)
        return 'done'
      },
      { concurrency: 4 },
    ),
  )

  /** Expects that memory is not reported as low. */
  async function expectRoom(): Promise<void> {
    const { problems } = await cluster.replica(1).health()
    expect(problems.map(({ code }) => code)).not.toContain('COPYCAT_QUOTA')
  }

  /** Runs workflows whose steps take this share of the quota, and returns their ids. */
  async function run(share: number): Promise<number[]> {
    const ids: number[] = []
    while (ids.length * 3 * large.length < share * quota) {
      const added = await cluster.until(queue.addBulk(Array.from({ length: 4 }, () => ({ data: 'run' }))))
      expect(await cluster.until(Promise.all(added.map(({ id }) => queue.result(id))))).toEqual(added.map(() => 'done'))
      await expectRoom()
      ids.push(...added.map(({ id }) => id))
    }
    return ids
  }

  /** The share of the quota that the steps of finished jobs take. */
  async function historyShare(): Promise<number> {
    await cluster.advance(2_000)
    const jobs = await cluster.until(Array.fromAsync(queue.jobs('completed')))
    return jobs.reduce((sum, { steps }) => sum + steps.length * large.length, 0) / quota
  }

  return { cluster, client, queue, worker, run, historyShare, expectRoom }
}

describe('the history of finished workflows', { tags: 'heavy', timeout: 120_000 }, () => {
  it('never fills the quota, and the latest stays, also under a new leader', async () => {
    const { cluster, queue, run, historyShare } = await openWorkflows(3)

    const [first] = await run(2)
    const leader = await cluster.leader()
    await cluster.kill(leader)
    await cluster.leader()
    await cluster.restart(leader)
    const last = (await run(2)).at(-1)!

    expect(await historyShare()).toBeLessThanOrEqual(0.25)
    expect(await historyShare()).toBeGreaterThan(0.15)
    expect(await cluster.until(queue.get(first!))).toMatchObject({ state: 'completed', steps: [] })
    expect((await cluster.until(queue.get(last)))!.steps).toHaveLength(3)
  })

  it.each(['map', 'queue'])('of an idle queue makes way for a growing %s, which still meets the quota', async (kind) => {
    const { cluster, client, worker, run, historyShare, expectRoom } = await openWorkflows(1)
    await run(0.2)
    await cluster.until(worker.close())
    expect(await historyShare()).toBeGreaterThan(0.2)
    expect(cluster.replica(1).server.status.memory!.usedBytes).toBeLessThan(0.1 * quota)

    const map = await cluster.until(client.create('/map', DistributedMap))
    const other = await cluster.until(client.create('/other', DistributedJobQueue))
    let count = 0
    async function growTo(share: number, check?: () => Promise<void>): Promise<void> {
      for (; count * large.length < share * quota; count++) {
        await cluster.until<unknown>(kind === 'map' ? map.set(count, large) : other.add(large))
        await check?.()
      }
    }

    await growTo(0.73, expectRoom)

    expect(await historyShare()).toBe(0)
    await expect(growTo(1)).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })
  })
})
