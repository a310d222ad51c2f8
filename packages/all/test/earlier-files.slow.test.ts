import { cpSync, readdirSync, rmSync, statSync } from 'node:fs'
import path from 'node:path'
import { copycatVersion } from '@copycat/raft/internal'
import { silentLogger } from '@copycat/utils'
import { updatesGolden } from '@copycat-tooling/vitest-config/golden'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it } from 'vitest'
import * as all from '../src/index.ts'

// Each folder of `golden` has the data directory and a backup of one release. Every later release must open both.

const golden = path.join(import.meta.dirname, 'golden')
const newPath = temporaryFiles()
const century = 100 * 365 * 86_400_000

const Seats = all.defineResource({
  name: 'seats',
  state: { taken: 0, holders: all.table<string>() },
  timers: { free: (c, seat) => void c.state.holders.delete(seat) },
  commands: {
    take(c, { seat, name }: { seat: string; name: string }) {
      c.state.holders.set(seat, name)
      c.timers.free.set(seat, { after: century })
      return ++c.state.taken
    },
  },
  queries: { holder: (c, seat: string) => c.state.holders.get(seat) },
})

function open(directory: string, restore?: string): Promise<all.CopycatReplica> {
  return all.CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: 'golden', port: 5001 }],
    transport: new all.LocalTransport({ network: new all.LocalNetwork(), logger: silentLogger }),
    storage: new all.Storage({ directory, maxSegmentSize: 32_768 }),
    resources: [...all.allResources, Seats],
    name: 'golden',
    logger: silentLogger,
    ...(restore === undefined ? {} : { restore }),
  })
}

async function resourcesOf(copycat: all.Copycat, prefix: string) {
  return {
    map: await copycat.create(`${prefix}/map`, all.DistributedMap<string, unknown>),
    sorted: await copycat.create(`${prefix}/sorted`, all.DistributedSortedMap<number>),
    queue: await copycat.create(`${prefix}/queue`, all.DistributedQueue<string>),
    long: await copycat.create(`${prefix}/long`, all.DistributedAtomicLong),
    lock: await copycat.create(`${prefix}/lock`, all.DistributedLock),
    jobs: await copycat.create(`${prefix}/jobs`, all.DistributedJobQueue<string>),
    seats: await copycat.create(`${prefix}/seats`, Seats),
  }
}

/** Leaves values, timers, a subscription and a held lock. */
async function fill(copycat: all.Copycat, prefix: string): Promise<void> {
  const { map, sorted, queue, long, lock, jobs, seats } = await resourcesOf(copycat, prefix)
  await map.onChange(() => {})
  await map.set('cleared', 1)
  await map.clear()
  await map.set('date', new Date(0), { ttl: 365 * 86_400_000 })
  await queue.add('item')
  await long.increment(7)
  await lock.lock()
  await jobs.add('later', { key: 'later', runAt: 3 * century })
  await jobs.schedule('yearly', { cron: '0 0 1 1 *', timeZone: 'Europe/Lisbon' }, 'new year')
  await seats.take({ seat: 'a', name: 'Ada' })
  await copycat.transaction(async (t) => {
    t.on(sorted).set('key', ((await t.on(sorted).get('key')) ?? 0) + 1)
    t.on(jobs).add('now', { key: 'now' })
  })
}

async function expectFilled(copycat: all.Copycat, prefix: string): Promise<void> {
  const { map, sorted, queue, long, lock, jobs, seats } = await resourcesOf(copycat, prefix)
  expect([await map.size(), await map.get('date')]).toEqual([1, new Date(0)])
  expect([await sorted.get('key'), await queue.poll(), await long.increment()]).toEqual([1, 'item', 8n])
  expect(await jobs.get({ key: 'later' })).toMatchObject({ state: 'delayed', data: 'later', dueAt: 3 * century })
  expect(await jobs.get({ key: 'now' })).toMatchObject({ state: 'waiting', data: 'now' })
  expect(await jobs.schedules()).toMatchObject([{ name: 'yearly', data: 'new year' }])
  expect([await seats.holder('a'), await seats.take({ seat: 'b', name: 'Bob' })]).toEqual(['Ada', 2])
  await (await lock.lock()).release()
}

async function expectData(release: string): Promise<void> {
  const directory = newPath()
  cpSync(path.join(golden, release, 'data'), directory, { recursive: true })
  await using replica = await open(directory)
  await expectFilled(replica, '/snapshot')
  await expectFilled(replica, '/log')
}

async function expectBackup(release: string): Promise<void> {
  await using replica = await open(newPath(), path.join(golden, release, 'backup.snap'))
  await expectFilled(replica, '/snapshot')
  expect(await replica.exists('/log/map')).toBe(false)
}

function advise(cause: unknown): never {
  throw new Error(
    'This code cannot use the files of a release. If that release is published, undo the change or put it behind a new revision. '
      + `Otherwise run \`pnpm update-golden\` at the root, which writes the files of ${copycatVersion} again.`,
    { cause },
  )
}

it.runIf(updatesGolden)('writes the golden files of this version unless working ones exist', { timeout: 60_000 }, async () => {
  const [check] = await Promise.allSettled([expectData(copycatVersion).then(() => expectBackup(copycatVersion))])
  if (check.status === 'fulfilled') return
  const [directory, release] = [newPath(), path.join(golden, copycatVersion)]
  const replica = await open(directory)
  await fill(replica, '/snapshot')
  const backup = newPath()
  await replica.server.cluster.backup(backup)
  await fill(replica, '/log')
  await replica.close()
  const filter = (file: string): boolean =>
    statSync(file).isDirectory() || /(identity|meta|acknowledged|\.seg|\.snap)$/.test(file)
  rmSync(release, { recursive: true, force: true })
  cpSync(directory, path.join(release, 'data'), { recursive: true, filter })
  cpSync(backup, path.join(release, 'backup.snap'))
})

it('there are files of at least one release', () => {
  expect(readdirSync(golden)).not.toEqual([])
})

describe.each(readdirSync(golden))('of release %s', { timeout: 60_000 }, (release) => {
  it('a member opens the data directory, and has all that its snapshot and its log hold', () => expectData(release).catch(advise))
  it('a new cluster begins with the backup', () => expectBackup(release).catch(advise))
})

it('the data directory and a backup in the format of 0.4.0 are refused, and left as they are', async () => {
  const [refused, directory] = [path.join(import.meta.dirname, 'format-2'), newPath()]
  const refusal = /was written by Copycat 0\.4\.0 or earlier \(format 2\)/
  cpSync(path.join(refused, 'data'), directory, { recursive: true })
  await expect(open(directory)).rejects.toThrow(refusal)
  for (const folder of ['log', 'snapshots'])
    expect(readdirSync(path.join(directory, folder))).toEqual(readdirSync(path.join(refused, 'data', folder)))
  await expect(open(newPath(), path.join(refused, 'backup.snap'))).rejects.toThrow(refusal)
})
