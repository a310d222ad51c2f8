// @module-tag lengthy
import {
  CopycatClient,
  DistributedLock,
  DistributedMap,
  DistributedQueue,
  DistributedSortedMap,
  Serializer,
  TcpTransport,
} from '@copycat/all'
import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'
import { openReplica } from './one-replica.ts'

const mebibyte = 2 ** 20

function newTransport(): TcpTransport {
  const transport = new TcpTransport()
  onTestFinished(() => transport.close())
  return transport
}

/** A replica with a lock that it holds, and a queue with one item left. */
async function openWithLockAndQueue() {
  const opened = await openReplica()
  const { replica } = opened
  const lock = await replica.create('/jobs/lock', DistributedLock)
  const queue = await replica.create('/jobs/queue', DistributedQueue<string>)

  await queue.add('a')
  await queue.add('b')
  await queue.take()
  await lock.lock()

  return opened
}

describe('the commands for resources', () => {
  it('write and read a map', async () => {
    const { replica, run } = await openReplica()

    expect(await run('put', '/config', 'color', 'blue')).toBe('Stored. /config was created.\n')
    expect(await run('put', '/config', 'color', 'red')).toBe('Stored.\n')

    await run('put', '/config', '--parse', '"limits"', '{ "users": 10 }')
    expect(await run('get', '/config', 'color')).toBe('red\n')
    expect(JSON.parse(await run('get', '/config', 'limits', '--json'))).toEqual({ users: 10 })

    const listing = await run('get', '/config')
    expect(listing.split('\n').sort()).toEqual(['', 'color  red', 'limits  { users: 10 }'])

    const map = await replica.get('/config', DistributedMap)
    expect(await map!.get('limits')).toEqual({ users: 10 })
  })

  it('delete a key of a map, which needs no confirmation', async () => {
    const { run, fail } = await openReplica()
    await run('put', '/config', 'color', 'red')

    await expect(run('delete', '/config', 'color', '--yes')).rejects.toThrow(
      'ended with 2: copycat: --yes only applies when you delete a whole',
    )
    expect(await run('delete', '/config', 'color')).toBe('Removed.\n')
    expect(await fail('get', '/config', 'color')).toBe('copycat: /config has no key color. ')
  })

  it('write and read an atomic value, and delete it only after a confirmation', async () => {
    const { run, fail } = await openReplica()

    await run('put', '/motto', 'once')
    expect(await run('get', '/motto')).toBe('once\n')
    expect(await fail('delete', '/motto', 'color')).toContain('/motto is an atomic value and has no keys.')
    expect(await fail('delete', '/motto')).toContain('This deletes /motto and everything in it. copycat: Nothing was changed.')

    await run('delete', '/motto', '--yes')
    expect(await fail('get', '/motto')).toContain('/motto does not exist.')
  })

  it('show the memory of resources, and which one is over quota', { tags: 'heavy', timeout: 60_000 }, async () => {
    const { replica, run } = await openReplica()
    await run('limits', 'set', 'maxStateBytes', String(16 * mebibyte))
    const quiet = await replica.create('/quiet', DistributedMap)
    const flooded = await replica.create('/flooded', DistributedMap)
    await quiet.set(0, 'x'.repeat(500_000))

    const flood = async (): Promise<never> => {
      for (let key = 0; ; key++) await flooded.set(key, 'x'.repeat(100_000))
    }
    await expect(flood()).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })

    await expect.poll(() => run('resources')).toMatch(/^\/flooded +map +1\d\.\d MiB +OVER QUOTA, entries \d+$/m)
    expect(await run('resources')).toMatch(/^\/quiet +map +\d+ KiB +entries 1$/m)

    expect(await run('resources', 'show', '/flooded')).toMatch(/^memory +1\d\.\d MiB\nalarm +over quota/m)
    expect(JSON.parse(await run('resources', 'show', '/flooded', '--json'))).toMatchObject({ isOverQuota: true })

    const top = await run('resources', 'top')
    expect(top.split('\n')).toEqual([
      expect.stringMatching(/^The state uses 1\d\.\d MiB of 16\.0 MiB \(\d\d %\)\.$/),
      '',
      expect.stringMatching(/^PATH +MEMORY +% +STATE$/),
      expect.stringMatching(/^\/flooded +1\d\.\d MiB +\d\d +OVER QUOTA$/),
      expect.stringMatching(/^\/quiet +\d+ KiB +3$/),
      '',
    ])

    // The limit drops below what the state already uses.
    await run('limits', 'set', 'maxStateBytes', String(8 * mebibyte))
    await expect.poll(() => run('resources', 'top'), { timeout: 10_000 }).toContain('All resources are over quota.')
  })

  it('find the largest resources page by page, however small a part of the quota they take', async () => {
    const { replica, run } = await openReplica()
    for (const [path, length] of Object.entries({ '/a': 10_000, '/b b': 90_000, '/c': 50_000 })) {
      const map = await replica.create(path, DistributedMap)
      await map.set(0, 'x'.repeat(length))
    }

    await expect.poll(() => run('resources', 'top'), { timeout: 10_000 }).toMatch(/\n\/b b +\d+ KiB +0\n\/c .+\n\/a .+\n$/)

    const first = await run('resources', 'top', '--limit', '1')
    const [, after] = /There may be more: add --after '(\d+:\/b b)'\n$/.exec(first)!
    const next = JSON.parse(await run('resources', 'top', '--after', after!, '--json')) as unknown
    expect(next).toMatchObject({ resources: [{ path: '/c' }, { path: '/a' }] })
    expect(await run('resources', 'top', '/a')).toMatch(/STATE\n\/a .+\n$/)
  })

  it('show the holder and the line of each key of a lock', async () => {
    const { replica, run } = await openReplica()
    const orders = await replica.create('/orders', DistributedLock)
    await orders.forKey('17').lock()
    await orders.forKey('18').lock()
    void orders
      .forKey('18')
      .lock()
      .catch(() => undefined)

    await expect
      .poll(() => run('resources', 'show', '/orders'))
      .toMatch(/\n *18 +holder .+\n *18 +waiter 1 .+\n *17 +holder .+\n$/)
    expect(await run('resources', 'show', '/orders', '--key', '17')).toMatch(/STARTED\n *17 +holder .+\n$/)
    expect(await run('resources', 'show', '/orders', '--limit', '2')).toContain('There may be more: add --offset 2\n')
  })

  it('list resources with their types and their state, page by page', async () => {
    const { run } = await openWithLockAndQueue()

    const listing = await run('resources', 'list', '/jobs')

    // The memory of a resource is missing until the member has counted it.
    const size = String.raw`(?:[\d.]+ \w*B)?`
    expect(listing.split('\n')).toEqual([
      expect.stringMatching(/^PATH {9}TYPE +MEMORY +STATE$/),
      expect.stringMatching(`^/jobs/lock   lock +${size} +held 1, waiting 0, held by "web-1"$`),
      expect.stringMatching(`^/jobs/queue  queue +${size} +ready 1, waiting 0$`),
      '2 resources',
      '',
    ])
    expect(await run('resources', 'list', '/jobs', '--limit', '1')).toContain('There may be more: add --after /jobs/lock\n')
  })

  it('show the state and the users of one resource', async () => {
    const { replica, run, fail } = await openWithLockAndQueue()
    const { id: session } = replica.session

    expect(JSON.parse(await run('resources', 'show', '/jobs/lock', '--json'))).toMatchObject({
      type: 'lock',
      held: 1,
      waiting: 0,
      users: [expect.objectContaining({ role: 'holder', session })],
    })

    expect(await run('resources', 'show', '/jobs/lock')).toMatch(
      new RegExp(`^holder +20\\S+Z +${session} +web-1 +@.+ member 1 +20\\S+Z$`, 'm'),
    )
    expect(JSON.parse(await run('resources', 'show', '/jobs/queue', '--json'))).toMatchObject({
      ready: 1,
      waiting: 0,
    })
    expect(await fail('resources', 'show', '/jobs')).toContain('/jobs does not exist.')
  })

  it('release a lock only when confirmed, and not if it has passed to another client meanwhile', async () => {
    const { replica, env, run, fail } = await openReplica()
    await using other = await CopycatClient.open({ members: [replica.server.address], transport: newTransport(), name: 'other' })
    const lock = await replica.create('/lock', DistributedLock)
    const first = await lock.lock()
    const otherLock = await other.create('/lock', DistributedLock)
    const next = otherLock.lock()

    expect(await fail('resources', 'release', '/lock')).toMatch(/This ends session \d+ of "web-1" .* Nothing was changed/)

    // The lock passes on while the operator reads the question.
    const ask = async (): Promise<string> => {
      await Promise.all([first.release(), next])
      return 'yes'
    }
    const slow = Object.assign(new FakeTerminal(env, 'yes'), { ask })
    expect(await runCli(['resources', 'release', '/lock'], slow)).toBe(ExitCode.failed)
    expect(slow.errors).toContain('was released in the meantime')

    // A confirmed release ends the session of the new holder.
    expect(await run('resources', 'release', '/lock', '--yes')).toMatch(/^Ended session \d+ of "other" .*\n\/lock is free/)

    const { signal } = await next
    await expect.poll(() => signal.aborted, { timeout: 5_000 }).toBe(true)
    expect(await fail('resources', 'release', '/lock', '--yes')).toContain('Nobody holds /lock.')
    expect(takeWarnings()).toEqual([expect.stringContaining('was ended by an operator')])
  })

  it('release only the chosen session if several hold keys of a lock', async () => {
    const { replica, run, fail } = await openReplica()
    await using stuck = await CopycatClient.open({ members: [replica.server.address], transport: newTransport() })
    const orders = await replica.create('/orders', DistributedLock)
    const stuckOrders = await stuck.create('/orders', DistributedLock)
    await orders.forKey('healthy').lock()
    await stuckOrders.forKey('stuck').lock()

    expect(await fail('resources', 'release', '/orders', '--yes')).toContain('Choose one with --session')

    await run('resources', 'release', '/orders', '--yes', '--session', String(stuck.session.id))
    expect(await orders.forKey('stuck').isLocked()).toBe(false)
    expect(await orders.forKey('healthy').isLocked()).toBe(true)
    await expect.poll(takeWarnings, { timeout: 5_000 }).toEqual([expect.stringContaining('was ended by an operator')])
  })

  it('list a sorted map in order, with values that they cannot decode, and remove these', async () => {
    class Invoice {
      total = 1
    }

    const { replica, run } = await openReplica()
    const serializer = new Serializer().register(Invoice, 1000)
    await using newer = await CopycatClient.open({ members: [replica.server.address], transport: newTransport(), serializer })
    const map = await newer.create('/invoices', DistributedSortedMap)
    await map.set('b', new Invoice())
    for (const key of ['c', 'aa']) await run('put', '/invoices', key, 'paid')

    expect(await run('get', '/invoices')).toMatch(/^aa {2}paid\nb {2}\{\s+decodeFailure: .*error.*bytes.*\nc {2}paid\n$/s)
    expect(JSON.parse(await run('delete', '/invoices', 'b', '--json'))).toHaveProperty('previous.decodeFailure.bytes')
  })

  it('show and change the limits of the cluster', async () => {
    const { run, fail } = await openReplica()

    expect(await run('limits')).toMatch(/^maxStateBytes +2\.0 GiB$/m)
    expect(await run('limits', 'set', 'maxStateBytes', '4GiB')).toBe('maxStateBytes is now 4294967296.\n')
    expect(JSON.parse(await run('limits', '--json'))).toMatchObject({ maxStateBytes: 2 ** 32, maxSessions: 100_000 })
    expect(await fail('limits', 'set', 'maxStateBytes', '4')).toContain('would stop writes')
    expect(await fail('limits', 'set', 'maxSize', '1')).toContain('maxSize')
  })

  it('show what clients use, and limit one of them', async () => {
    const { run, fail } = await openReplica()
    const limit = ['--client', '@127.0.0.1', 'maxSessions']

    await run('limits', 'set', ...limit, '0')
    await run('limits', 'set', 'maxOperationsPerSecond', '70', '--client=@127.0.0.1')
    expect(await run('clients')).toMatch(/^@127\.0\.0\.1 +\d+ of 70 +\d+ +0 of 0 /m)
    expect(JSON.parse(await run('limits', '--json'))).toMatchObject({ maxSessions: 100_000 })

    await run('limits', 'unset', ...limit)
    expect(JSON.parse(await run('clients', '--json'))).toContainEqual(
      expect.objectContaining({ client: '@127.0.0.1', limits: { maxOperationsPerSecond: 70 } }),
    )
    expect(await fail('limits', 'set', '--client', 'web', 'maxStateBytes', '1')).toContain('maxStateBytes')
  })

  it.each([
    { kind: 'map', key: ['color'] },
    { kind: 'atomic value', key: [] },
  ])('watch a $kind until they are interrupted', async ({ key }) => {
    const { env, run } = await openReplica()
    await run('put', '/watched', ...key, 'blue')

    const ending = new AbortController()
    const terminal = Object.assign(new FakeTerminal(env), { signal: ending.signal })
    const watching = runCli(['watch', '/watched', '--initial'], terminal)
    await vi.waitFor(() => expect(terminal.output).toBe(`set ${[...key, 'blue'].join(' ')}\n`), 5_000)

    await run('put', '/watched', ...key, 'red')
    await vi.waitFor(() => expect(terminal.output.split('\n')[1]).toBe(`update ${[...key, 'red'].join(' ')}`), 5_000)

    ending.abort()
    expect(await watching).toBe(ExitCode.done)
  })
})
