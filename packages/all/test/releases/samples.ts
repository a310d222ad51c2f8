import { expect } from 'vitest'
import * as all from '../../src/index.ts'
import { checkJobs, writeJobs, year } from './job-samples.ts'

// The checks also run against recordings that earlier versions of this file made. So never edit one to match new behavior.

/** Data for one resource, and a check that the data is there. */
export interface Sample<R extends all.Resource = all.Resource> {
  readonly type: all.ResourceType<R>
  write(resource: R, copycat: all.Copycat): Promise<unknown>
  /** @param hasSession whether the writer's session still exists. It is not restored from a backup. */
  check(resource: R, hasSession: boolean, copycat: all.Copycat): Promise<void>
}

const logins = { max: 10, duration: 86_400_000 }
const values = { date: new Date(0), big: 2n ** 70n, text: 'größer', map: new Map([[1.5, new Set([null, true])]]) }

export function sample<R extends all.Resource>(type: all.ResourceType<R>, methods: Omit<Sample<R>, 'type'>): Sample {
  return { type, ...methods }
}

/** For a call that is still waiting when its client closes. */
function leaveWaiting(call: Promise<unknown>): void {
  call.catch(() => {})
}

/** Samples of all built-in resource types, by path. */
export const builtInSamples: Readonly<Record<string, Sample>> = {
  long: sample(all.DistributedAtomicLong, {
    write: (long) => long.increment(7),
    check: async (long) => expect(await long.increment()).toBe(8n),
  }),

  value: sample(all.DistributedAtomicValue<unknown>, {
    write: (value) => value.set(values),
    // This compares bytes, so it also fails if the serializer encodes the same value differently.
    check: async (value) => expect(await value.compareAndSet(values, 'next')).toBe(true),
  }),

  ids: sample(all.DistributedIdGenerator, {
    write: (ids) => ids.nextId({ blockSize: 100 }),
    check: async (ids) => expect(await ids.nextId()).toBeGreaterThan(100),
  }),

  map: sample(all.DistributedMap<string, unknown>, {
    async write(map) {
      await map.onChange(() => {})
      await map.set('cleared', 1)
      await map.clear()
      await map.set('values', values, { ttl: year })
      await map.increment('count', 2)
    },
    async check(map) {
      expect(await map.size()).toBe(2)
      expect(await map.get('values')).toEqual(values)
      expect(await map.get('count')).toBe(2)
    },
  }),

  'sorted-map': sample(all.DistributedSortedMap<number>, {
    write: (map, copycat) =>
      copycat.transaction(async (t) => {
        const count = (await t.on(map).get('key')) ?? 0
        t.on(map).set('key', count + 1)
      }),
    check: async (map) => expect(await map.get('key')).toBe(1),
  }),

  'multi-map': sample(all.DistributedMultiMap<string, number>, {
    write: (map) => map.replaceValues('key', [1, 2]),
    check: async (map) => expect(await map.get('key')).toEqual([1, 2]),
  }),

  set: sample(all.DistributedSet<string>, {
    write: (set) => set.add('member'),
    check: async (set) => expect(await set.has('member')).toBe(true),
  }),

  queue: sample(all.DistributedQueue<string>, {
    write: (queue) => Promise.all([queue.add('first'), queue.add('second')]),
    check: async (queue) => expect([await queue.poll(), await queue.poll()]).toEqual(['first', 'second']),
  }),

  barrier: sample(all.DistributedBarrier, {
    async write(barrier) {
      await barrier.initialize(3)
      leaveWaiting(barrier.await())

      await expect.poll(() => barrier.waiting()).toBe(1)
    },
    async check(barrier, hasSession) {
      expect(await barrier.parties()).toBe(3)
      expect(await barrier.waiting()).toBe(hasSession ? 1 : 0)
    },
  }),

  latch: sample(all.DistributedCountDownLatch, {
    async write(latch) {
      await latch.trySetCount(3)
      await latch.countDown()
    },
    check: async (latch) => expect(await latch.getCount()).toBe(2),
  }),

  group: sample(all.DistributedGroup<string>, {
    write: (group) => group.join('Ada'),
    check: async (group, hasSession) => expect(await group.members()).toMatchObject(hasSession ? [{ metadata: 'Ada' }] : []),
  }),

  election: sample(all.DistributedLeaderElection<string>, {
    write: (election) => election.campaign({ data: 'Ada' }),
    check: async (election, hasSession) => expect((await election.leader())?.data).toBe(hasSession ? 'Ada' : undefined),
  }),

  lock: sample(all.DistributedLock, {
    write: (lock) => Promise.all([lock.lock(), lock.forKey('key').lock()]),
    async check(lock, hasSession) {
      expect(await lock.isLocked()).toBe(hasSession)
      expect(await lock.forKey('key').isLocked()).toBe(hasSession)
    },
  }),

  'read-write-lock': sample(all.DistributedReadWriteLock, {
    write: (lock) => lock.readLock(),
    check: async (lock, hasSession) => expect(await lock.holders()).toHaveLength(hasSession ? 1 : 0),
  }),

  semaphore: sample(all.DistributedSemaphore, {
    async write(semaphore) {
      await semaphore.initialize(5)
      await semaphore.acquire(2)
      leaveWaiting(semaphore.acquire(4))

      await expect.poll(() => semaphore.waiting()).toBe(1)
    },
    async check(semaphore, hasSession) {
      expect(await semaphore.availablePermits()).toBe(hasSession ? 3 : 5)
      expect(await semaphore.waiting()).toBe(hasSession ? 1 : 0)
    },
  }),

  limiter: sample(all.DistributedRateLimiter, {
    write: (limiter) => limiter.of('logins', logins).take('ada', { cost: logins.max }),
    check: async (limiter) => expect(await limiter.of('logins', logins).take('ada')).toMatchObject({ allowed: false }),
  }),

  topic: sample(all.DistributedTopic<string>, {
    async write(topic) {
      await topic.onMessage(() => {})
      await topic.publish('earlier')
    },
    async check(topic) {
      const messages: string[] = []

      await topic.onMessage((message) => messages.push(message))
      await topic.publish('later')

      await expect.poll(() => messages).toEqual(['later'])
    },
  }),

  jobs: sample(all.DistributedJobQueue<string, string>, { write: writeJobs, check: checkJobs }),

  // These have their own queue, because the jobs that they add depend on the date.
  schedules: sample(all.DistributedJobQueue<string>, {
    async write(jobs) {
      await jobs.schedule('calendar', { cron: '0 0 1 1 *', timeZone: 'Europe/Lisbon' }, 'new year')
      await jobs.schedule('interval', { every: year }, 'birthday')
    },
    async check(jobs) {
      expect(await jobs.schedules()).toMatchObject([
        { name: 'calendar', schedule: { cron: '0 0 1 1 *', timeZone: 'Europe/Lisbon' }, data: 'new year' },
        { name: 'interval', schedule: { every: year }, data: 'birthday' },
      ])
    },
  }),
}

