import {
  DistributedAtomicValue,
  DistributedGroup,
  DistributedJobQueue,
  type Job,
  DistributedLeaderElection,
  DistributedLock,
  DistributedMap,
  DistributedMultiMap,
  DistributedSet,
  DistributedTopic,
  NamedJobQueue,
  type Resource,
  type ResourceType,
  Serializer,
  VersionedMap,
} from '@copycat/all'
import { createBackend } from '@copycat/bullmq'
import { bindAsyncContext } from '@copycat/utils'
import { CopycatStore } from '@copycat/express-session'
import type { SessionData } from 'express-session'
import { request, type Scenario, type Trial } from './trial.ts'

/** The owner registers on a resource, and then a stranger acts on it. */
export function on<R extends Resource>(
  type: ResourceType<R>,
  register: (resource: R, trial: Trial) => unknown,
  act: (resource: R, trial: Trial) => unknown = () => undefined,
): Scenario {
  return async (trial) => {
    const resource = await trial.create(type)
    await trial.asOwner(() => register(resource, trial))
    await act(resource, trial)
    await trial.cluster.advance(100)
  }
}

const ignore = (): void => undefined
const put = (map: DistributedMap<unknown, unknown>): unknown => map.set('key', 1)
const add = (map: DistributedMultiMap<unknown, unknown>): unknown => map.add('key', 1)
const remove = async ({ path }: Resource, trial: Trial): Promise<unknown> => (await trial.client()).delete(path, { force: true })
const endSession = (_resource: Resource, trial: Trial): unknown => trial.endSession()
const onAbort = (signal: AbortSignal, { callback }: Trial): void => signal.addEventListener('abort', callback)

class Point {
  x = 1
}

/** Only another client knows the class of this value. */
async function putUnreadable(_map: Resource, trial: Trial): Promise<void> {
  const writer = await trial.cluster.client({ serializer: new Serializer().register(Point) })
  const map = await writer.create('/resource', DistributedMap)
  await map.set('key', new Point())
}

/** Writes and reads a point with a serializer of the test. */
function coding(serializerOf: (trial: Trial) => Serializer): Scenario {
  return async (trial) => {
    await trial.client({ serializer: trial.asOwner(() => serializerOf(trial)) })
    const map = await trial.create(DistributedMap)
    await trial.asOwner(async () => {
      await map.set('key', new Point())
      await Promise.all([map.get('key'), request.run('stranger', () => map.size())])
    })
  }
}

const pointSerializer = (trial: Trial) => ({ write: trial.callback, read: trial.returning(new Point()) })

const session = { cookie: { originalMaxAge: 1_000 } } as SessionData
const storing = (call: (store: CopycatStore, callback: () => void) => void): Scenario =>
  on(DistributedMap, (map, { callback }) => call(new CopycatStore(map), callback))

