import { CopycatClient } from '@copycat/core'
import { DistributedJobQueue, type Job } from '@copycat/resources-jobs'
import { TcpTransport } from '@copycat/transport-tcp'
import type { StoreAddress } from '../messages.ts'
import { secrets } from '../secrets.ts'
import { concurrency, stepNames, type Workflows } from './workflows.ts'

/** A number is a parent with so many children. */
type Task = 'steps' | 'receiver' | 'child' | number

export async function openCopycatWorkflows({ host, port }: StoreAddress): Promise<Workflows> {
  const client = await CopycatClient.open({ members: [{ host, port }], transport: new TcpTransport({ secrets }) })
  const queue = await client.create('/flows', DistributedJobQueue<Task, number>)
  await queue.work(handle, { concurrency })

  const run = async (task: Task): Promise<number> => queue.result((await queue.add(task)).id)

  return {
    runSteps: () => run('steps'),
    runParent: run,
    async startReceiver() {
      const { id } = await queue.add('receiver')
      return { answer: async (value) => (await Promise.all([queue.send(id, 'go', value), queue.result(id)]))[1] }
    },
    close: () => client.close(),
  }
}

async function handle(job: Job<Task>): Promise<number> {
  if (job.data === 'child') return 1
  if (job.data === 'receiver') return (await job.waitForMessage('wait', 'go')).value as number

  if (job.data === 'steps') {
    let sum = 0
    for (const name of stepNames) sum += await job.step(name, () => 1)
    return sum
  }

  const children = Array.from({ length: job.data }, () => ({ data: 'child' as const }))
  await job.addChildren('add', children)
  return (await Array.fromAsync(await job.waitForChildren('wait'))).length
}
