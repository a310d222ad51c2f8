import { type Resource, ResourceClient, type ResourceType } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { Serializer } from '@copycat/serializer'
import { describe, expect, it } from 'vitest'
import {
  allResources,
  DistributedAtomicLong,
  DistributedAtomicValue,
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedIdGenerator,
  DistributedJobQueue,
  DistributedLeaderElection,
  DistributedLock,
  DistributedMap,
  DistributedMultiMap,
  DistributedQueue,
  DistributedRateLimiter,
  DistributedReadWriteLock,
  DistributedSemaphore,
  DistributedSet,
  DistributedSortedMap,
  DistributedTopic,
} from '../src/index.ts'

const listener = (): void => undefined

/** The arguments before the options, of every method of a resource. The compiler finds forgotten methods. */
type Methods<R> = {
  readonly [Method in Exclude<keyof R & string, keyof Resource | '~inTransaction'>]: readonly unknown[] | 'no options'
}

function methodsOf<R extends Resource>(type: ResourceType<R>, methods: Methods<R>): readonly [ResourceType, Methods<R>] {
  return [type, methods]
}

const mapMethods: Methods<DistributedMap<unknown, unknown>> = {
  local: [],
  set: ['k', 1],
  setIfAbsent: ['k', 1],
  setAll: [[['k', 1]]],
  get: ['k'],
  getOrDefault: ['k', 1],
  getAll: [['k']],
  has: ['k'],
  hasValue: [1],
  delete: ['k'],
  deleteIf: ['k', 1],
  replace: ['k', 1],
  replaceIf: ['k', 1, 2],
  getVersioned: ['k'],
  replaceIfVersion: ['k', 0, 1],
  deleteIfVersion: ['k', 0],
  compute: ['k', listener],
  computeIfAbsent: ['k', listener],
  computeIfPresent: ['k', listener],
  onChange: ['k', listener],
  watch: [],
  size: [],
  isEmpty: [],
  clear: [],
  entries: [],
  keys: [],
  values: [],
}

const resources: readonly (readonly [ResourceType, Readonly<Record<string, readonly unknown[] | 'no options'>>])[] = [
  methodsOf(DistributedAtomicLong, {
    get: [],
    set: [1],
    getAndSet: [1],
    compareAndSet: [0, 1],
    addAndGet: [1],
    getAndAdd: [1],
    incrementAndGet: [],
    decrementAndGet: [],
    getAndIncrement: [],
    getAndDecrement: [],
  }),
  methodsOf(DistributedAtomicValue, {
    local: [],
    get: [],
    getVersioned: [],
    set: [1],
    getAndSet: [1],
    compareAndSet: [0, 1],
    setIfVersion: [0, 1],
    update: [listener],
    onChange: [listener],
  }),
  methodsOf(DistributedIdGenerator, { nextId: [] }),
  methodsOf(DistributedMap, mapMethods),
  methodsOf(DistributedSortedMap, { ...mapMethods, deleteAll: [['a']] }),
  methodsOf(DistributedMultiMap, {
    add: ['k', 1],
    get: ['k'],
    delete: ['k', 1],
    deleteAll: ['k'],
    replaceValues: ['k', [1]],
    has: ['k'],
    hasEntry: ['k', 1],
    count: ['k'],
    size: [],
    isEmpty: [],
    clear: [],
    entries: [],
    keys: [],
    values: [],
    onChange: [listener],
    onChangeOf: ['k', listener],
  }),
  methodsOf(DistributedQueue, {
    offer: [1],
    poll: [],
    peek: [],
    take: [],
    size: [],
    isEmpty: [],
    clear: [],
  }),
  methodsOf(DistributedSet, {
    local: [],
    add: [1],
    delete: [1],
    has: [1],
    size: [],
    isEmpty: [],
    clear: [],
    values: [],
    onAdd: [listener],
    onRemove: [listener],
  }),
  methodsOf(DistributedJobQueue, {
    add: [1],
    addBulk: [[{ data: 1 }]],
    work: [listener],
    result: [1],
    get: [1],
    list: ['failed'],
    jobs: ['failed'],
    counts: [],
    cancel: [1],
    retry: [1],
    remove: [1],
    requeue: [1],
    retryAll: [{}],
    clean: [{ state: 'failed' }],
    pause: [],
    resume: [],
    configure: [{}],
    settings: [],
    schedule: ['name', { every: 1000 }, 1],
    unschedule: ['name'],
    schedules: [],
  }),
  methodsOf(DistributedBarrier, { setParties: [1], initialize: [2], await: [], parties: [], waiting: [] }),
  methodsOf(DistributedCountDownLatch, { trySetCount: [1], countDown: [], getCount: [], await: [] }),
  methodsOf(DistributedGroup, { local: [], join: [1], members: [], oldest: [], onJoin: [listener], onLeave: [listener] }),
  methodsOf(DistributedLeaderElection, {
    campaign: [],
    onElection: [listener],
    onChange: [listener],
    isLeader: [1],
    leader: [],
    resign: [],
    holders: [],
    waiting: [],
    onLoss: 'no options',
  }),
  methodsOf(DistributedLock, { lock: [], unlock: [], tryLock: [0], isLocked: [], holders: [], waiting: [] }),
  methodsOf(DistributedRateLimiter, { of: 'no options' }),
  methodsOf(DistributedReadWriteLock, {
    readLock: [],
    writeLock: [],
    tryReadLock: [0],
    tryWriteLock: [0],
    holders: [],
    waiting: [],
  }),
  methodsOf(DistributedSemaphore, {
    initialize: [1],
    acquire: [1],
    tryAcquire: [1, 0],
    availablePermits: [],
    addPermits: [1],
    setPermits: [1],
    holders: [],
    waiting: [],
  }),
  methodsOf(DistributedTopic, { publish: [1], onMessage: [listener] }),
]