/** The callbacks of the built-in resources, of the serializer and of the adapters. */
export const resourceScenarios: Record<string, Scenario | readonly Scenario[]> = {
  'DistributedJobQueue.work(handler)': on(
    DistributedJobQueue,
    (queue, t) => queue.work(t.callback),
    (queue) => queue.add(1),
  ),
  'NamedJobQueue.work(handler)': on(
    NamedJobQueue<{ mail: { data: number } }>,
    (queue, t) => queue.work({ mail: t.callback }),
    (queue) => queue.add(1, { name: 'mail' }),
  ),
  'WorkOptions.onCompleted': on(
    DistributedJobQueue,
    (queue, t) => queue.work(() => undefined, { onCompleted: t.callback }),
    (queue) => queue.add(1),
  ),
  'WorkOptions.onFailed': on(
    DistributedJobQueue,
    (queue, t) => queue.work(() => Promise.reject(new Error('no')), { onFailed: t.callback }),
    (queue) => queue.add(1, { attempts: 1 }),
  ),
  'Job.step(fn)': on(
    DistributedJobQueue,
    (queue, t) => {
      const asOwner = bindAsyncContext((job: Job<unknown>) => job.step('step', t.callback))
      return queue.work(asOwner)
    },
    (queue) => queue.add(1),
  ),
  'Job.signal': on(
    DistributedJobQueue,
    (queue, t) =>
      queue.work(({ signal }) => new Promise((resolve) => signal.addEventListener('abort', () => resolve(t.callback())))),
    async (queue, t) => {
      const { id } = await queue.add(1)
      await t.cluster.advance(100)
      await queue.cancel(id)
    },
  ),
  'DistributedLock.withLock(fn)': on(DistributedLock, (lock, t) => lock.withLock(t.callback)),
  'LockHandle.signal': [
    async (t) => {
      const lock = await t.create(DistributedLock)
      const handle = await lock.lock()
      t.asOwner(() => onAbort(handle.signal, t))
      await handle.release()
    },
    on(DistributedLock, async (lock, t) => onAbort((await lock.lock()).signal, t), endSession),
  ],
  'Leadership.signal': async (t) => {
    const election = await t.create(DistributedLeaderElection)
    const leadership = await election.campaign()
    t.asOwner(() => onAbort(leadership.signal, t))
    await leadership.resign()
  },
  'DistributedAtomicValue.onChange(listener)': on(
    DistributedAtomicValue,
    (value, t) => value.onChange(t.callback),
    (value) => value.set(1),
  ),
  'DistributedAtomicValue.update(change)': on(DistributedAtomicValue, (value, t) => value.update(t.returning(1))),
  'MapResource.update(change)': on(DistributedMap, (map, t) => map.update('key', t.returning(1))),
  'MapResource.computeIfAbsent(make)': on(DistributedMap, (map, t) => map.computeIfAbsent('key', t.returning(1))),
  'MapResource.updateIfPresent(change)': on(DistributedMap, (map, t) =>
    map.set('key', 1).then(() => map.updateIfPresent('key', t.returning(2))),
  ),
  'MapResource.onChange(listener)': [
    on(DistributedMap, (map, t) => map.onChange(t.callback), put),
    on(
      DistributedMap,
      (map, t) => map.onChange('key', t.callback),
      (map, t) => t.endSession().then(() => put(map)),
    ),
  ],
  'DistributedMultiMap.onChange(listener)': on(DistributedMultiMap, (map, t) => map.onChange(t.callback), add),
  'DistributedSet.onAdd(listener)': on(
    DistributedSet,
    (set, t) => set.onAdd(t.callback),
    (set) => set.add(1),
  ),
  'DistributedSet.onRemove(listener)': on(
    DistributedSet,
    (set, t) => set.onRemove(t.callback),
    (set) => set.add(1).then(() => set.delete(1)),
  ),
  'DistributedTopic.onMessage(listener)': on(
    DistributedTopic,
    (topic, t) => topic.onMessage(t.callback),
    (topic) => topic.publish(1),
  ),
  'DistributedGroup.onJoin(listener)': on(
    DistributedGroup,
    (group, t) => group.onJoin(t.callback),
    (group) => group.join(1),
  ),
  'DistributedGroup.onLeave(listener)': on(
    DistributedGroup,
    (group, t) => group.onLeave(t.callback),
    async (group) => (await group.join(1)).leave(),
  ),
  'DistributedLeaderElection.onChange(listener)': on(
    DistributedLeaderElection,
    (election, t) => election.onChange(t.callback),
    (election) => election.campaign(),
  ),
  'DistributedLeaderElection.onElection(listener)': on(
    DistributedLeaderElection,
    (election, t) => election.onElection(t.callback),
    // The second election follows from a call of the stranger.
    (election, t) => t.cluster.advance(100).then(() => election.resign()),
  ),
  'DistributedLeaderElection.onLoss(listener)': on(
    DistributedLeaderElection,
    (election, t) => election.onLoss(t.callback),
    (election, t) => election.campaign().then(() => t.endSession()),
  ),
  'LocalCopy.onChange(listener)': async (t) => {
    const map = await t.create(DistributedMap)
    const copy = await map.local()
    t.asOwner(() => copy.onChange(t.callback))
    await put(map)
  },
  'LocalOptions.onDelete': on(DistributedMap, (map, t) => map.local({ onDelete: t.callback }), remove),
  'ListenerOptions.onDelete': [
    on(DistributedTopic, (topic, t) => topic.onMessage(ignore, { onDelete: t.callback }), remove),
    on(DistributedGroup, (group, t) => group.join(1, { onDelete: t.callback }), remove),
    on(
      DistributedLeaderElection,
      (election, t) => election.campaign().then(() => election.onElection(ignore, { onDelete: t.callback })),
      remove,
    ),
  ],
  'ListenerOptions.onGap': on(DistributedTopic, (topic, t) => topic.onMessage(ignore, { onGap: t.callback }), endSession),
  'DecodeErrorOptions.onDecodeError': [
    on(DistributedMap, (map, t) => map.onChange(ignore, { onDecodeError: t.callback }), putUnreadable),
    on(DistributedMap, (map, t) => map.local({ onDecodeError: t.callback }), putUnreadable),
  ],
  'VersionedMap.some(test)': async (t) => {
    const map = new VersionedMap<number>()
    map.set('key', 1)
    t.asOwner(() => map.some(t.returning(true)))
  },
  'Serializer.register(typeSerializer)': coding((t) => new Serializer().register(Point, t.returning(pointSerializer(t)))),
  'TypeOptions.serializer': coding((t) => new Serializer().register(Point, { serializer: pointSerializer(t) })),
  'TypeOptions.factory': coding((t) => new Serializer().register(Point, { factory: t.returning(new Point()) })),
  'BullMQBackendOptions.path': async (t) => {
    const backend = createBackend(await t.client(), { path: t.returning('/bullmq') })
    t.asOwner(() => backend('mails', { connection: {} }))
  },
  'CopycatStore.get(callback)': storing((store, callback) => store.get('id', callback)),
  'CopycatStore.set(callback)': storing((store, callback) => store.set('id', session, callback)),
  'CopycatStore.touch(callback)': storing((store, callback) => store.touch('id', session, callback)),
  'CopycatStore.destroy(callback)': storing((store, callback) => store.destroy('id', callback)),
  'CopycatStore.all(callback)': storing((store, callback) => store.all(callback)),
  'CopycatStore.length(callback)': storing((store, callback) => store.length(callback)),
  'CopycatStore.clear(callback)': storing((store, callback) => store.clear(callback)),
}