const Seats = all.defineResource({
  name: 'seats',
  state: { taken: 0, holders: all.table<string>() },
  timers: { free: (c, seat) => void c.state.holders.delete(seat) },
  commands: {
    take(c, { seat, name }: { seat: string; name: string }) {
      c.state.holders.set(seat, name)
      c.timers.free.set(seat, { after: year })
      return ++c.state.taken
    },
  },
  queries: { holder: (c, seat: string) => c.state.holders.get(seat) },
})

class Vote extends all.Command<number> {
  static readonly operation = 'vote'
  readonly choice: string

  constructor(choice: string) {
    super()
    this.choice = choice
  }
}

class PollMachine extends all.StateMachine {
  private readonly state = { votes: new Map<string, number>() }

  configure(executor: all.Executor): void {
    executor.register(Vote, ({ operation: { choice } }) => {
      const votes = (this.state.votes.get(choice) ?? 0) + 1
      this.state.votes.set(choice, votes)
      return votes
    })
  }
}

class Poll extends all.Resource {
  static readonly type = 'poll'

  static stateMachine(): all.StateMachine {
    return new PollMachine()
  }

  vote(choice: string): Promise<number> {
    return this.submit(new Vote(choice))
  }
}

/** Samples of the two ways in which an application writes a resource. */
export const customSamples: Readonly<Record<string, Sample>> = {
  seats: sample(Seats, {
    write: (seats) => seats.take({ seat: 'a', name: 'Ada' }),
    async check(seats) {
      expect(await seats.holder('a')).toBe('Ada')
      expect(await seats.take({ seat: 'b', name: 'Bob' })).toBe(2)
    },
  }),

  poll: sample(Poll, {
    write: (poll) => poll.vote('tea'),
    check: async (poll) => expect(await poll.vote('tea')).toBe(2),
  }),
}

export async function writeSamples(copycat: all.Copycat, prefix: string, samples: typeof builtInSamples): Promise<void> {
  for (const [name, one] of Object.entries(samples)) {
    const resource = await copycat.create(`${prefix}/${name}`, one.type)
    await one.write(resource, copycat)
  }
}

/** The checks change the data, so they pass only once for each prefix. */
export async function checkSamples(
  copycat: all.Copycat,
  prefix: string,
  samples: typeof builtInSamples,
  { hasSession }: { readonly hasSession: boolean },
): Promise<void> {
  for (const [name, one] of Object.entries(samples)) {
    const resource = await copycat.get(`${prefix}/${name}`, one.type)
    expect(resource, `${prefix}/${name}`).toBeDefined()
    await one.check(resource!, hasSession, copycat)
  }
}
