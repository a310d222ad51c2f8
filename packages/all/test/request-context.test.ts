import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { AdminClient } from '@copycat/client'
import { silentLogger } from '@copycat/utils'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import {
  type CopycatClient,
  type CopycatReplica,
  DistributedGroup,
  DistributedIdGenerator,
  DistributedJobQueue,
  DistributedLeaderElection,
  DistributedLock,
  DistributedMap,
  DistributedRateLimiter,
  DistributedTopic,
  drainOnSignals,
  TcpTransport,
} from '../src/index.ts'
import { openClient, openReplica } from './real-replica.ts'

setFlagsFromString('--expose-gc')
const gc = runInNewContext('gc') as () => void

/** What a web server keeps for each request. */
const request = new AsyncLocalStorage<{ readonly tenant: string }>()
const tenant = (): string | undefined => request.getStore()?.tenant

let replica: CopycatReplica

beforeAll(async () => {
  replica = await request.run({ tenant: 'opener' }, openReplica)
}, 30_000)
afterAll(() => replica.close())

it.each([
  ['a replica', async () => replica],
  ['a client', () => request.run({ tenant: 'opener' }, openClient, replica)],
])('with %s, handlers and listeners never run as the tenant whose request has woken them', async (name, open) => {
  const copycat = await open()

  if (copycat !== replica) onTestFinished(() => copycat.close())
  const queue = await copycat.create(`/invoices of ${name}`, DistributedJobQueue<string>)
  const map = await copycat.create(`/map of ${name}`, DistributedMap<string, string>)
  const handlers: unknown[] = []
  const listeners: unknown[] = []

  const worker = await queue.work(({ data }) => {
    handlers.push(tenant())
    request.enterWith({ tenant: data })
  })
  using copy = await map.local()
  copy.onChange(() => listeners.push(tenant()))

  const tenants = Array.from({ length: 20 }, (_, at) => `tenant ${at}`)
  for (const own of tenants) {
    await request.run({ tenant: own }, async () => {
      await queue.result((await queue.add(own)).id)
      const inTransaction = await copycat.transaction(async (t) => {
        await t.on(map).get(own)
        t.on(map).set(own, own)
        return tenant()
      })

      expect(inTransaction).toEqual(own)
      expect(tenant()).toEqual(own)
    })
  }

  await worker.close()

  expect(handlers).toEqual(tenants.map(() => undefined))
  expect(listeners).toEqual(tenants.map(() => undefined))
})

describe('the context of a request is collected', () => {
  const ignore = (): void => undefined
  let client: CopycatClient
  let paths = 0
  const create: CopycatClient['create'] = (path, type) => client.create(`${path} ${++paths}`, type)
  const closedAtEnd = <T extends { close(): unknown }>(opened: T): T => {
    onTestFinished(async () => void (await opened.close()))
    return opened
  }

  /** Each runs as the first request of a new client. The application keeps what it returns. */
  const requests: Record<string, () => Promise<unknown>> = {
    'opened a replica': async () => closedAtEnd(await openReplica()),
    'opened a client': async () => closedAtEnd(await openClient(replica)),
    'drained the client': () => client.drain(),
    'closed the client': () => client.close(),
    'asked with an admin client': async () => {
      const members = [`127.0.0.1:${replica.server.address.port}`]
      const admin = closedAtEnd(new AdminClient({ members, transport: new TcpTransport({ logger: silentLogger }) }))
      await admin.reports()
      return admin
    },
    'set up the shutdown': async () => closedAtEnd(drainOnSignals(client)),
    'wrote and read': async () => {
      const map = await create('/map', DistributedMap)
      await map.set('key', 1, { timeout: 60_000 })
      return [map, await map.get('key')]
    },
    'made a local copy': async () => (await create('/map', DistributedMap)).local(),
    'started a worker': async () => {
      const queue = await create('/jobs', DistributedJobQueue)
      const worker = await queue.work(ignore)
      await queue.result((await queue.add(1)).id)
      return worker
    },
    'closed a worker': async () => {
      const queue = await create('/jobs', DistributedJobQueue)
      const worker = await queue.work(ignore)
      await worker.close()
      return worker
    },
    'closed its listeners': async () => {
      const listeners = [client.onStateChange(ignore)]
      const topic = await create('/topic', DistributedTopic)
      listeners.push(await topic.onMessage(ignore, { onGap: ignore, onDecodeError: ignore }))
      const election = await create('/election', DistributedLeaderElection)
      listeners.push(await election.onElection(ignore))

      for (const listener of listeners) listener.close()
      return listeners
    },
    'took a lock': async () => (await create('/lock', DistributedLock)).lock(),
    'released a lock': async () => {
      const lock = await create('/lock', DistributedLock)
      const hold = await lock.lock()
      await hold.release()
      return lock
    },
    'won an election': async () => (await create('/election', DistributedLeaderElection)).campaign(),
    'joined a group': async () => (await create('/group', DistributedGroup)).join('me'),
    'fetched a block of ids': async () => {
      const ids = await create('/ids', DistributedIdGenerator)
      return [ids, await ids.nextId()]
    },
    'fetched a block of tokens': async () => {
      const limit = (await create('/limiter', DistributedRateLimiter)).of('api', { max: 100, duration: 3_600_000 })
      return [limit, await limit.take('key')]
    },
  }

  /** Whether the context of a request that has done `work` can be collected while its result is still in use. */
  async function isCollected(work: () => Promise<unknown>): Promise<boolean> {
    const kept: unknown[] = []
    let context!: WeakRef<object>

    // No promise that the request has made may stay here, because it may hold the context.
    await new Promise((resolve, reject) => {
      request.run({ tenant: 'passing' }, () => {
        context = new WeakRef(request.getStore()!)
        work().then((result) => resolve(kept.push(result)), reject)
      })
    })

    for (let attempt = 0; attempt < 5 && context.deref() !== undefined; attempt++) {
      // What the request has sent without waiting must be answered first.
      await (client.isOpen ? client : replica).delete('/nothing')
      await setImmediate()
      gc()
    }

    return kept.length === 1 && context.deref() === undefined
  }

  it.each(Object.entries(requests))('after the request %s', { tags: 'heavy' }, async (_name, work) => {
    client = closedAtEnd(await openClient(replica))
    expect(await isCollected(work)).toBe(true)
  })

  it('but not while a listener that it has registered is open', { tags: 'heavy' }, async () => {
    client = closedAtEnd(await openClient(replica))
    expect(await isCollected(async () => client.onStateChange(ignore))).toBe(false)
  })
})
