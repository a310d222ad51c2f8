import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CopycatClient } from '@copycat/core'
import { DistributedMap, DistributedQueue } from '@copycat/resources-collections'
import { DistributedCountDownLatch, DistributedTopic } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { CopycatReplica } from '../src/index.ts'

const forbidden = { code: 'COPYCAT_FORBIDDEN' }
const clients = { web: ['the secret of the client web'] }
const patiently = { timeout: 20_000 }

/** A replica with a client that may create everywhere, and write below `writable`. `restart` changes that path. */
async function open(writable: string) {
  const directory = mkdtempSync(join(tmpdir(), 'copycat-'))
  const start = (path: string, port: number): Promise<CopycatReplica> =>
    CopycatReplica.open({
      memberId: 1,
      members: [{ id: 1, host: '127.0.0.1', port }],
      transport: new TcpTransport({ secrets: { members: ['the secret of all members'], clients }, logger: silentLogger }),
      bootstrap: 'all',
      storage: new Storage({ directory }),
      resources: [DistributedCountDownLatch, DistributedTopic, DistributedJobQueue, DistributedMap, DistributedQueue],
      permissions: [{ access: ['create'] }, { path, access: ['write'] }],
      sessionTimeout: 30_000,
      logger: silentLogger,
    })

  let replica = await start(writable, 0)
  const { address } = replica.server
  const transport = new TcpTransport({ secrets: { clients }, logger: silentLogger })
  const web = await CopycatClient.open({ members: [address], transport, logger: silentLogger })
  onTestFinished(async () => {
    await web.close()
    await replica.close()
    await removeFolder(directory)
  })

  const restart = async (path: string): Promise<CopycatReplica> => {
    await replica.close()
    return (replica = await start(path, address.port))
  }

  return { replica, web, restart }
}

describe('the permission to read', { timeout: 60_000 }, () => {
  it('is included in the permission to write, for the same paths', async () => {
    const { web } = await open('/public/')
    const map = await web.create('/public/map', DistributedMap)

    await map.set('k', 1)
    expect(await map.getAndSet('k', 2)).toBe(1)
    expect(await map.get('k')).toBe(2)
    expect(await web.keys('/public/')).toEqual(['/public/map'])

    const hidden = await web.create('/map', DistributedMap)
    await expect(hidden.get('k')).rejects.toMatchObject(forbidden)
  })

  it('stops a worker that loses it, and shows it no job that it is given', async () => {
    const { web, restart } = await open('/')
    const jobs = await web.create('/jobs', DistributedJobQueue)
    const handled: unknown[] = []
    const worker = await jobs.work(({ data }) => handled.push(data))

    const restarted = await restart('/public/')
    const queue = await restarted.create('/jobs', DistributedJobQueue)
    const { id } = await queue.add('secret')
    const calls = [jobs.add(1), jobs.work(() => 1), jobs.result(id), jobs.get(id), jobs.list('waiting')]

    expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => ({ reason: forbidden })))
    await expect.poll(() => worker.isOpen, patiently).toBe(false)

    await web.close()
    await expect.poll(() => queue.counts(), patiently).toMatchObject({ active: 1, workers: 0 })
    expect(handled).toEqual([])
  })

  it('ends the events of listeners, watches and waiting calls on its paths when it is revoked', async () => {
    const { web, restart } = await open('/')
    const { id } = web.session
    const received: unknown[] = []

    for (const path of ['/topic', '/public/topic']) {
      const topic = await web.create(path, DistributedTopic)
      await topic.onMessage((message) => received.push(message), { onGap: () => received.push(`gap in ${path}`) })
    }

    const map = await web.create('/map', DistributedMap)
    await map.set('k', 'known')
    const watch = map.watch({ initial: true })
    await watch.next()

    const latch = await web.create('/latch', DistributedCountDownLatch)
    await latch.trySetCount(1)
    const waiting = Promise.allSettled([watch.next(), latch.await(), (await web.create('/queue', DistributedQueue)).take()])
    await map.size()

    const replica = await restart('/public/')
    const secretTopic = await replica.create('/topic', DistributedTopic)
    await secretTopic.publish('secret')
    await replica.delete('/topic')

    const secretMap = await replica.create('/map', DistributedMap)
    await secretMap.set('k', 'secret')
    const secretLatch = await replica.create('/latch', DistributedCountDownLatch)
    await secretLatch.countDown()

    const queue = await replica.create('/queue', DistributedQueue)
    await queue.add('secret')
    const publicTopic = await replica.create('/public/topic', DistributedTopic)
    await publicTopic.publish('public')

    expect(await waiting).toMatchObject([{ reason: forbidden }, { reason: forbidden }, { reason: forbidden }])
    await vi.waitFor(() => expect(received).toEqual(['gap in /topic', 'public']), patiently)
    await expect.poll(() => queue.peek(), patiently).toBe('secret')
    expect(web.session.id).toBe(id)
  })
})
