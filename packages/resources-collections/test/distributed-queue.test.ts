import { type OperationOptions, ResourceClient } from '@copycat/core'
import { oneClient, settled, twoClients } from '@copycat/resource-manager/test/worlds'
import { testStateMachine } from '@copycat/resource-manager/test/conformance'
import { OverloadedError, QuotaError } from '@copycat/protocol'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { TimeoutError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { DistributedQueue } from '../src/index.ts'
import { AwaitItem, ClearQueue, IsWaiting, Add, Peek, Poll, QueueSize, StopWaiting, Take } from '../src/queue/queue-operations.ts'
import { QueueStateMachine } from '../src/queue/queue-state-machine.ts'
import { behavesAsAList, HangingQueue } from './queue-model.ts'

describe('DistributedQueue', () => {
  it('behaves like a list, and serves waiting clients in the order of their calls', () => behavesAsAList())

  it('takes an item that is undefined', async () => {
    const { resource: queue } = await oneClient(DistributedQueue<undefined>)

    await queue.add(undefined)

    expect(await queue.take()).toBeUndefined()
    expect(await queue.size()).toBe(0)
  })

  it('gives the item to the next waiter if the first one cancels while it is notified', async () => {
    const { one, other } = await twoClients(DistributedQueue<string>)
    const leaving = new AbortController()
    await other.resource.add('a')

    const first = one.resource.take({ signal: leaving.signal })
    const second = other.resource.take()
    leaving.abort()

    await expect(first).rejects.toMatchObject({ code: 'COPYCAT_ABORTED', outcome: 'not-applied' })
    expect(await second).toBe('a')
  })

  it('passes an item on when the session of its notified waiter ends', async () => {
    const { one: dead, other } = await twoClients(HangingQueue)
    await dead.resource.hang()

    const taken: number[] = []
    void other.resource.take().then((item) => taken.push(item))
    await other.resource.add(7)
    await settled()
    expect(taken).toEqual([])

    dead.client.end('expired')
    await settled()
    expect(taken).toEqual([7])
  })

  it('gives the item to the next waiter if the command of the first one is refused', async () => {
    const { one, other } = await twoClients(DistributedQueue<string>)
    const first = one.resource.take()
    const second = other.resource.take()
    await settled()

    one.client.failNext(new OverloadedError('on purpose'))
    const refused = expect(first).rejects.toMatchObject({ code: 'COPYCAT_OVERLOADED', outcome: 'not-applied' })
    await other.resource.add('a')
    await refused

    expect(await second).toBe('a')
  })

  it('waits again if another client polls the item first, for what is left of the timeout', async () => {
    const { cluster, one, other } = await twoClients(DistributedQueue<string>)
    let error: unknown
    const timeout = 100
    const elapsed = 60
    one.resource.take({ timeout }).catch((reason: unknown) => (error = reason))
    await settled()

    cluster.advance(elapsed)
    const [, polled] = await Promise.all([other.resource.add('a'), other.resource.poll()])
    expect(polled).toBe('a')

    await settled()
    cluster.advance(timeout - elapsed - 1)
    await settled()
    expect(error).toBeUndefined()

    cluster.advance(1)
    await settled()
    expect(error).toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'not-applied' })
  })

  it('says that the outcome is unknown if the answer with the item is lost, and does not deliver it again', async () => {
    const { one, other } = await twoClients(DistributedQueue<string>)
    const failed = expect(one.resource.take()).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'unknown' })
    await settled()

    one.client.failNext(new TimeoutError('on purpose', { outcome: 'unknown' }))
    await other.resource.add('a')
    await failed

    expect(await other.resource.size()).toBe(0)
  })

  it('ends the waiting of a client that drains, and leaves the next item to others', async () => {
    const { one, other } = await twoClients(DistributedQueue<string>)
    const taken = one.resource.take()
    await settled()

    one.client.drain()
    for (const call of [taken, one.resource.take()])
      await expect(call).rejects.toMatchObject({ code: 'COPYCAT_CLOSED', outcome: 'not-applied' })

    await other.resource.add('a')
    expect(await other.resource.take()).toBe('a')
  })

  it('can be emptied while the disks are nearly full, but lets no client wait for an item', async () => {
    let isFull = false

    class Manager extends ResourceManager {
      override admit(...[bytes, start, end]: Parameters<ResourceManager['admit']>): ReturnType<ResourceManager['admit']> {
        const isRefused = isFull && this.growthOf(bytes, start, end).length > 0
        return isRefused ? new QuotaError('full') : super.admit(bytes, start, end)
      }
    }

    const copycat = new ResourceClient(new StateMachineClient(new Manager([DistributedQueue])), new Serializer())
    const queue = await copycat.create('/it', DistributedQueue<string>)
    await queue.add('a')

    isFull = true

    await expect(queue.add('b')).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })
    expect(await queue.take()).toBe('a')
    await expect(queue.take()).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })

    expect(await copycat.delete('/it')).toBe(true)
    await expect(copycat.create('/other', DistributedQueue)).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })
  })

  it('removes an item without the default signal and timeout, because cancelling that command would lose the item', async () => {
    const one = await oneClient(DistributedQueue<number>)
    await one.resource.add(7)
    const limits: unknown[] = []
    const submit = one.client.submitCommand.bind(one.client)
    one.client.submitCommand = (write, decode, options?: OperationOptions) => {
      limits.push(options)
      return submit(write, decode)
    }
    const { signal } = new AbortController()

    const item = await one.resource.withOptions({ signal, timeout: 200 }).take()

    const [waiting, removal] = limits
    expect({ item, waiting, removal }).toEqual({ item: 7, waiting: { signal, timeout: Infinity }, removal: undefined })
  })

  it('waits with the signal and timeout of the call, not with the default timeout', async () => {
    const one = await oneClient(DistributedQueue<number>)
    const limits: unknown[] = []
    const submit = one.client.submitCommand.bind(one.client)
    one.client.submitCommand = (write, decode, options?: OperationOptions) => {
      limits.push(options)
      return submit(write, decode)
    }
    const { signal } = new AbortController()
    const queue = one.resource.withOptions({ timeout: 200 })

    queue.take({}).catch(() => undefined)
    queue.take({ signal, timeout: 300 }).catch(() => undefined)

    expect(limits).toEqual([{ timeout: Infinity }, { signal, timeout: 300 }])
  })
})

describe('the state machine of a queue', () => {
  testStateMachine({
    test: { describe, it },
    create: () => new QueueStateMachine(),
    logs: 10,
    operation: (random) =>
      random.pick([
        new Add(random.pick(['a', 'b'])),
        new Add('c'),
        new Poll(),
        new AwaitItem(random.integer(4)),
        new AwaitItem(random.integer(4)),
        new Take(random.integer(4)),
        new StopWaiting(random.integer(4)),
        new ClearQueue(),
      ]),
    probes: [new Peek(), new QueueSize(), new IsWaiting(1)],
  })
})
