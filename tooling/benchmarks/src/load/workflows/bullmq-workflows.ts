import { FlowProducer, Worker } from 'bullmq'
import type { StoreAddress } from '../messages.ts'
import { concurrency, type Workflows } from './workflows.ts'

/** BullMQ's flows, of which one may run at a time. */
export function openBullmqWorkflows({ host, port, enableAutoPipelining = false }: StoreAddress): Workflows {
  const connection = { host, port, enableAutoPipelining }
  let parent = Promise.withResolvers<number>()

  const producer = new FlowProducer({ connection })
  const worker = new Worker(
    'flows',
    async (job) => (job.name === 'child' ? 1 : Object.keys(await job.getChildrenValues()).length),
    { connection, concurrency, removeOnComplete: { count: 1_000 } },
  )
  worker.on('completed', (job, result) => job.name === 'parent' && parent.resolve(result as number))

  return {
    async runParent(count) {
      parent = Promise.withResolvers()
      const children = Array.from({ length: count }, () => ({ name: 'child', queueName: 'flows' }))
      await producer.add({ name: 'parent', queueName: 'flows', children })
      return parent.promise
    },
    async close() {
      await Promise.all([worker.close(), producer.close()])
    },
  }
}
