import { once } from 'node:events'
import { createBackend } from '@copycat/bullmq'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'
import { Queue } from 'bullmq'
import { expect, it, onTestFinished } from 'vitest'
import { ProcessCluster } from '../src/process-cluster.ts'
import { startProgram } from '../src/program.ts'

const count = 1_500

it('BullMQ loses no job and repeats no transaction when the leader and a worker are killed under load', async () => {
  const cluster = await ProcessCluster.start()
  onTestFinished(() => cluster.stop())
  const url = new URL('../src/bullmq-process.ts', import.meta.url)
  const workers = [1, 2].map(() => startProgram(url, { members: cluster.addresses, role: 'worker' }).process)
  onTestFinished(() => workers.forEach((worker) => worker.kill('SIGKILL')))

  await Promise.all(workers.map((worker) => once(worker, 'message')))
  await using client = await CopycatClient.open({
    members: cluster.addresses,
    transport: new TcpTransport(),
    sessionTimeout: 60_000,
  })
  const queue = new Queue('orders', { connection: {} }, createBackend(client))

  // The jobs have no ids of their own, and no call is repeated here: the client alone must add each of them once.
  let added = 0
  const produce = async (): Promise<void> => {
    while (added < count) {
      const number = added++
      const killing = number === count / 2 && cluster.leader().then((leader) => killWith(leader))
      await Promise.all([queue.add('order', number, { attempts: 100 }), killing])
    }
  }
  const killWith = async (leader: number): Promise<void> => {
    await expect.poll(() => queue.getActiveCount(), { interval: 1 }).toBeGreaterThan(20)
    workers[0]!.kill('SIGKILL')
    await cluster.kill(leader)
  }
  await Promise.all(Array.from({ length: 8 }, produce))
  await expect.poll(() => queue.getCompletedCount(), { timeout: 90_000 }).toBeGreaterThanOrEqual(count)

  const jobs = await queue.getJobs()
  const numbers = Array.from({ length: count }, (_, number) => number)
  expect(jobs.map(({ data }) => data as number).sort((a, b) => a - b)).toEqual(numbers)

  const effects = await client.create('/effects', DistributedMap<number, number>)
  expect(await Promise.all(numbers.map((number) => effects.get(number)))).toEqual(numbers.map(() => 1))

  const repeated = jobs.filter(({ attemptsStarted }) => attemptsStarted > 1).length
  expect(repeated, 'the killed worker has had jobs').toBeGreaterThan(0)

  console.log(`${count} jobs, each with one effect; ${repeated} of them have run more than once`)
  await queue.close()
})
