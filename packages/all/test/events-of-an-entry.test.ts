// @module-tag lengthy
import { setImmediate as settled } from 'node:timers/promises'
import { ResourceClient } from '@copycat/core'
import { StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { DistributedMap, DistributedTopic } from '../src/index.ts'
import { openShops } from './shop.ts'

const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at)

describe('The events of one log entry', { timeout: 60_000 }, () => {
  it('end at 200,000 in all resources together, and each resource then reports one gap', { tags: 'heavy' }, async () => {
    const [{ cluster, copycat }] = await openShops()
    const paths = numbers(8).map((at) => `/topic/${at}`)
    const topics = await Promise.all(paths.map((path) => copycat.create(path, DistributedTopic<number>)))
    const received = { messages: 0, gaps: 0 }

    for (let count = 0; count < 250; count++) {
      const listener = new ResourceClient(new StateMachineClient(cluster), new Serializer(), silentLogger)
      for (const path of paths) {
        const topic = await listener.create(path, DistributedTopic)
        await topic.onMessage(() => received.messages++, { onGap: () => received.gaps++ })
      }
    }

    await copycat.transaction((t) => numbers(1_024).forEach((at) => t.on(topics[at % 8]!).publish(at)))
    await settled()
    expect(received).toEqual({ messages: 200_000, gaps: 8 * 250 })

    await topics[0]!.publish(0)
    await settled()
    expect(received).toEqual({ messages: 200_250, gaps: 8 * 250 })
  })

  it('end at 16 MiB in all resources together, however many sessions get them', { tags: 'heavy' }, async () => {
    const shops = await openShops()
    const { copycat } = shops[0]
    const maps = await Promise.all(numbers(20).map((at) => copycat.create(`/map/${at}`, DistributedMap)))
    const received: string[][] = [[], []]

    for (const map of maps) {
      await map.set('k', new Uint8Array(1024 * 1024))
      for (const [at, shop] of shops.entries()) {
        const onGap = (): void => void received[at]!.push('gap')
        const watched = await shop.copycat.create(map.path, DistributedMap)
        await watched.onChange(({ type }) => received[at]!.push(type), { onGap })
      }
    }

    await copycat.transaction((t) => maps.forEach((map) => t.on(map).delete('k')))
    await settled()
    const expected = numbers(20).map((at) => (at < 16 ? 'delete' : 'gap'))

    expect(received).toEqual([expected, expected])
  })
})
