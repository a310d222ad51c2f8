// @module-tag heavy
import { DistributedJobQueue } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it, onTestFinished } from 'vitest'
import { approve, openRollouts } from './rollout.ts'

const day = 86_400_000

/** A fleet at version 1, and two instances that roll version 2 out. */
async function startRollout(count: number, { size = 1, isBroken = (_device: string): boolean => false } = {}) {
  const cluster = await TestCluster.open({ size, resources: [DistributedJobQueue], logger: { warn() {}, error: console.error } })
  onTestFinished(() => cluster.close())

  const devices = Array.from({ length: count }, (_, number) => `device ${number}`)
  const versions = new Map(devices.map((device) => [device, '1']))
  const gate = { installs: 0, limit: Infinity, ...Promise.withResolvers<void>() }
  const install = async (device: string, version: string): Promise<void> => {
    if (version === '2' && isBroken(device)) throw new Error('the disk is full')
    if (version === '2' && ++gate.installs >= gate.limit) await gate.promise
    versions.set(device, version)
  }

  const instances = [await cluster.client(), await cluster.client()] as const
  const rollouts = await openRollouts(instances[0], install)
  await openRollouts(instances[1], install)
  const { id } = await rollouts.add({ devices, version: '2', previous: '1' }, { name: 'rollout' })

  return {
    ...{ cluster, instances, rollouts, id },
    countAt: (version: string) => [...versions.values()].filter((each) => each === version).length,
    /** Lets the installs that are held finish, and holds the updates from this number on, before they change their devices. */
    holdAt(limit: number): void {
      gate.resolve()
      Object.assign(gate, { limit }, Promise.withResolvers())
    },
    report: () => cluster.until(rollouts.result(id), 300_000),
    /** The reports of the rollbacks, once they have all finished. */
    async rollbacks(): Promise<unknown[]> {
      const { cleanups = [] } = (await rollouts.get(id))!
      return cluster.until(Promise.all(cleanups.map((cleanup) => rollouts.result(cleanup.id!))), 300_000)
    },
  }
}

it('reaches each of 10,000 devices and counts it once, although the leader and a worker die', { timeout: 120_000 }, async () => {
  const { cluster, instances, rollouts, id, countAt, holdAt, report } = await startRollout(10_000, {
    size: 3,
    isBroken: (device) => device === 'device 4711',
  })
  holdAt(1_500)
  for (const share of [0.1, 1]) await approve(rollouts, id, share, 'ada')
  await cluster.advance(1_000)

  await cluster.kill(await cluster.leader())
  holdAt(5_000)
  await cluster.advance(5_000)
  expect((await rollouts.counts()).active).toBe(200)

  await cluster.kill(instances[1])
  holdAt(Infinity)

  expect(await report()).toEqual({ succeeded: 9_999, failed: ['device 4711'] })
  expect(countAt('2')).toBe(9_999)
  expect((await rollouts.get(id))!.children).toMatchObject({ total: 10_000, completed: 9_999, failed: 1 })
})

it('rolls back if nobody approves within 30 days', async () => {
  const { cluster, rollouts, id, countAt, report, rollbacks } = await startRollout(10_000)
  await cluster.advance(1_000)

  await cluster.advance(30 * day - 60_000)
  expect({ waitsFor: (await rollouts.get(id))!.waitsFor?.names, updated: countAt('2') }).toEqual({
    waitsFor: ['approve'],
    updated: 100,
  })

  await expect(report()).rejects.toThrow('nobody has approved stage 0.1')
  expect(await rollbacks()).toEqual([{ succeeded: 100, failed: [] }])
  expect(countAt('2')).toBe(0)
})

it("refuses a second approval of a stage, which doesn't approve the next one", async () => {
  const { cluster, rollouts, id, countAt } = await startRollout(200)
  await approve(rollouts, id, 0.1, 'ada')
  await expect(approve(rollouts, id, 0.1, 'grace')).rejects.toMatchObject({ code: 'COPYCAT_WAIT_OVER' })

  await cluster.advance(1_000)
  await expect(approve(rollouts, id, 0.1, 'grace')).rejects.toMatchObject({ code: 'COPYCAT_WAIT_OVER' })
  await cluster.advance(1_000)

  expect(countAt('2')).toBe(20)
})

it('rolls back if it is cancelled, also the devices whose installs were still running', async () => {
  const { cluster, rollouts, id, countAt, holdAt, rollbacks } = await startRollout(3_000)
  holdAt(280)
  for (const share of [0.1, 1]) await approve(rollouts, id, share, 'ada')
  await cluster.advance(1_000)

  await rollouts.cancel(id)
  await cluster.advance(5_000)
  holdAt(Infinity)

  expect(await rollbacks()).toEqual([270, 30].map((succeeded) => ({ succeeded, failed: [] })))
  expect(countAt('2')).toBe(0)
})

it('rolls back by itself if too many devices fail', async () => {
  const { countAt, report, rollbacks } = await startRollout(1_000, { isBroken: (device) => device === 'device 3' })

  await expect(report()).rejects.toThrow('1 of 10 installs failed')
  expect(await rollbacks()).toEqual([{ succeeded: 10, failed: [] }])
  expect(countAt('2')).toBe(0)
})
