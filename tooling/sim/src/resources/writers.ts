import type { PendingOperation, VersionedRegisterInput, VersionedRegisterOutput } from '@copycat-tooling/linearizability'
import { DistributedAtomicLong, DistributedAtomicValue } from '@copycat/resources-atomic'
import { DistributedMap } from '@copycat/resources-collections'
import { type Actor, type Calls, deadline } from './calls.ts'
import { MapListener } from './map-listener.ts'
import type { ValueJudge } from './value-judge.ts'

/** Keys that only clients write which listen to the map. */
const watchedKeys = ['w1', 'w2', 'w3', 'w4', 'w5', 'w6'] as const

const mapOperations = ['getAndSet', 'get', 'setIfVersion', 'compareAndSet'] as const
const valueOperations = ['getAndSet', 'get', 'setIf', 'setIf'] as const

/** The most milliseconds between a read and the write that depends on it. Others can write meanwhile. */
const maxThinkMillis = 300

/** Clients that read and write maps, values and numbers. No value is written twice in a run. */
export class Writers {
  private readonly calls: Calls
  private readonly values: ValueJudge
  private lastId = 0

  constructor(calls: Calls, values: ValueJudge) {
    this.calls = calls
    this.values = values
  }

  async map(path: string, actor: Actor): Promise<void> {
    const map = await this.calls.create(path, DistributedMap<string, number>, actor)
    if (map === undefined) return

    const { random, world } = actor
    if (random.chance(1, 25)) {
      await this.listen(path, map, actor)
      return
    }

    const key = random.pick(['a', 'b'])
    const value = ++this.lastId
    const record = (input: VersionedRegisterInput): PendingOperation<VersionedRegisterOutput> =>
      this.values.registers.invoke(actor.name, `${path} ${key}`, input, world.now())

    const operation = random.pick(mapOperations)
    if (operation === 'getAndSet') {
      await this.calls.judged(
        'getAndSet',
        actor,
        record({ type: 'set', value }),
        () => map.getAndSet(key, value, { timeout: deadline }),
        (previous) => ({ previous: previous ?? null }),
      )
      return
    }

    const present = await this.calls.judged(
      'get',
      actor,
      record({ type: 'get' }),
      () => map.getVersioned(key, { timeout: deadline }),
      versioned,
    )
    if (operation === 'get' || present === undefined) return

    await world.sleep(random.integer(maxThinkMillis))
    const isByVersion = operation === 'setIfVersion'
    const { value: expected = null, version = 0 } = present
    const pending = record(
      isByVersion ? { type: 'compareVersionAndSet', expected: version, value } : { type: 'compareAndSet', expected, value },
    )

    await this.calls.judged(
      operation,
      actor,
      pending,
      () =>
        isByVersion
          ? map.setIfVersion(key, version, value, { timeout: deadline })
          : map.compareAndSet(key, typeof expected === 'number' ? expected : undefined, value, { timeout: deadline }),
      (isSet) => ({ isSet }),
    )
  }

  private async listen(path: string, map: DistributedMap<string, number>, actor: Actor): Promise<void> {
    const heard = new MapListener(`${actor.name} on ${path}`, (text) => this.calls.ports.fail('event-order', text))
    const listener = await this.calls.attempt('onChange', actor, () =>
      map.onChange((change) => heard.changed(change), { timeout: deadline, onGap: () => heard.gap() }),
    )

    for (let left = actor.random.integer(8); left > 0 && actor.world.mayStart; left--) {
      await actor.world.sleep(actor.random.integer(1_500))
      // Several events at once: when a connection ends, some of them may have arrived and others not.
      await Promise.all(
        watchedKeys.map((key) => this.calls.attempt('put', actor, () => map.set(key, ++this.lastId, { timeout: deadline }))),
      )
    }

    listener?.close()
  }

  async value(path: string, actor: Actor): Promise<void> {
    const atomic = await this.calls.create(path, DistributedAtomicValue<number>, actor)
    if (atomic === undefined) return

    const { random, world } = actor
    const value = ++this.lastId
    const record = (input: VersionedRegisterInput): PendingOperation<VersionedRegisterOutput> =>
      this.values.registers.invoke(actor.name, path, input, world.now())

    const operation = random.pick(valueOperations)
    if (operation === 'getAndSet') {
      await this.calls.judged(
        'getAndSet',
        actor,
        record({ type: 'set', value }),
        () => atomic.getAndSet(value, { timeout: deadline }),
        (previous) => ({ previous: previous ?? null }),
      )
      return
    }

    const present = await this.calls.judged(
      'get',
      actor,
      record({ type: 'get' }),
      () => atomic.getVersioned({ timeout: deadline }),
      versioned,
    )
    if (operation === 'get' || present === undefined) return

    await world.sleep(random.integer(maxThinkMillis))
    const { value: expected = null, version = 0 } = present
    const isByVersion = random.chance(1, 2)
    const pending = record(
      isByVersion ? { type: 'compareVersionAndSet', expected: version, value } : { type: 'compareAndSet', expected, value },
    )

    await this.calls.judged(
      'set if',
      actor,
      pending,
      () =>
        isByVersion
          ? atomic.setIfVersion(version, value, { timeout: deadline })
          : atomic.compareAndSet(typeof expected === 'number' ? expected : undefined, value, { timeout: deadline }),
      (isSet) => ({ isSet }),
    )
  }

  /** Counters in a map. The amounts for the key `large` take its value through the longer encodings of numbers. */
  async counter(path: string, actor: Actor): Promise<void> {
    const map = await this.calls.create(path, DistributedMap<string, number>, actor)
    if (map === undefined) return

    const { random, world } = actor
    const key = random.pick(['small', 'large'])
    const delta = random.between(-5, 9) * (key === 'large' ? 2 ** 29 : 13)

    const method = random.pick(['get', 'increment', 'increment', 'update'] as const)
    const options = { timeout: deadline }
    const calls = {
      get: () => map.get(key, options),
      increment: () => map.increment(key, delta, options),
      update: () => map.update(key, (count = 0) => count + delta, options),
    }

    const input = method === 'get' ? ({ type: 'get' } as const) : ({ type: 'add', delta } as const)
    const pending = this.values.counters.invoke(actor.name, `${path} ${key}`, input, world.now())
    await this.calls.judged(method, actor, pending, calls[method], (count) => count ?? 0)
  }

  async long(path: string, actor: Actor): Promise<void> {
    const long = await this.calls.create(path, DistributedAtomicLong, actor)
    if (long === undefined) return

    const delta = actor.random.between(-5, 9)
    const isRead = actor.random.chance(1, 3)
    const pending = this.values.counters.invoke(
      actor.name,
      path,
      isRead ? { type: 'get' } : { type: 'add', delta },
      actor.world.now(),
    )

    await this.calls.judged(
      'add',
      actor,
      pending,
      () => (isRead ? long.get({ timeout: deadline }) : long.increment(delta, { timeout: deadline })),
      Number,
    )
  }
}

function versioned(present: { readonly value: number; readonly version: number } | undefined): {
  readonly value: number | null
  readonly version: number
} {
  return { value: present?.value ?? null, version: present?.version ?? 0 }
}
