// Measures parents with children, and the time from a message to its job's result, on three members. If Redis is installed,
// BullMQ's flows take turns with them, on a Redis that syncs each write.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { CopycatClient, DistributedJobQueue, TcpTransport } from '@copycat/all'
import { FlowProducer, Worker } from 'bullmq'
import { secrets } from './load/secrets.ts'
import { ascending, middle } from './median.ts'
import { CopycatSystem } from './systems/copycat-system.ts'
import { findProgram } from './systems/programs.ts'
import { startRedis, syncedRedis } from './systems/redis-system.ts'
import type { System } from './systems/system.ts'

/** Runs a parent that adds so many children and reads their results, and returns how many it has read. */
type FanOut = (count: number) => Promise<number>

const concurrency = 100
const rounds = 15
const warmUpRounds = 30
const messages = 300

const median = (values: readonly number[]): number => middle(ascending(values))

await using stack = new AsyncDisposableStack()

async function openCopycat(system: System): Promise<{ fanOut: FanOut; answer: () => Promise<number> }> {
  const { host, port } = await system.address('leader')
  const client = stack.use(await CopycatClient.open({ members: [{ host, port }], transport: new TcpTransport({ secrets }) }))
  const queue = await client.create('/flows', DistributedJobQueue<number | 'child' | 'receiver', number>)

  await queue.work(
    async (job) => {
      if (job.data === 'child') return 1
      if (job.data === 'receiver') return (await job.waitForMessage('wait', 'go')).value as number

      await job.addChildren(
        'add',
        Array.from({ length: job.data }, () => ({ data: 'child' })),
      )
      return (await Array.fromAsync(await job.waitForChildren('wait'))).length
    },
    { concurrency },
  )

  return {
    fanOut: async (count) => queue.result((await queue.add(count)).id),
    async answer() {
      const { id } = await queue.add('receiver')
      const result = queue.result(id)
      while ((await queue.get(id))!.waitsFor === undefined);

      const start = performance.now()
      await Promise.all([queue.send(id, 'go', 1), result])
      return performance.now() - start
    },
  }
}

async function openBullmq(system: System): Promise<FanOut> {
  const { host, port } = await system.address('leader')
  const connection = { host, port }
  let parent = Promise.withResolvers<number>()

  const producer = stack.adopt(new FlowProducer({ connection }), (each) => each.close())
  const worker = new Worker(
    'flows',
    async (job) => (job.name === 'child' ? 1 : Object.keys(await job.getChildrenValues()).length),
    {
      connection,
      concurrency,
      removeOnComplete: { count: 1_000 },
    },
  )
  stack.defer(() => worker.close())
  worker.on('completed', (job, result) => job.name === 'parent' && parent.resolve(result as number))

  return async (count) => {
    parent = Promise.withResolvers()
    const children = Array.from({ length: count }, () => ({ name: 'child', queueName: 'flows' }))
    await producer.add({ name: 'parent', queueName: 'flows', children })
    return parent.promise
  }
}

/** @returns children a second. */
async function measure(fanOut: FanOut, count: number): Promise<number> {
  const start = performance.now()
  const read = await fanOut(count)
  if (read !== count) throw new Error(`the parent has read ${read} of ${count} children`)
  return (1_000 * count) / (performance.now() - start)
}

const directory = stack.adopt(await mkdtemp(path.join(tmpdir(), 'copycat-workflows-')), (each) => rm(each, { recursive: true }))
const members = stack.adopt(await CopycatSystem.start(path.join(directory, 'copycat')), (each) => each.stop())
const copycat = await openCopycat(members)
const contenders = [{ name: 'Copycat', fanOut: copycat.fanOut, rates: [] as number[] }]

const program = findProgram('redis-server')
if (program === undefined) console.error('BullMQ is not measured, because Redis is not installed: apt-get install redis-server')
else {
  const redis = stack.adopt(await startRedis(program, directory, syncedRedis), (each) => each.stop())
  contenders.push({ name: `BullMQ on ${redis.name}`, fanOut: await openBullmq(redis), rates: [] })
}

// The contenders take turns, so that a change in the speed of the machine hits them all.
for (let round = -warmUpRounds; round < rounds; round++) {
  for (const { fanOut, rates } of contenders) {
    const rate = await measure(fanOut, 1_000)
    if (round >= 0) rates.push(rate)
  }
}
for (const { name, rates } of contenders) console.log(`1,000 children, ${name}: ${Math.round(median(rates))} a second`)

// A hundred small parents leave as many finished jobs behind as one large parent, so their costs can be compared.
for (const count of [1_000, 100_000, 1_000, 100_000]) {
  const cpu = await members.cpu()
  const start = performance.now()
  for (let done = 0; done < 100_000; done += count) await measure(copycat.fanOut, count)

  const rate = Math.round(1e8 / (performance.now() - start))
  const micros = Math.round(10 * ((await members.cpu()) - cpu))
  console.log(`100,000 children in parents of ${count}: ${rate} a second, ${micros} µs of the members' CPU each`)
}

const latencies: number[] = []
for (let sent = 0; sent < 2 * messages; sent++) latencies.push(await copycat.answer())
console.log(`From a message to the result: ${median(latencies.slice(messages)).toFixed(2)} ms`)
