import { TestCluster } from '@copycat/testing'
import { CopycatReplica } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { Registry } from '@prometheus-io/client'
import { expect, it, onTestFinished } from 'vitest'
import { collectMetrics } from '../src/index.ts'

/** @returns a function that lists the members with their states, and whether they know their cluster. */
function watchStates(): () => Promise<string[]> {
  const register = new Registry()
  const listener = collectMetrics({ register })
  onTestFinished(() => listener.close())
  return async () => {
    const { values } = await register.getSingleMetric('copycat_member_state')!.get()
    return values
      .filter(({ value }) => value === 1)
      .map(({ labels: { copycat_member_id: id, copycat_member_state: state, copycat_cluster_id: cluster } }) =>
        cluster === '' ? `${id} ${state} without a cluster` : `${id} ${state}`,
      )
      .sort()
  }
}

it(
  'a member has metrics while it waits for the other initial member, and none without a cluster afterwards',
  { tags: 'heavy' },
  async () => {
    const states = watchStates()
    const network = new LocalNetwork()
    const members = [1, 2].map((id) => ({ id, host: `member-${id}`, port: 1 }))
    const open = (memberId: number): Promise<CopycatReplica> => {
      const storage = new Storage({ level: 'MEMORY' })
      const transport = new LocalTransport({ network })
      const replica = new CopycatReplica({ memberId, members, resources: [DistributedMap], transport, storage, logger: {} })
      onTestFinished(() => replica.close())
      return replica.open()
    }

    const first = open(1)
    await expect.poll(states).toEqual(['1 starting without a cluster'])

    await Promise.all([first, open(2)])
    await expect.poll(async () => (await states()).join()).toMatch(/^1 (leader|follower),2 (leader|follower)$/)
  },
)

it('a member that was removed has no metrics, so that it does not count as failed', async () => {
  const states = watchStates()
  await using cluster = await TestCluster.open({ size: 3, resources: [DistributedMap] })
  const leader = await cluster.leader()
  const [removed, kept] = cluster.members.filter((id) => id !== leader)
  const { server } = cluster.replica(removed!)
  await cluster.until(cluster.replica(leader).server.cluster.remove(removed!))

  await cluster.advance(3_000)

  expect(server.state).toBe('failed')
  expect(await states()).toEqual([`${leader} leader`, `${kept} follower`].sort())
})
