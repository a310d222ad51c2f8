import { DistributedMap } from '@copycat/resources-collections'
import { type File, MemoryFileSystem, Storage } from '@copycat/storage'
import { LocalNetwork } from '@copycat/transport-local'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CopycatReplica } from '../src/index.ts'
import { replicaOptions, time } from './clusters.ts'

const syncMillis = 50

class SlowFileSystem extends MemoryFileSystem {
  override async open(...args: Parameters<MemoryFileSystem['open']>): Promise<File> {
    const file = await super.open(...args)
    const sync = file.sync.bind(file)
    const clock = time()
    file.sync = () => clock.sleep(syncMillis).then(sync)
    return file
  }
}

async function openAt(role: string) {
  const network = new LocalNetwork()
  const members = [1, 2, 3].map((id) => ({ id, host: `member-${id}`, port: 5001 }))
  const replicas = await Promise.all(
    members.map(({ id }) => {
      const storage = new Storage({ directory: 'data', fileSystem: new SlowFileSystem() })
      return CopycatReplica.open({ ...replicaOptions(network, members, id), storage })
    }),
  )
  onTestFinished(async () => void (await Promise.all(replicas.map((replica) => replica.close()))))

  const copycat = replicas.find(({ server }) => server.state === role)!
  const map = await copycat.create('/map', DistributedMap<unknown, number>)
  const other = await copycat.create('/other', DistributedMap<unknown, number>)
  await time().sleep(2_000)
  return { copycat, map, other }
}

/** The result of a call, and how many syncs it took. */
async function measure(call: Promise<unknown>): Promise<{ value: unknown; syncs: number }> {
  const { context } = time()
  const start = context.monotonic()
  const value = await call
  return { value, syncs: Math.round((context.monotonic() - start) / syncMillis) }
}

describe.each(['leader', 'follower'])('A read at the %s', (role) => {
  it('waits only for the writes that it could see', async () => {
    const { copycat, map, other } = await openAt(role)
    void map.set({ id: 1 }, 7)
    await time().sleep(1)

    // This write needs a second sync.
    void map.set({ id: 2 }, 8)
    const sameKey = measure(map.get({ id: 1 }))
    const wholeMap = measure(map.size())
    const otherKey = measure(map.has({ id: 3 }))
    const otherMap = measure(other.size())
    const path = measure(copycat.exists('/map'))

    expect(await sameKey).toEqual({ value: 7, syncs: 1 })
    expect(await wholeMap).toEqual({ value: 2, syncs: 2 })
    expect(await otherKey).toEqual({ value: false, syncs: 0 })
    expect(await otherMap).toEqual({ value: 0, syncs: 0 })
    expect(await path).toEqual({ value: true, syncs: 0 })
  })

  it('sees every kind of write that was not awaited', { tags: 'heavy' }, async () => {
    const { copycat, map } = await openAt(role)
    const sameMap = await copycat.create('/map', DistributedMap<unknown, number>)
    const writes: [() => Promise<unknown>, number | undefined][] = [
      [() => sameMap.set('k', 1), 1],
      [() => map.increment('k'), 2],
      [() => map.delete('k'), undefined],
      [() => map.setAll([['k', 3]]), 3],
      [() => map.clear(), undefined],
      [() => copycat.transaction((t) => t.on(map).set('k', 4)), 4],
    ]
    for (const [write, expected] of writes) {
      void write()
      expect(await map.get('k')).toBe(expected)
    }

    void copycat.create('/new', DistributedMap)
    expect(await copycat.exists('/new')).toBe(true)

    void copycat.delete('/map')
    await expect(map.get('k')).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })
  })
})
