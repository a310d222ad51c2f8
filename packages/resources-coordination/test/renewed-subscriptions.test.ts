import { setImmediate as nextTurn } from 'node:timers/promises'
import { ResourceClient } from '@copycat/core'
import { dropEvents, reportGap } from '@copycat/resource-manager/test/worlds'
import { QuotaError } from '@copycat/protocol'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { expect, it, vi } from 'vitest'
import { DistributedTopic } from '../src/index.ts'

/** What becomes of a renewal while the cluster has no room. */
const failures: Readonly<Record<string, (client: StateMachineClient) => void>> = {
  'is refused': (client) => client.failNext(new QuotaError('no room')),
  'loses the event that confirms it': (client) => {
    dropEvents(client)
    queueMicrotask(() => reportGap(client))
  },
}

it.each(Object.entries(failures))('a subscription whose renewal %s reports the gap, backs off, and goes on', async (_, fail) => {
  const client = new StateMachineClient(new ResourceManager([DistributedTopic]))
  const topic = await new ResourceClient(client, new Serializer()).create('/topic', DistributedTopic<string>)
  const received: string[] = []
  await topic.onMessage((message) => received.push(message), { onGap: () => received.push('gap') })

  const pass = async (seconds: number): Promise<void> => {
    for (let step = 0; step < 10 * seconds; step++) {
      client.cluster.advance(100)
      await nextTurn()
    }
  }

  const submit = client.submitCommand.bind(client)
  let renewals = 0
  const spy = vi.spyOn(client, 'submitCommand').mockImplementation((write, decode) => {
    renewals += 1
    // Without this bound, a client that does not back off would hang the test.
    if (renewals < 100) fail(client)
    return submit(write, decode)
  })

  reportGap(client)
  await pass(10)
  expect(renewals).toBeLessThan(12)
  expect(received).toEqual(['gap'])

  spy.mockRestore()
  await pass(6)
  await topic.publish('again')
  expect(received).toEqual(['gap', 'gap', 'again'])
})

it('subscriptions that back off are not renewed all at once, so that their confirmations do not cause the next gap', async () => {
  const client = new StateMachineClient(new ResourceManager([DistributedTopic]))
  const topic = await new ResourceClient(client, new Serializer()).create('/topic', DistributedTopic<string>)
  for (let count = 0; count < 3; count++) await topic.onMessage(() => {})

  let now = 0
  const renewedAt: number[] = []
  vi.spyOn(client, 'submitCommand').mockImplementation(() => {
    renewedAt.push(now)
    return Promise.reject(new QuotaError('no room'))
  })

  reportGap(client)
  for (; now < 1_000; now += 10) {
    client.cluster.advance(10)
    await nextTurn()
  }

  const afterBackoff = renewedAt.filter((time) => time > 0).slice(0, 3)
  expect(new Set(afterBackoff).size).toBe(3)
})
