import { describe, expect, it } from 'vitest'
import type { NewJob } from '../../src/index.ts'
import { openShop } from '../shop.ts'

function jobsOf(group: string, count: number, priority: number = 0): NewJob<string>[] {
  return Array.from({ length: count }, (_, number) => ({ data: `${group}${number}`, group, priority }))
}

describe('with fairGroups', () => {
  it('groups of equal priority take turns, and a group that is alone uses every worker', async () => {
    const { queue, manualWorker } = await openShop()
    await queue.configure({ fairGroups: true })
    await queue.addBulk([...jobsOf('a', 5), ...jobsOf('b', 2), ...jobsOf('c', 1), ...jobsOf('urgent', 2, -1)])

    const { started } = await manualWorker(10)

    expect(started().join(' ')).toBe('urgent0 urgent1 a0 b0 c0 a1 b1 a2 a3 a4')
  })

  it('a backlog from before the setting takes turns too, also after a snapshot', async () => {
    const { shop, queue, manualWorker } = await openShop()
    await queue.addBulk(jobsOf('a', 1_000))
    await queue.addBulk(jobsOf('b', 1))

    await queue.configure({ fairGroups: true, groupConcurrency: 9 })
    await shop.pass(10)
    const { started } = await manualWorker(3)

    expect(started()).toEqual(['a0', 'b0', 'a1'])
    expect(await queue.settings()).toMatchObject({ fairGroups: true, groupConcurrency: 9 })
  })

  it('switched off again, all waiting jobs can start', async () => {
    const { queue, manualWorker } = await openShop()
    await queue.configure({ fairGroups: true })
    await queue.addBulk(jobsOf('a', 3))

    await queue.configure({ fairGroups: false })
    await queue.addBulk(jobsOf('b', 1))

    expect((await manualWorker(4)).started()).toEqual(['a0', 'a1', 'a2', 'b0'])
  })
})

it('before the switch, a queue accepts the settings that it returns', async () => {
  const { queue } = await openShop(2)

  await queue.configure({ ...(await queue.settings()), groupConcurrency: 2 })

  expect(await queue.settings()).toMatchObject({ fairGroups: false, groupConcurrency: 2 })
})
