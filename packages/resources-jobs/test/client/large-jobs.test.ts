// @module-tag lengthy
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop } from '../shop.ts'

describe('Large data', () => {
  it('is not in the events: the worker reads it', { tags: 'heavy' }, async () => {
    const { client, queue, manualWorker } = await openShop()
    let eventBytes = 0
    client.onEvent(({ length }) => void (eventBytes += length))
    const { started } = await manualWorker(10)
    const data = Array.from({ length: 10 }, (_, n) => String(n).repeat(2 ** 20))

    for (const each of data) await queue.add(each)
    await settled()

    // Positions keep megabytes out of a failure report.
    const positions = started().map((each) => data.indexOf(each))
    expect(positions).toEqual([...data.keys()])
    expect(eventBytes).toBeLessThan(1_000)
    expect((await queue.list('active')).jobs).toHaveLength(1)
  })
})
