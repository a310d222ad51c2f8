// Uses BullMQ on a cluster: as a worker whose jobs have effects, or as an operator of a large queue.
import { setTimeout as delay } from 'node:timers/promises'
import { completeInTransaction, createBackend } from '@copycat/bullmq'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'
import { type Job, Queue, setDefaultBackendFactory, Worker } from 'bullmq'

const { members, role } = JSON.parse(process.argv[2]!) as { members: string[]; role: 'worker' | 'operator' }
process.on('disconnect', () => process.exit(0))

const client = await CopycatClient.open({ members, transport: new TcpTransport(), sessionTimeout: 60_000 })
setDefaultBackendFactory(createBackend(client))

/** Counts how often each job has taken effect. A tenth of the jobs throw afterwards, which must change nothing. */
async function work(): Promise<void> {
  const effects = await client.create('/effects', DistributedMap<number, number>)
  const run = async (job: Job<number>): Promise<void> => {
    await delay(50)
    await client.transaction(async (t) => {
      t.on(effects).set(job.data, ((await t.on(effects).get(job.data)) ?? 0) + 1)
      completeInTransaction(t, job)
    })
    if (job.data % 10 === 0) throw new Error('the mail server is away')
  }

  const options = { connection: {}, concurrency: 20, lockDuration: 3_000, stalledInterval: 500, maxStalledCount: 100 }
  await new Worker('orders', run, options).on('error', () => undefined).waitUntilReady()
}

/** Makes each call that the parent names, and answers with a number of jobs. */
function operate(): void {
  const queue = new Queue('large')
  const calls: Record<string, (count: number) => Promise<number>> = {
    async addBulk(count) {
      const jobs = Array.from({ length: 1_000 }, (_, at) => ({ name: 'mail', data: { to: `user-${at}@example.org` } }))
      for (let added = 0; added < count; added += jobs.length) await queue.addBulk(jobs)
      return queue.count()
    },
    getJobs: async () => (await queue.getJobs()).length,
    clean: async (count) => (await queue.clean(0, count, 'wait')).length,
    obliterate: () => queue.obliterate().then(() => queue.count()),
  }
  process.on('message', ([name, count]: [string, number]) => void calls[name]!(count).then((result) => process.send!(result)))
}

if (role === 'worker') await work()
else operate()
process.send!('ready')
