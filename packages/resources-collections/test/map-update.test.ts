import { describe, expect, it } from 'vitest'
import { DistributedMap } from '../src/index.ts'
import { createFixture } from '@copycat/resource-manager/testing'
import { oneClient, settled, twoClients } from '@copycat/resource-manager/test/worlds'

const never = new Promise<never>(() => undefined)

describe('DistributedMap, computed', () => {
  it('ends at its timeout or signal, also during the callback, and then writes nothing', async () => {
    const { cluster, resource: map } = await oneClient(DistributedMap<string, number>)
    await map.set('there', 1)
    const controller = new AbortController()

    const timed = [
      map.update('a', () => never, { timeout: 100 }),
      map.withOptions({ timeout: 100 }).computeIfAbsent('a', () => never),
      map.updateIfPresent('there', () => never, { timeout: 100 }),
    ]
    const aborted = map.update('a', () => never, { signal: controller.signal })
    await settled()

    cluster.advance(100)
    controller.abort(new Error('enough'))

    for (const call of timed)
      await expect(call).rejects.toMatchObject({
        code: 'COPYCAT_TIMEOUT',
        outcome: 'not-applied',
        message: expect.stringMatching(/^(update|compute)\w* on \S+: the callback has not returned .* 100 ms/),
      })
    await expect(aborted).rejects.toMatchObject({ code: 'COPYCAT_ABORTED', outcome: 'not-applied', cause: new Error('enough') })
    expect(await map.update('there', async (value) => value! + 1, { timeout: 100 })).toBe(2)
  })

  it('calls the callback only if there is a value, or only if there is none', async () => {
    const { resource: map } = await oneClient(DistributedMap<string, number>)

    expect(await map.updateIfPresent('a', (value) => value + 1)).toBeUndefined()
    expect(await map.computeIfAbsent('a', () => 5)).toBe(5)
    expect(await map.computeIfAbsent('a', () => 6)).toBe(5)
    expect(await map.updateIfPresent('a', (value) => value + 1)).toBe(6)
    expect(await map.computeIfAbsent('b', () => undefined)).toBeUndefined()

    await map.delete('a')
    expect(await map.isEmpty()).toBe(true)
  })

  it('treats a stored undefined as a value', async () => {
    const { resource: map } = await oneClient(DistributedMap<string, number | null | undefined>)

    await map.set('a', undefined)
    expect(await map.updateIfPresent('a', () => 1)).toBe(1)

    const quicker = async (): Promise<number> => {
      await map.set('b', null)
      return 1
    }

    expect(await map.computeIfAbsent('b', quicker)).toBe(null)
  })

  it('computes a value for the key and with the options that it was given, even if the caller changes them', async () => {
    const { cluster, resource: map } = await oneClient(DistributedMap<{ id: number }, string>)
    const key = { id: 1 }
    const options = { ttl: 60_000 }

    const computing = map.computeIfAbsent(key, () => 'first', options)
    key.id = 2
    options.ttl = 1
    await computing

    cluster.advance(100)
    expect(await map.get({ id: 1 })).toBe('first')
    expect(await map.has({ id: 2 })).toBe(false)
  })

  it.each(['update', 'updateIfPresent'] as const)(
    'repeats %s with the original key, if the caller changes it',
    async (method) => {
      const { resource: map } = await oneClient(DistributedMap<{ id: number }, string>)
      await map.set({ id: 1 }, 'old')
      await map.set({ id: 2 }, 'other')
      const key = { id: 1 }
      const seen: (string | undefined)[] = []

      await map[method](key, async (value: string | undefined) => {
        seen.push(value)
        if (seen.length > 1) return 'updated'

        // The callback causes a conflict, so the call has to read again.
        key.id = 2
        await map.setAll([
          [{ id: 1 }, 'newer'],
          [{ id: 2 }, 'other'],
        ])
        return 'outdated'
      })

      expect(seen).toEqual(['old', 'newer'])
      expect(await map.get({ id: 1 })).toBe('updated')
    },
  )

  it('loses no update when many run at once', async () => {
    const { parties } = await createFixture(DistributedMap<string, number>, 3)
    const updatesEach = 8

    await Promise.all(
      parties.flatMap(({ resource }) =>
        Array.from({ length: updatesEach }, () => resource.update('a', (value = 0) => value + 1)),
      ),
    )

    for (const { resource } of parties) expect(await resource.get('a')).toBe(parties.length * updatesEach)
  })
})

