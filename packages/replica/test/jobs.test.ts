import { DistributedJobQueue } from '@copycat/resources-jobs'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { expect, it } from 'vitest'
import { CopycatReplica } from '../src/index.ts'

function open(): Promise<CopycatReplica> {
  return CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: 'member', port: 5001 }],
    transport: new LocalTransport({ network: new LocalNetwork(), logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [DistributedJobQueue],
    logger: silentLogger,
  })
}

it('health reports when failed jobs are evicted, until there is space for them again', async () => {
  await using replica = await open()
  const problems = async (): Promise<unknown[]> => (await replica.health()).problems.filter(({ code }) => code.includes('JOBS'))
  const queue = await replica.create('/mails', DistributedJobQueue<string>)

  await queue.configure({ retention: { failed: { count: 2 } } })
  await queue.work(() => Promise.reject(new Error('no server')))

  const fail = async (): Promise<number> => {
    const { id } = await queue.add('mail', { attempts: 1 })

    await expect(queue.result(id)).rejects.toMatchObject({ code: 'COPYCAT_JOB_FAILED' })
    return id
  }

  await Promise.all([fail(), fail()])
  expect(await problems()).toEqual([])

  const id = await fail()
  expect(await problems()).toMatchObject([
    { code: 'COPYCAT_JOBS_DROPPED', message: expect.stringMatching(/^'\/mails': .*1 so far/) },
  ])

  await queue.remove(id)
  expect(await problems()).toEqual([])
})

it('drain closes the workers, and waits until their jobs are reported', async () => {
  await using replica = await open()
  const queue = await replica.create('/mails', DistributedJobQueue<string>)

  await queue.addBulk([{ data: 'first' }, { data: 'second' }])
  const seen: unknown[] = []
  let draining: Promise<void> | undefined
  const worker = await queue.work(async ({ data }) => {
    draining = replica.drain()
    seen.push(data, await queue.counts())
  })
  await expect.poll(() => draining !== undefined).toBe(true)

  await draining
  expect(worker.isOpen).toBe(false)
  expect(seen).toMatchObject(['first', { active: 1, waiting: 1 }])
})
