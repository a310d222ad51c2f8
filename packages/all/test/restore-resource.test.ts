// @module-tag heavy
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { RestoreResourceOptions } from '@copycat/replica'
import {
  allResources,
  CopycatReplica,
  defineResource,
  DistributedJobQueue,
  LocalTransport,
  ResourceContext,
  restoreResource,
  Storage,
  table,
  UnrecoverableError,
} from '../src/index.ts'

const hour = 3_600_000

async function open(resources: RestoreResourceOptions['resources']) {
  const folder = await mkdtemp(join(tmpdir(), 'copycat-restore-'))
  const replica = await CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: 'member', port: 5001 }],
    transport: new LocalTransport({ logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources,
    logger: silentLogger,
  })
  onTestFinished(async () => {
    await replica.close()
    await removeFolder(folder)
  })

  const file = join(folder, 'backup')
  const restore = (path: string, options?: Partial<RestoreResourceOptions>) =>
    restoreResource(replica, { file, path, resources: allResources, ...options })
  return { replica, file, restore, backup: () => replica.server.cluster.backup(file) }
}

describe('restoreResource', () => {
  it(
    'writes back a defined resource with its version and timers, without its definition, and only to a free path',
    { tags: 'heavy' },
    async () => {
      const Shelf = defineResource({
        name: 'shelf',
        version: 2,
        migrations: { 2: (c) => void (c.state.expired = -1) },
        state: { expired: 0, books: table<{ title: string }>() },
        timers: { expire: (c) => void (c.state.expired += 1) },
        commands: {
          fill(c) {
            for (let at = 0; at < 2_000; at++) c.state.books.set(String(at), { title: `book ${at}` })
            c.timers.expire.set('later', { after: hour })
            c.timers.expire.set('with the session', { after: hour, orSessionEnd: true })
          },
        },
        queries: { read: (c) => ({ expired: c.state.expired, books: c.state.books.size, last: c.state.books.get('1999') }) },
      })
      const { replica, restore, backup } = await open([Shelf])
      const shelf = await replica.create('/shelf', Shelf)
      await shelf.fill()
      await backup()

      await expect(restore('/shelf', { merge: true })).rejects.toThrow(/cannot be merged/)

      const { commands } = await restore('/shelf', { to: '/copy' })
      expect(commands).toBeGreaterThan(1)

      // The timer that belonged to a session fires, and the other one stays.
      const copy = await replica.create('/copy', Shelf)
      await expect
        .poll(() => copy.read(), { timeout: 15_000 })
        .toEqual({ expired: 1, books: 2_000, last: { title: 'book 1999' } })
      expect(await replica.server.cluster.resources({ prefix: '/copy' })).toMatchObject([{ counts: { timers: 1 } }])
    },
  )

  it('writes back a defined resource that repeats none of the ids it has made since the backup', async () => {
    const Invoices = defineResource({ name: 'invoices', state: {}, commands: { issue: (c) => c.nextId() } })
    const { replica, restore, backup } = await open([Invoices])
    const invoices = await replica.create('/invoices', Invoices)
    await invoices.issue()
    await backup()
    const lost = await invoices.issue()

    await restore('/invoices', { to: '/copy' })

    const copy = await replica.create('/copy', Invoices)
    expect(await copy.issue()).toBeGreaterThan(lost)
  })

  it('writes back a defined resource in the middle of a migration, which then goes on from its cursor', async () => {
    const definition = { name: 'log', state: { lines: table<number>() }, commands: {} }
    let isStuck = true
    const Log = defineResource({
      ...definition,
      version: 2,
      migrations: {
        2: {
          table: 'lines',
          row(value: number, key) {
            if (isStuck && key === '999') throw new Error('not yet')
            return value + 1
          },
        },
      },
      queries: { read: (c) => [...new Set(Array.from(c.state.lines.entries(), ([, value]) => value))] },
    })

    const OldLog = defineResource({
      ...definition,
      commands: {
        fill(c) {
          for (let line = 0; line < 1_500; line++) c.state.lines.set(String(line), 1)
        },
      },
    })
    const before = await open([OldLog])
    const after = await open([Log])
    const oldLog = await before.replica.create('/log', OldLog)
    await oldLog.fill()
    await before.backup()

    await after.restore('/log', { file: before.file })
    const stuck = await after.replica.create('/log', Log)
    await expect(stuck.read()).rejects.toMatchObject({ code: 'COPYCAT_MIGRATING' })

    await after.backup()
    await after.restore('/log', { to: '/copy' })
    isStuck = false
    const copy = await after.replica.create('/copy', Log)
    await expect.poll(() => copy.read(), { timeout: 15_000 }).toEqual([2])
  })
})

/** Only for the commands of a restore, which are written as bytes. */
function refuseCommandsLike(pattern: RegExp): void {
  const submit = Reflect.get(ResourceContext.prototype, 'submitCommand')
  const spy = vi.spyOn(ResourceContext.prototype, 'submitCommand')
  onTestFinished(() => spy.mockRestore())

  spy.mockImplementation(function (this: ResourceContext, write, ...rest) {
    const writeBytes = vi.fn((bytes: Uint8Array) => bytes)
    write({ writeBytes } as never)
    return pattern.test(Buffer.from(writeBytes.mock.lastCall![0]).toString())
      ? Promise.reject(new Error('no room'))
      : submit.call(this, write, ...rest)
  })
}

describe('restoring a job queue with linked jobs', () => {
  it('works for two merges at once', async () => {
    const { replica, restore, backup } = await open(allResources)
    for (const path of ['/a', '/b']) {
      const queue = await replica.create(path, DistributedJobQueue<string>)
      const added = await queue.addBulk(Array.from({ length: 300 }, () => ({ data: path })))
      await Promise.all(added.map(({ id }) => queue.send(id, 'note', path)))
    }
    await backup()

    await Promise.all(['/a', '/b'].map((path) => restore(path, { to: '/all', merge: true })))

    const all = await replica.create('/all', DistributedJobQueue<string>)
    const jobs = await Array.fromAsync(all.jobs('waiting'))
    expect(jobs.map(({ unreadMessages }) => unreadMessages)).toEqual(Array(600).fill(1))
  })

  it('ends its restore if a command fails', async () => {
    const { replica, restore, backup } = await open(allResources)
    const queue = await replica.create('/a', DistributedJobQueue<string>)
    const worker = await queue.work(async (job) => {
      await job.addChildren('add', [{ data: 'child', delay: hour }])
      throw new UnrecoverableError('a typo')
    })
    await queue.add('parent', { key: 'parent', keyTtl: hour })
    await expect.poll(() => queue.counts()).toMatchObject({ failed: 1 })
    await worker.close()
    await backup()
    refuseCommandsLike(/restoreLinkedJob.*child/s)

    await expect(restore('/a', { to: '/b' })).rejects.toThrow('no room')

    const copy = await replica.create('/b', DistributedJobQueue<string>)
    expect(await copy.get({ key: 'parent' })).toMatchObject({ children: { total: 1, cancelled: 1 } })
  })
})