describe('calls of compute that conflict', () => {
  /** How long a call may keep the turn while others wait. */
  const maxTurn = 1_000
  const add = (value = 0): number => value + 1

  /** Starts a call on the key `a` that loses its first attempt to a write of 10, and so has the turn while it runs `retry`. */
  async function withTurn(retry: (map: DistributedMap<string, number>, value: number) => Promise<number>) {
    const { cluster, client, resource: map } = await oneClient(DistributedMap<string, number>)
    let attempts = 0

    const first = map.update('a', async (value = 0) => {
      attempts += 1
      if (attempts === 2) return retry(map, value)
      if (attempts === 1) await map.set('a', 10)
      return value + 1
    })
    await settled()

    expect(attempts).toBe(2)

    return { cluster, map, first, client }
  }

  it.each(['update', 'updateIfPresent'] as const)('take turns in %s, across the instances of a client', async (method) => {
    const { cluster, copycat, resource } = await oneClient(DistributedMap<string, number>)
    await resource.set('a', 0)
    const again = await copycat.create('/it', DistributedMap<string, number>)
    const { index } = cluster

    const updates = [again, resource].flatMap((map) => Array.from({ length: 100 }, () => map.withOptions({})[method]('a', add)))
    await Promise.all(updates)

    const commands = cluster.index - index
    expect(commands).toBeLessThan(2 * updates.length)
    expect(await resource.get('a')).toBe(updates.length)
    expect(resource['~context'].events.turns['queues'].size).toBe(0)
  })

  it('wait within their own timeout and signal, and do not hold up other keys', async () => {
    const { cluster, map } = await withTurn(() => never)
    const controller = new AbortController()
    const calls = Promise.allSettled([
      map.update('a', add, { timeout: 100 }),
      map.update('a', add, { signal: controller.signal }),
    ])

    expect(await map.update('b', add)).toBe(1)

    cluster.advance(100)
    controller.abort()

    const message = expect.stringContaining('earlier updates of the same value') as unknown
    expect(await calls).toMatchObject([
      { reason: { code: 'COPYCAT_TIMEOUT', outcome: 'not-applied', message } },
      { reason: { code: 'COPYCAT_ABORTED', outcome: 'not-applied' } },
    ])
    expect(await map.get('a')).toBe(10)
  })

  it('go on when a callback throws', async () => {
    let fail!: (error: Error) => void
    const { map, first } = await withTurn(() => new Promise((_, reject) => (fail = reject)))
    const next = map.update('a', add)

    fail(new Error('a typo'))

    await expect(first).rejects.toThrow('a typo')
    expect(await next).toBe(11)
  })

  it('go on after a second if a callback hangs', async () => {
    const { cluster, map } = await withTurn(() => never)
    const next = map.update('a', add)

    cluster.advance(maxTurn - 1)
    await settled()
    expect(await map.get('a')).toBe(10)

    cluster.advance(1)
    expect(await next).toBe(11)
  })

  it('go on after a second if a slow call keeps losing to another client', async () => {
    const { cluster, one, other } = await twoClients(DistributedMap<string, number>)
    const map = one.resource
    const callbackTime = 300
    const slow = map.update('a', async (value) => {
      await new Promise<void>((resolve) => cluster.after(callbackTime, resolve))
      return add(value)
    })

    const lose = async (): Promise<void> => {
      await settled()
      await other.resource.increment('a')
      cluster.advance(callbackTime)
      await settled()
    }

    await lose()
    let isDone = false
    void map.update('a', add).then(() => (isDone = true))
    for (let waited = 0; waited < maxTurn; waited += callbackTime) await lose()
    expect(isDone).toBe(true)

    cluster.advance(callbackTime)
    // Five increments and the two updates.
    expect(await slow).toBe(7)
  })

  it('do not deadlock if a callback computes the same key', async () => {
    const { cluster, first } = await withTurn(async (map) => map.update('a', add))

    cluster.advance(maxTurn)

    expect(await first).toBe(12)
  })

  it('stop waiting for each other when the client loses contact, so that each fails in its own time', async () => {
    const { client, map } = await withTurn(() => never)
    const next = map.update('a', add)

    client.end('expired')

    await expect(next).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })
  })
})

describe.each(['update', 'updateIfPresent'] as const)('the key of %s', (method) => {
  it('keeps its time to live, unless the call or a default sets one', async () => {
    const { cluster, resource: map } = await oneClient(DistributedMap<string, number>)
    const ttl = 100
    const elapsed = 60
    await map.setAll(Object.entries({ kept: 1, set: 1, default: 1, endless: 1 }), { ttl })
    cluster.advance(elapsed)

    await map[method]('kept', () => 2)
    await map[method]('set', () => 2, { ttl })
    await map.withOptions({ ttl })[method]('default', () => 2)
    await map[method]('endless', () => 2, { ttl: Infinity })

    cluster.advance(ttl - elapsed - 1)
    expect(await map.get('kept')).toBe(2)

    cluster.advance(1)
    expect(await map.get('kept')).toBeUndefined()
    expect(await map.size()).toBe(3)

    cluster.advance(elapsed)
    expect(await map.get('endless')).toBe(2)
    expect(await map.size()).toBe(1)
  })

  it('keeps its owner', async () => {
    const { one: owner, other } = await twoClients(DistributedMap<string, number>)

    await owner.resource.set('a', 1, { persistence: 'EPHEMERAL' })
    await other.resource[method]('a', () => 2)
    other.client.end('closed')
    other.client.recover()
    expect(await other.resource.get('a')).toBe(2)

    owner.client.end('closed')
    expect(await other.resource.get('a')).toBeUndefined()
  })
})

it('an update that always loses to other writes ends at the callTimeout, and says why', async () => {
  const { cluster, client, resource: map } = await oneClient(DistributedMap<string, number>)
  Object.assign(client, { callTimeout: 1_000 })

  const update = map.update('count', async (count = 0) => {
    if (count < 100) await map.increment('count')
    cluster.advance(100)
    return count + 1
  })

  await expect(update).rejects.toThrow(/other writes changed the value.*1000 ms/)
})
