import { promisify } from 'node:util'
import * as all from '@copycat/all'
import { BullMQQueues, createBackend } from '@copycat/bullmq'
import { CopycatStore } from '@copycat/express-session'
import { KeyvCopycat } from '@copycat/keyv'
import { createAdapter } from '@copycat/socket.io-adapter'
import { FlowProducer, Queue, Worker } from 'bullmq'
import type { SessionData } from 'express-session'
import { Keyv } from 'keyv'
import { Server } from 'socket.io'
import { expect } from 'vitest'

// The checks also run against recordings that earlier versions of this file made. So never edit one to match new behavior.

/** Data below one path, and a check that the data is there. */
interface Sample {
  write(copycat: all.Copycat, path: string): Promise<unknown>
  check(copycat: all.Copycat, path: string): Promise<void>
}

/** BullMQ and Keyv follow the real clock, so what must still wait or live needs more time than any test will take to come. */
const century = 100 * 365 * 86_400_000

/** MessagePack has other timestamps from 2106 on, and again from 2514 on. */
const dates = [2 ** 32 * 1000, 2 ** 34 * 1000].flatMap((time) => [new Date(time - 1), new Date(time), new Date(time + 1_500)])

class Put extends all.Command<void> {
  static readonly operation = 'put'
  readonly key: string
  readonly value: number

  static supersedes({ key }: Put): string {
    return key
  }

  constructor(key: string, value: number) {
    super()
    this.key = key
    this.value = value
  }
}

class List extends all.Query<Record<string, number>> {
  static readonly operation = 'list'
}

class KeptEntriesMachine extends all.StateMachine {
  override readonly compaction = 'entries'
  readonly state = { values: new Map<string, number>() }

  configure(executor: all.Executor): void {
    executor.register(Put, ({ operation }) => void this.state.values.set(operation.key, operation.value))
    executor.register(List, () => Object.fromEntries(this.state.values))
  }
}

class SecondRevisionMachine extends all.StateMachine {
  static readonly revision = 2
  readonly state = { values: new Map<string, number>() }

  configure(executor: all.Executor): void {
    executor.register(Put, ({ operation, revision }) => void this.state.values.set(operation.key, operation.value * revision))
    executor.register(List, () => Object.fromEntries(this.state.values))
  }
}

abstract class Table extends all.Resource {
  async fill(): Promise<void> {
    for (const [key, value] of [
      ['a', 1],
      ['b', 2],
      ['a', 3],
    ] as const)
      await this.submit(new Put(key, value))
  }

  list(): Promise<Record<string, number>> {
    return this.submit(new List())
  }
}

class KeptEntries extends Table {
  static readonly type = 'kept-entries'
  static readonly stateMachine = (): all.StateMachine => new KeptEntriesMachine()
}

class SecondRevision extends Table {
  static readonly type = 'second-revision'
  static readonly stateMachine = (): all.StateMachine => new SecondRevisionMachine()
}

/** The types that the samples use. */
export const resources: readonly all.ResourceType[] = [...all.allResources, BullMQQueues, KeptEntries, SecondRevision]

function tableSample(type: all.ResourceType<Table>, expected: Record<string, number>): Sample {
  return {
    async write(copycat, path) {
      const table = await copycat.create(path, type)
      await table.fill()
    },
    async check(copycat, path) {
      const table = await copycat.create(path, type)
      expect(await table.list()).toEqual(expected)
    },
  }
}

const connection = { connection: {} }

/** Recordings up to 0.12.0 name each job after its state, which BullMQ no longer accepts for a new job. */
const idSuffix = '-mail'

const bullmq: Sample = {
  async write(copycat, path) {
    const backend = createBackend(copycat, { path })
    const queue = new Queue('mails', connection, backend)
    const flows = new FlowProducer(connection, backend)
    const worker = new Worker('mails', null, connection, backend)

    for (const to of ['completed', 'failed']) await queue.add('mail', { to }, { jobId: to + idSuffix })
    const first = await worker.getNextJob('first')
    await first.moveToCompleted('sent', 'first', false)
    const second = await worker.getNextJob('second')
    await second.moveToFailed(new Error('no such mailbox'), 'second', false)
    await worker.close()

    await queue.add('mail', { to: 'waiting' }, { jobId: `waiting${idSuffix}`, deduplication: { id: 'once' } })
    await queue.add('mail', { to: 'prioritized' }, { jobId: `prioritized${idSuffix}`, priority: 3 })
    await queue.add('mail', { to: 'delayed' }, { jobId: `delayed${idSuffix}`, delay: century })
    await queue.upsertJobScheduler('news', { every: century, startDate: Date.UTC(2100, 0) })
    await flows.add({
      name: 'mail',
      queueName: 'mails',
      data: { to: 'waiting-children' },
      opts: { jobId: `waiting-children${idSuffix}` },
      children: [{ name: 'render', queueName: 'pages' }],
    })
    await Promise.all([queue.close(), flows.close()])
  },

  async check(copycat, path) {
    const queue = new Queue('mails', connection, createBackend(copycat, { path }))
    const suffix = (await queue.getJob('completed')) === undefined ? idSuffix : ''

    for (const state of ['completed', 'failed', 'waiting', 'prioritized', 'delayed', 'waiting-children']) {
      const job = await queue.getJob(state + suffix)
      expect({ state: await job?.getState(), data: job?.data }).toEqual({ state, data: { to: state } })
    }
    expect(await queue.getJob(`completed${suffix}`)).toMatchObject({ returnvalue: 'sent' })
    expect(await queue.getJob(`failed${suffix}`)).toMatchObject({ failedReason: 'no such mailbox' })
    expect(await queue.getDeduplicationJobId('once')).toBe(`waiting${suffix}`)
    expect(await queue.getJobScheduler('news')).toMatchObject({ every: century })
    await queue.close()
  },
}

