// @module-tag heavy
import { DistributedIdGenerator } from '@copycat/resources-atomic'
import { DistributedMap, type WatchOptions } from '@copycat/resources-collections'
import { DistributedLeaderElection, DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { MemoryFileSystem } from '@copycat/storage'
import { describe, expect, it } from 'vitest'
import type { CopycatReplica } from '../src/index.ts'
import { Machines, memberAt } from './machines.ts'

const resources = [DistributedIdGenerator, DistributedLeaderElection, DistributedLock, DistributedMap, DistributedJobQueue]
const Prices = DistributedMap<string, number>
const hour = 3_600_000

/** The first index of a restored log follows from the time of day. */
const indexesPerSecond = 2 ** 20

/** Machines with a cluster of three, which is replaced by restores. */
class Site extends Machines {
  replicas: CopycatReplica[] = []

  static async open(): Promise<Site> {
    const site = new Site(resources)
    site.replicas = await site.openThree()
    return site
  }

  get copycat(): CopycatReplica {
    return this.replicas[0]!
  }

  async backup(): Promise<Uint8Array> {
    await this.until(this.copycat.server.cluster.backup('backup'))
    return this.disks.get(1)!.contentOf('backup')!
  }

  async restore(backup: Uint8Array): Promise<void> {
    await this.close(this.replicas)
    for (const id of [1, 2, 3]) {
      const disk = new MemoryFileSystem()
      const file = await disk.open('backup', { create: true })
      file.write(backup, 0)
      this.disks.set(id, disk)
    }

    this.replicas = await this.openThree({ restore: 'backup' })
  }
}

/** Draws one of each kind of number that is promised to grow. */
async function draw(copycat: CopycatReplica): Promise<Record<string, number>> {
  const lock = await copycat.create('/lock', DistributedLock)
  await using handle = await lock.lock()
  const election = await copycat.create('/election', DistributedLeaderElection)
  await using office = await election.campaign()

  const queue = await copycat.create('/jobs', DistributedJobQueue<string>)
  const job = await queue.add('payment')
  const map = await copycat.create('/map', Prices)
  await map.set('apple', 1)

  const { version } = (await map.getVersioned('apple'))!
  const generator = await copycat.create('/ids', DistributedIdGenerator)
  const id = await generator.nextId({ blockSize: 1_024 })
  return { token: handle.token, epoch: office.epoch, job: job.id, version, id }
}

async function collectChanges(
  copycat: CopycatReplica,
  path: string,
  { count, ...options }: WatchOptions<string> & { count: number },
): Promise<string[]> {
  const map = await copycat.create(path, Prices)
  const seen: string[] = []
  for await (const change of map.watch(options)) {
    seen.push(change.type === 'gap' ? 'gap' : `${change.key}=${change.value}`)
    if (seen.length === count) break
  }

  return seen
}

describe('after a restore', () => {
  it('all numbers go on growing, also after a second restore of the same backup', async () => {
    await using site = await Site.open()
    let last = await draw(site.copycat)
    const drawMore = async (): Promise<void> => {
      for (let round = 0; round < 5; round++) {
        const next = await site.until(draw(site.copycat))
        for (const [kind, number] of Object.entries(next)) expect(number, kind).toBeGreaterThan(last[kind]!)
        last = next
      }
    }

    const monday = await site.backup()
    await drawMore()

    await site.restore(monday)
    await drawMore()

    await site.restore(monday)
    await drawMore()

    // With clocks that are behind, the backup decides.
    const tuesday = await site.backup()
    await drawMore()
    for (const id of [1, 2, 3]) site.skews.set(id, -hour)
    await site.restore(tuesday)
    await drawMore()
  })

  it('the log begins at the latest second among the initial members, and a joining member gets it', async () => {
    await using site = await Site.open()
    const backup = await site.backup()
    await site.close(site.replicas)
    site.skews.set(3, hour)
    const second = Math.floor((site.time.context.wall() + hour) / 1_000)

    await site.restore(backup)
    const newcomer = await site.until(site.start(4, [memberAt(4), memberAt(1)], { join: true }))

    const seconds = [...site.replicas, newcomer].map(({ server }) => Math.floor(server.status.firstIndex / indexesPerSecond))
    expect(seconds).toEqual([second, second, second, second])
  })

  it('no request of the backup holds or gets a lock with its old token', async () => {
    await using site = await Site.open()
    for (const replica of site.replicas) {
      const contended = await replica.create('/lock', DistributedLock)
      contended.lock().catch(() => undefined)
    }
    await site.time.sleep(100)

    await site.restore(await site.backup())
    const lock = await site.copycat.create('/lock', DistributedLock)
    const handle = await lock.tryLock()

    // Only a restored log has indexes of this size.
    expect(handle?.token).toBeGreaterThan(2 ** 50)
  })

  it('a watch from an earlier position begins with a gap, and one from a later position does not', async () => {
    await using site = await Site.open()
    const put = async (key: string, value: number, path = '/map'): Promise<number> => {
      const map = await site.copycat.create(path, Prices)
      await map.set(key, value)
      return (await map.getVersioned(key))!.version
    }

    const watchedMap = await site.copycat.create('/map', Prices)
    await watchedMap.onChange(() => undefined)
    await put('apple', 1)

    const backup = await site.backup()
    const lost = await put('pear', 5)
    await site.restore(backup)
    const kept = await put('apple', 2)
    await put('plum', 7)

    const newMap = await site.copycat.create('/new', Prices)
    await newMap.onChange(() => undefined)
    await put('fig', 3, '/new')
    await site.close(site.replicas)
    site.replicas = await site.openThree()

    const fromLost = await collectChanges(site.copycat, '/map', { count: 3, from: lost, initial: true })
    expect(fromLost).toEqual(['gap', 'apple=2', 'plum=7'])
    expect(await collectChanges(site.copycat, '/map', { count: 1, from: kept })).toEqual(['plum=7'])
    expect(await collectChanges(site.copycat, '/new', { count: 1, from: 0 })).toEqual(['fig=3'])

    // A second restore loses the position that the first one had kept.
    await site.restore(backup)
    expect(await collectChanges(site.copycat, '/map', { count: 1, from: { version: kept, ordinal: 1 } })).toEqual(['gap'])
  })
})

describe('a restore', () => {
  it.each(['majority', 'single'] as const)('of three members is refused with bootstrap: %s', async (bootstrap) => {
    await using machines = new Machines(resources)
    const opening = machines.openThree({ restore: 'backup', bootstrap })

    await expect(opening).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'bootstrap' })
  })
})
