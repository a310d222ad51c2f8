import { ResourceManager } from '@copycat/resource-manager'
import { createFixture } from '@copycat/resource-manager/testing'
import { describe, expect, it } from 'vitest'
import { defineResource } from '../src/index.ts'

const minute = 60_000

const Alarms = defineResource({
  name: 'alarms',
  state: { rung: [] as string[] },
  timers: { ring: (c, name) => void (c.state.rung = [...c.state.rung, name]) },
  commands: { set: (c, { name, after }: { name: string; after: number }) => c.timers.ring.set(name, { after }) },
  queries: { rung: (c) => c.state.rung },
})

async function openWithTimers() {
  const { cluster, parties } = await createFixture(Alarms)
  const alarms = parties[0]!.resource
  for (const [name, minutes] of Object.entries({ second: 50, third: 70, first: 20 }))
    await alarms.set({ name, after: minutes * minute })
  return { cluster, alarms }
}

describe('while the cluster is off', () => {
  it("a timer's delay passes, and overdue timers fire in their order", async () => {
    const { cluster, alarms } = await openWithTimers()

    cluster.switchOffFor(60 * minute)
    cluster.advance(9 * minute)
    expect(await alarms.rung()).toEqual(['first', 'second'])

    const hash = cluster.runtime.stateHash()
    cluster.restart(new ResourceManager([Alarms]))
    expect(cluster.runtime.stateHash()).toBe(hash)

    cluster.advance(minute)
    expect(await alarms.rung()).toEqual(['first', 'second', 'third'])
  })

  it('it stands still before revision 3', async () => {
    const { cluster, alarms } = await openWithTimers()
    cluster.activate(2)

    cluster.switchOffFor(60 * minute)
    cluster.advance(9 * minute)

    expect(await alarms.rung()).toEqual([])
  })

  it('a snapshot that began earlier keeps the timers as they were', async () => {
    const { cluster } = await openWithTimers()
    const before = [...cluster.runtime.snapshot()]
    const unread = cluster.runtime.snapshot()

    cluster.switchOffFor(minute)

    expect([...unread]).toEqual(before)
  })
})
