import { expect, it, vi } from 'vitest'

/** The state of the test runner, and lists in which Node.js notes the modules that it has loaded. */
const changing =
  /vitest|jest|expect-global|^process\.(moduleLoadList|stdout|stderr|stdin|channel|_channel|Symbol\(kChannelHandle\))/

/** The two properties that an import adds, which copies of Copycat in one process must share. */
const shared = /^Symbol\(copycat\.(writeBacks|drains)\)/

/** Every property that can be reached from `globalThis`, with those of prototypes, by its path. Calls no getter below it. */
function allGlobals(): Map<string, unknown> {
  const found = new Map<string, unknown>()
  const seen = new Set<unknown>([globalThis])
  const queue: [path: string, object: object][] = [['', globalThis]]
  const note = (path: string, value: unknown): void => {
    if (changing.test(path) || shared.test(path)) return

    found.set(path, value)
    if (Object(value) !== value || seen.has(value)) return

    seen.add(value)
    queue.push([`${path}.`, value as object])
  }

  for (const [path, object] of queue) {
    note(`${path}[[Prototype]]`, Object.getPrototypeOf(object))
    for (const key of Reflect.ownKeys(object)) {
      // Node.js defines many globals when they are first read. It warns about a read of `localStorage`.
      if (object === globalThis && key !== 'localStorage') note(String(key), Reflect.get(object, key))
      for (const [field, value] of Object.entries(Object.getOwnPropertyDescriptor(object, key) ?? {}))
        note(field === 'value' ? `${path}${String(key)}` : `${path}${String(key)}:${field}`, value)
    }
  }

  return found
}

function changesSince(before: Map<string, unknown>): string[] {
  const now = allGlobals()
  const paths = new Set([...before.keys(), ...now.keys()])
  return [...paths].filter((path) => before.has(path) !== now.has(path) || !Object.is(before.get(path), now.get(path)))
}

it('no global, prototype or listener of the process changes by the import, by open(), or by a handler', async () => {
  allGlobals()
  const before = allGlobals()
  expect([...before.keys()]).toEqual(expect.arrayContaining(['Date.prototype.getTimezoneOffset', 'process._events.warning']))

  const { openClient, openReplica, TrapProbe } = await import('./real-replica.ts')
  expect(changesSince(before)).toEqual([])

  await using replica = await openReplica()
  await using client = await openClient(replica)
  expect(changesSince(before)).toEqual([])

  const probe = await client.create('/probe', TrapProbe)
  expect(await probe.isTrapped()).toBe(true)
  expect(changesSince(before)).toEqual([])
  expect(new Date().constructor).toBe(Date)
}, 60_000)

it('the handlers of built-in resources run without the determinism guard, but not those of a subclass', async () => {
  const { DeterminismGuard } = await import('@copycat/executor')
  const { StateMachineClient, StateMachineCluster } = await import('@copycat/resource-manager/testing')
  const { allResources, DistributedAtomicLong, ResourceClient, ResourceManager } = await import('../src/index.ts')
  const machineClasses = allResources.map((type) => type.stateMachine().constructor)
  expect(machineClasses.filter((type) => !Object.hasOwn(type, 'deterministic'))).toEqual([])

  const LongMachine = DistributedAtomicLong.stateMachine().constructor as new () => object

  class OwnLong extends DistributedAtomicLong {
    static override stateMachine(): ReturnType<typeof DistributedAtomicLong.stateMachine> {
      return new (class extends LongMachine {})() as never
    }
  }

  const isGuarded = async (type: typeof DistributedAtomicLong): Promise<boolean> => {
    const determinismGuard = new DeterminismGuard()
    const enter = vi.spyOn(determinismGuard, 'enter')
    const copycat = new ResourceClient(
      new StateMachineClient(new StateMachineCluster(new ResourceManager([type], { determinismGuard }))),
    )
    const counter = await copycat.create('/long', type)
    await counter.increment()

    return enter.mock.calls.length > 0
  }
  expect(await isGuarded(DistributedAtomicLong)).toBe(false)
  expect(await isGuarded(OwnLong)).toBe(true)
}, 60_000)
