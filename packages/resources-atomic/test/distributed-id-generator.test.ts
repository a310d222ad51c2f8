import { type CallOptions, ResourceClient } from '@copycat/core'
import { dropEvents, oneClient, reportGap, twoClients } from '@copycat/resource-manager/test/worlds'
import { testStateMachine } from '@copycat/resource-manager/test/conformance'
import { Serializer } from '@copycat/serializer'
import { AbortedError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { IdStateMachine, TakeBlock } from '../src/distributed-id-generator.ts'
import { DistributedIdGenerator } from '../src/index.ts'
import { givesNoIdTwice } from './id-model.ts'

const blockSize = 100

describe('DistributedIdGenerator', () => {
  it('returns no id twice, and ascending ids to each instance', () => givesNoIdTwice())

  it('discards its fetched ids when the generator is deleted, because a new one may return them again', async () => {
    const { one, other } = await twoClients(DistributedIdGenerator)
    const first = await one.resource.nextId()

    await other.copycat.delete('/it')
    const again = await new ResourceClient(other.client, new Serializer()).create('/it', DistributedIdGenerator)

    // Ids start at the index of their entry, and the deletion and the creation have taken one each.
    expect(await again.nextId()).toBe(first + 3)
    await expect(one.resource.nextId()).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED', outcome: 'not-applied' })
  })

  it('discards its fetched ids when it may have missed the event of a deletion', async () => {
    const { one, other } = await twoClients(DistributedIdGenerator)
    await one.resource.nextId()

    dropEvents(one.client)
    await other.copycat.delete('/it')
    reportGap(one.client)

    await expect(one.resource.nextId()).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })
  })

  it('returns an id to a call that shares a fetch, although the call that started the fetch is aborted', async () => {
    const one = await oneClient(DistributedIdGenerator)
    one.client.failNext(new AbortedError('on purpose', { outcome: 'unknown' }))

    const [first, second] = await Promise.allSettled([one.resource.nextId(), one.resource.nextId()])

    expect(first).toMatchObject({ status: 'rejected', reason: { code: 'COPYCAT_ABORTED' } })
    expect(second.status).toBe('fulfilled')
  })

  it('rejects a call by its own signal while another call fetches a block', async () => {
    const { client, resource } = await oneClient(DistributedIdGenerator)

    // This client gets no answers.
    client.submitCommand = (_write, _decode, options?: CallOptions) =>
      new Promise((_, reject) => {
        options?.signal?.addEventListener('abort', () => reject(new AbortedError('given up', { outcome: 'unknown' })))
      })
    const controller = new AbortController()

    void resource.nextId()
    const impatient = resource.nextId({ signal: controller.signal })
    controller.abort()

    await expect(impatient).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  })

  it('fetches blocks for many calls at once', async () => {
    const { cluster, resource } = await oneClient(DistributedIdGenerator)
    const before = cluster.index
    const calls = 2.5 * blockSize

    const ids = await Promise.all(Array.from({ length: calls }, () => resource.nextId()))

    expect(ids).toEqual(Array.from({ length: calls }, (_, at) => before + at + 1))
    expect(cluster.index - before).toBe(3)
  })

  it('refuses an invalid block size, even while it has ids left', async () => {
    const one = await oneClient(DistributedIdGenerator)
    await one.resource.nextId()

    await expect(one.resource.nextId({ blockSize: 1_025 })).rejects.toThrow('from 1 to 1024')
    await expect(one.resource.nextId({ blockSize: 0 })).rejects.toMatchObject({
      code: 'COPYCAT_CONFIGURATION',
      option: 'blockSize',
    })
  })

  it('uses up its block without a session, and fetches the next one in a new session', async () => {
    const one = await oneClient(DistributedIdGenerator)
    const first = await one.resource.nextId()

    one.client.end('expired')
    await Promise.all(Array.from({ length: blockSize - 1 }, () => one.resource.nextId()))
    await expect(one.resource.nextId()).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })

    one.client.recover()
    expect(await one.resource.nextId()).toBe(first + blockSize)
  })
})

describe('the state machine of an id generator', () => {
  testStateMachine({
    test: { describe, it },
    create: () => new IdStateMachine(),
    probes: [],
    logs: 5,
    operation: (random) => new TakeBlock(random.pick([1, 2, 100, 2 ** 52])),
  })
})
