import { type CopycatClient, DistributedJobQueue, DistributedLock, DistributedMap, type JobHandler } from '@copycat/all'

type Call = (round: number) => Promise<unknown>

export interface Workload {
  /** The operations that one call makes. */
  readonly operations: number
  /** The calls after which V8 has compiled nearly all that it will. */
  readonly warmUpCalls: number
  readonly countedCalls: number
  open(client: CopycatClient): Promise<Call>
}

const value = 'v'.repeat(100)
const keyOf = (round: number): string => `key ${round % 1_000}`

/** Starts a worker. @returns a call that adds a job and waits for its result. */
async function openQueue(client: CopycatClient, handler: JobHandler<unknown, unknown>, concurrency: number): Promise<Call> {
  const queue = await client.create('/jobs', DistributedJobQueue)
  await queue.work(handler, { concurrency })

  return async () => queue.result((await queue.add(value)).id)
}

const threeSteps: JobHandler<unknown, unknown> = async (job) => {
  for (const name of ['a', 'b', 'c']) await job.step(name, () => 1)
}

const parentOrChild: JobHandler<unknown, unknown> = async (job) => {
  if (job.data !== value) return job.data

  const children = Array.from({ length: 1_000 }, (_, data) => ({ data }))
  await job.addChildren('add', children)
  return (await Array.fromAsync(await job.waitForChildren('wait'))).length
}

export const workloads: Readonly<Record<string, Workload>> = {
  write: {
    operations: 1,
    warmUpCalls: 4_000,
    countedCalls: 1_000,
    async open(client) {
      const map = await client.create('/map', DistributedMap<string, string>)
      return (round) => map.set(keyOf(round), value)
    },
  },
  read: {
    operations: 1,
    warmUpCalls: 4_000,
    countedCalls: 1_000,
    async open(client) {
      const map = await client.create('/map', DistributedMap<string, string>)
      await Promise.all(Array.from({ length: 1_000 }, (_, round) => map.set(keyOf(round), value)))
      return (round) => map.get(keyOf(round))
    },
  },
  lock: {
    operations: 1,
    warmUpCalls: 3_000,
    countedCalls: 500,
    async open(client) {
      const lock = await client.create('/lock', DistributedLock)
      return async () => (await lock.lock()).release()
    },
  },
  job: { operations: 1, warmUpCalls: 2_500, countedCalls: 500, open: (client) => openQueue(client, () => 1, 1) },
  jobs: {
    operations: 64,
    // The retention begins to remove jobs after 10,000, and V8 then compiles much of the queue again.
    warmUpCalls: 240,
    countedCalls: 30,
    async open(client) {
      const run = await openQueue(client, () => 1, 64)
      return (round) => Promise.all(Array.from({ length: 64 }, () => run(round)))
    },
  },
  steps: { operations: 1, warmUpCalls: 1_500, countedCalls: 250, open: (client) => openQueue(client, threeSteps, 1) },
  children: { operations: 1_000, warmUpCalls: 12, countedCalls: 3, open: (client) => openQueue(client, parentOrChild, 100) },
}
