import { type OperationOptions, ResourceClient } from '@copycat/core'
import { testStateMachine } from '@copycat/resource-manager/test/conformance'
import { OverloadedError, QuotaError } from '@copycat/protocol'
import { ResourceManager } from '@copycat/resource-manager'
import { createFixture, StateMachineClient } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { TimeoutError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { DistributedQueue } from '../src/index.ts'
import { AwaitItem, ClearQueue, IsWaiting, Add, Peek, Poll, QueueSize, StopWaiting, Take } from '../src/queue/queue-operations.ts'
import { QueueStateMachine } from '../src/queue/queue-state-machine.ts'
import { behavesAsAList, HangingQueue } from './queue-model.ts'
import { settled } from '@copycat/resource-manager/test/worlds'

describe('DistributedQueue', () => {
  it('behaves like a list, and serves waiting clients in the order of their calls', () => behavesAsAList())

  it('takes an item that is undefined', async () => {
    const { resource: queue } = (await createFixture(DistributedQueue<undefined>, 1)).parties[0]!

    await queue.add(undefined)

    expect(await queue.take()).toBeUndefined()
    expect(await queue.size()).toBe(0)
  })

  it('gives the item to the next waiter if the first one cancels while it is notified', async () => {
    const { parties } = await createFixture(DistributedQueue<string>)
    const one = parties[0]!
    const other = parties[1]!
    const leaving = new AbortController()

    await other.resource.add('a')
    const first = one.resource.take({ signal: leaving.signal })
    const second = other.resource.take()
    leaving.abort()

    await expect(first).rejects.toMatchObject({ code: 'COPYCAT_ABORTED', outcome: 'not-applied' })
    expect(await second).toBe('a')
  })

  it('passes an item on when the session of its notified waiter ends', async () => {
    const { parties } = await createFixture(HangingQueue)
    const dead = parties[0]!
    const other = parties[1]!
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
    const { parties } = await createFixture(DistributedQueue<string>)
    const one = parties[0]!
    const other = parties[1]!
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
    const { cluster, parties } = await createFixture(DistributedQueue<string>)
    const one = parties[0]!
    const other = parties[1]!
    let error: unknown

    one.resource.take({ timeout: 100 }).catch((reason: unknown) => (error = reason))
    await settled()
    cluster.advance(60)
    expect(await Promise.all([other.resource.add('a'), other.resource.poll()])).toEqual([undefined, 'a'])

    await settled()
    cluster.advance(39)
    await settled()
    expect(error).toBeUndefined()

    cluster.advance(1)
    await settled()
    expect(error).toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'not-applied' })
  })

  it('says that the outcome is unknown if the answer with the item is lost, and does not deliver it again', async () => {
    const { parties } = await createFixture(DistributedQueue<string>)
    const one = parties[0]!
    const other = parties[1]!
    const failed = expect(one.resource.take()).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'unknown' })
    await settled()

    one.client.failNext(new TimeoutError('on purpose', { outcome: 'unknown' }))
    await other.resource.add('a')
    await failed

    expect(await other.resource.size()).toBe(0)
  })

  it('ends the waiting of a client that drains, and leaves the next item to others', async () => {
    const { parties } = await createFixture(DistributedQueue<string>)
    const one = parties[0]!
    const other = parties[1]!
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
        return isFull && this.growthOf(bytes, start, end).length > 0 ? new QuotaError('full') : super.admit(bytes, start, end)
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

  it('waits without the default timeout of calls, and sends nothing for an aborted call', async () => {
    const { parties } = await createFixture(DistributedQueue<number>)
    const one = parties[0]!
    const limits: unknown[] = []

    const submit = one.client.submitCommand.bind(one.client)
    one.client.submitCommand = (write, decode, options?: OperationOptions) => {
      limits.push(options)
      return submit(write, decode)
    }
    const { signal } = new AbortController()

    for (const options of [{}, { signal, timeout: 300 }])
      void one.resource
        .withOptions({ timeout: 200 })
        .take(options)
        .catch(() => undefined)

    expect(limits).toEqual([{ timeout: Infinity }, { signal, timeout: 300 }])
  })
})
