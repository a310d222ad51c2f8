// Measures what one wait for a message costs three members, in a workflow that has few steps and in ones that have many.
import { subscribe } from 'node:diagnostics_channel'
import { mkdtemp, rm } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { CopycatClient, DistributedJobQueue, TcpTransport } from '@copycat/all'
import { secrets } from './load/secrets.ts'
import { CopycatSystem } from './systems/copycat-system.ts'

const waits = 30
const warmUpWaits = 300

/** Steps that run at once, which shortens the preparation. */
const batch = 60

/** Milliseconds from one wait to the next. It exceeds the longest replay, so that every row includes as many heartbeats. */
const period = 400

const sockets: Socket[] = []
subscribe('net.client.socket', (message) => void sockets.push((message as { socket: Socket }).socket))
const receivedBytes = (): number => sockets.reduce((sum, { bytesRead }) => sum + bytesRead, 0)

await using stack = new AsyncDisposableStack()
const directory = stack.adopt(await mkdtemp(path.join(tmpdir(), 'copycat-waits-')), (each) => rm(each, { recursive: true }))
const members = stack.adopt(await CopycatSystem.start(directory), (each) => each.stop())
const { host, port } = await members.address('leader')
const client = stack.use(await CopycatClient.open({ members: [{ host, port }], transport: new TcpTransport({ secrets }) }))
const queue = await client.create('/flows', DistributedJobQueue<number>)

let suspended = Promise.withResolvers<void>()
await queue.work(async (job) => {
  void job.suspended.then(suspended.resolve)
  for (let first = 0; first < job.data; first += batch)
    await Promise.all(Array.from({ length: batch }, (_, at) => job.step(`step ${first + at}`, () => ({ name: 'go', value: 1 }))))
  for (let number = 0; ; number++) await job.waitForMessage(`wait ${number}`, 'go')
})

async function untilSuspended<T>(wake: () => Promise<T>): Promise<T> {
  suspended = Promise.withResolvers()
  const [result] = await Promise.all([wake(), suspended.promise])
  return result
}

/** Starts a workflow that stores so many steps and then waits. @returns what ends one of its waits. */
async function start(steps: number): Promise<() => Promise<unknown>> {
  const { id } = await untilSuspended(() => queue.add(steps))
  return () => untilSuspended(() => queue.send(id, 'go', 1))
}

async function measure(label: string, count: number, action: () => Promise<unknown>): Promise<void> {
  const before = { cpu: await members.cpu(), bytes: receivedBytes() }
  for (let done = 0; done < count; done++) await Promise.all([action(), delay(period)])

  const millis = (1_000 * ((await members.cpu()) - before.cpu)) / count
  const bytes = Math.round((receivedBytes() - before.bytes) / count)
  console.log(`${label}: ${bytes} bytes to the client, ${millis.toFixed(1)} ms of the members' CPU`)
}

const warmUp = await start(0)
for (let done = 0; done < warmUpWaits; done++) await warmUp()

await measure(`${period} ms without a wait`, waits, () => Promise.resolve())
for (const steps of [0, 900, 9_960]) {
  const answer = await start(steps)
  await measure(`The first wait after ${steps} steps`, 1, answer)
  await measure(`Each of the next ${waits}`, waits, answer)
}