async function openKeyv(copycat: all.Copycat, path: string): Promise<Keyv> {
  // The keys carry their namespace, because Keyv 5 and 6 separate it differently.
  return new Keyv({ store: new KeyvCopycat(await copycat.create(path, all.DistributedMap)) })
}

async function openSessions(copycat: all.Copycat, path: string): Promise<CopycatStore> {
  return new CopycatStore(await copycat.create(path, all.DistributedMap))
}

async function openSockets(copycat: all.Copycat, path: string) {
  const topic = await copycat.create(path, all.DistributedTopic)
  const recorded = await copycat.create(`${path}/messages`, all.DistributedQueue)
  return { topic, recorded, server: new Server({ adapter: await createAdapter(topic) }) }
}

const greeting = { text: 'größer', bytes: Buffer.of(1, 2) }

/** The adapter stores nothing, but servers of two releases read each other's messages. */
const socketIo: Sample = {
  async write(copycat, path) {
    const { topic, recorded, server } = await openSockets(copycat, path)
    const sent = Promise.withResolvers<void>()
    const listener = await topic.onMessage((batch) => {
      const isGreeting = (batch as unknown[]).some(
        (bytes) => bytes instanceof Uint8Array && Buffer.from(bytes).includes('greeting'),
      )
      if (isGreeting) sent.resolve(recorded.add(batch))
    })

    server.serverSideEmit('greeting', greeting)
    await sent.promise
    listener.close()
    await server.of('/').adapter.close()
  },

  async check(copycat, path) {
    const { topic, recorded, server } = await openSockets(copycat, path)
    const received = new Promise((resolve) => server.on('greeting', resolve))

    await topic.publish(await recorded.poll())

    expect(await received).toEqual(greeting)
    await server.of('/').adapter.close()
  },
}

/** Samples of what the recordings of `@copycat/all` lack, by path. */
export const samples: Readonly<Record<string, Sample>> = {
  bullmq,
  'socket.io': socketIo,

  keyv: {
    async write(copycat, path) {
      const keyv = await openKeyv(copycat, path)
      await keyv.set('shop:lasting', { price: 3 })
      await keyv.set('shop:expiring', 'soon', century)
    },
    async check(copycat, path) {
      const keyv = await openKeyv(copycat, path)
      expect(await keyv.getMany(['shop:lasting', 'shop:expiring'])).toEqual([{ price: 3 }, 'soon'])
    },
  },

  'express-session': {
    async write(copycat, path) {
      const store = await openSessions(copycat, path)
      await promisify(store.set.bind(store))('id', { cookie: { originalMaxAge: century }, user: 'Ada' } as SessionData)
    },
    async check(copycat, path) {
      const store = await openSessions(copycat, path)
      expect(await promisify(store.get.bind(store))('id')).toMatchObject({ cookie: { originalMaxAge: century }, user: 'Ada' })
    },
  },

  dates: {
    async write(copycat, path) {
      const map = await copycat.create(path, all.DistributedMap)
      for (const date of dates)
        await map.setAll([
          [date, { until: date }],
          [['ada', date], 1],
        ])
    },
    async check(copycat, path) {
      const map = await copycat.create(path, all.DistributedMap)
      for (const date of dates) {
        expect(await map.get(['ada', date]), date.toISOString()).toBe(1)
        expect(await map.compareAndSet(date, { until: date }, 'next'), date.toISOString()).toBe(true)
      }
    },
  },

  'kept-entries': tableSample(KeptEntries, { a: 3, b: 2 }),
  'second-revision': tableSample(SecondRevision, { a: 6, b: 4 }),
}
