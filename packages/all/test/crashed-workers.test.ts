// @module-tag lengthy
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { type Copycat, DistributedJobQueue } from '../src/index.ts'

const memberAfter = (id: number): number => (id % 3) + 1

async function open(size: number) {
  const cluster = await TestCluster.open({ size, resources: [DistributedJobQueue] })
  onTestFinished(() => cluster.close())

  const ran: number[] = []
  const work = async (copycat: Copycat): Promise<DistributedJobQueue<number>> => {
    const queue = await cluster.until(copycat.create('/jobs', DistributedJobQueue<number>))
    await cluster.until(queue.work(({ data }) => void ran.push(data), { concurrency: 5 }))
    return queue
  }

  const addFour = async (queue: DistributedJobQueue<number>): Promise<void> => {
    for (const data of [1, 2, 3, 4]) await cluster.until(queue.add(data, { atMostOnce: true }))
    await cluster.advance(100)
  }

  return { cluster, ran, work, addFour }
}

describe('a crashed worker', () => {
  it.each([
    { place: 'the leader', atLeader: true, inClient: false },
    { place: 'a follower', atLeader: false, inClient: false },
    { place: "the leader's client", atLeader: true, inClient: true },
    { place: "a follower's client", atLeader: false, inClient: true },
  ])('gets no jobs if it ran in $place', async ({ atLeader, inClient }) => {
    const { cluster, ran, work, addFour } = await open(3)
    const leader = await cluster.leader()
    const member = atLeader ? leader : memberAfter(leader)
    const { address } = cluster.replica(member).server
    const client = inClient ? await cluster.client({ strategy: () => [address] }) : undefined
    await work(client ?? cluster.replica(member))
    const queue = await work(cluster.replica(memberAfter(member)))

    await cluster.kill(client ?? member)
    await cluster.advance(50)
    await addFour(queue)

    expect(ran).toEqual([1, 2, 3, 4])
  })

  it.each([[[1]], [[1, 2, 3]]])(
    'gets no jobs after members %j restart, not even those that fell due meanwhile',
    { tags: 'heavy' },
    async (ids) => {
      const { cluster, ran, work, addFour } = await open(ids.length)
      const oldQueue = await work(cluster.replica(1))
      await cluster.until(oldQueue.add(0, { delay: 20_000, atMostOnce: true }))

      for (const id of ids.toReversed()) await cluster.kill(id)
      await cluster.advance(60_000)
      await cluster.restart(...ids)

      const queue = await work(cluster.replica(1))
      await cluster.advance(1_500)
      await addFour(queue)

      expect(ran).toEqual([0, 1, 2, 3, 4])
    },
  )
})

it('a worker that has outlived a restart of the cluster gets jobs again', async () => {
  const { cluster, ran, work, addFour } = await open(1)
  const client = await cluster.client()
  const queue = await work(client)

  await cluster.kill(1)
  await cluster.restart(1)
  await addFour(queue)

  expect(ran).toEqual([1, 2, 3, 4])
})
