import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type * as Copycat from '../src/index.ts'

type Copy = typeof Copycat

/** An installed copy has modules, and so classes, of its own. */
async function loadCopy(): Promise<Copy> {
  vi.resetModules()
  return import('../src/index.ts')
}

describe('two copies of Copycat in one process', () => {
  let first: Copy
  let second: Copy

  beforeAll(async () => {
    first = await loadCopy()
    second = await loadCopy()
  }, 60_000)

  it('are different classes, of which each recognises the objects of the other', () => {
    const classes = Object.entries(first).flatMap(([name, value]) =>
      typeof value === 'function' && /^class\b/.test(Function.prototype.toString.call(value)) ? [name as keyof Copy] : [],
    )
    expect(classes.length).toBeGreaterThan(40)

    const unknown = classes.filter((name) => {
      const type = second[name] as unknown as abstract new () => object

      expect(first[name]).not.toBe(type)
      return !(Object.create((first[name] as unknown as { prototype: object }).prototype) instanceof type)
    })

    // A class in this list needs `shareClass`.
    expect(unknown).toEqual([])
  })

  it('work together: the replica is of one copy, its resources are of the other', async () => {
    const member = { id: 1, host: 'here', port: 1 }
    const replica = await first.CopycatReplica.open({
      logger: {},
      memberId: 1,
      members: [member],
      transport: new second.LocalTransport({ network: new second.LocalNetwork() }),
      storage: new second.Storage({ level: 'MEMORY' }),
      resources: second.allResources,
    })
    onTestFinished(() => replica.close())

    const map = await replica.create('/map', second.DistributedMap<string, number>)
    const received: unknown[] = []

    await map.onChange(({ value }) => received.push(value))
    await map.set('a', 1)
    await map.set('a', 2)
    expect(await map.get('a')).toBe(2)
    await expect.poll(() => received).toEqual([1, 2])

    const lock = await replica.create('/lock', second.DistributedLock)
    const hold = await lock.lock()
    await hold.release()
    const error = await replica.create('/map', second.DistributedLock).catch((reason: unknown) => reason)
    expect(error).toBeInstanceOf(second.ResourceTypeError)
    expect(error).toBeInstanceOf(first.ResourceTypeError)
  })
})