async function call(type: ResourceType, method: string, parameters: readonly unknown[]): Promise<unknown> {
  const client = new StateMachineClient(new StateMachineCluster(new ResourceManager([type])))
  const resource = (await new ResourceClient(client, new Serializer()).create('/it', type)) as unknown as Record<
    string,
    (...parameters: readonly unknown[]) => unknown
  >
  const { index } = client.cluster
  // A method must reject, not throw.
  const result = resource[method]!(...parameters)
  const iterator = Object(result) as Partial<AsyncGenerator>
  const outcome = await (iterator.next === undefined ? (result as Promise<unknown>) : iterator.next()).then(
    () => 'no error',
    (error: unknown) => error,
  )
  expect(client.cluster.index, 'the call has sent nothing').toBe(index)
  return outcome
}

describe('options', () => {
  const cases = resources.flatMap(([type, methods]) =>
    Object.entries<readonly unknown[] | 'no options'>(methods)
      .filter(([, parameters]) => parameters !== 'no options')
      .map(([method, parameters]) => [type.type, method, type, parameters as readonly unknown[]] as const),
  )

  it.each(cases)('of %s.%s are checked: a misspelled one, and a value in their place', async (_, method, type, parameters) => {
    expect(await call(type, method, [...parameters, { timeOut: 300 }])).toMatchObject({
      code: 'COPYCAT_CONFIGURATION',
      option: 'timeOut',
      value: 300,
      rule: expect.stringContaining('known options: ') as string,
    })
    for (const value of [300, null, [], new AbortController().signal])
      expect(await call(type, method, [...parameters, value])).toMatchObject({
        code: 'COPYCAT_CONFIGURATION',
        option: 'options',
        value,
      })
    expect(await call(type, method, [...parameters, { signal: new AbortController() }])).toMatchObject({
      code: 'COPYCAT_CONFIGURATION',
      option: 'signal',
    })
  })

  it.each(allResources)('ttl and persistence of $type.withOptions are refused unless its values can expire', async (type) => {
    const client = new StateMachineClient(new StateMachineCluster(new ResourceManager([type])))
    const resource = await new ResourceClient(client, new Serializer()).create('/it', type)
    const canExpire = ['atomic-value', 'map', 'sorted-map', 'multi-map', 'set'].includes(type.type)
    for (const options of [{ ttl: 10 }, { persistence: 'EPHEMERAL' }] as const) {
      if (canExpire) expect(resource.withOptions(options)).toBeInstanceOf(type)
      else expect(() => resource.withOptions(options)).toThrow(Object.keys(options)[0])
    }
  })

  it('are tested for every resource', () => {
    expect(new Set(resources.map(([type]) => type))).toEqual(new Set(allResources))
  })
})
