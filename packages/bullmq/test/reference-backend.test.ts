// @module-tag lengthy
// The files in `redis-answers` hold what BullMQ answers on Redis. With `redis-server` on the PATH, this test checks them too, and
// `vitest run reference-backend --update` records them again.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { TestCluster } from '@copycat/testing'
import type * as library from 'bullmq'
import type { BackendFactory, Queue, Worker } from 'bullmq'
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type * as entry from '../src/index.ts'
import { answersOf, answersToOddNumbers } from './random-calls.ts'

const scripts = [
  ...[1, 2, 3].map((seed) => (queue: Queue, worker: Worker) => answersOf(queue, worker, seed)),
  answersToOddNumbers,
]
const hasRedis = spawnSync('redis-server', ['--version']).status === 0

async function startRedis(): Promise<{ host: string; port: number }> {
  const [port] = await freePorts(1)
  const redis = spawn('redis-server', ['--bind', '127.0.0.1', '--port', String(port), '--save', ''])
  const ended = once(redis, 'exit')
  onTestFinished(async () => {
    redis.kill()
    await ended
  })

  for await (const line of createInterface(redis.stdout))
    if (line.includes('Ready to accept')) return { host: '127.0.0.1', port: port! }
  throw new Error('Redis did not start')
}

describe.each(['bullmq-oldest', 'bullmq'])('with the package %s', (name) => {
  const recording = `redis-answers/${name}.txt`
  let bullmq: typeof library
  let ours: typeof entry

  beforeAll(async () => {
    bullmq = (await import(name)) as typeof bullmq

    // Test files share their modules, and only this copy of the backend must use this version.
    vi.resetModules()
    vi.doMock('bullmq', () => bullmq)
    ours = await import('../src/index.ts')
    vi.doUnmock('bullmq')
    vi.resetModules()
  }, 60_000)

  async function allAnswers(connection: object, backend: BackendFactory): Promise<string[]> {
    const lines: string[] = []
    for (const [at, script] of scripts.entries()) {
      const queue = new bullmq.Queue(`mails-${at}`, { connection }, backend) as unknown as Queue
      const worker = new bullmq.Worker(queue.name, null, { connection, lockDuration: 3_600_000 }, backend) as unknown as Worker
      lines.push(...(await script(queue, worker)))
      await Promise.all([worker.close(), queue.close()])
    }
    return lines
  }

  it.runIf(hasRedis)('Redis gives the recorded answers to random calls', async () => {
    const answers = await allAnswers(await startRedis(), bullmq.createRedisBackend)

    await expect(`${answers.join('\n')}\n`).toMatchFileSnapshot(recording)
  })

  it('a cluster gives the answers that were recorded from Redis', async () => {
    await using cluster = await TestCluster.open({ size: 1, time: 'real', resources: [ours.BullMQQueues] })

    const answers = await allAnswers({}, ours.createBackend(await cluster.client()))

    expect(answers).toEqual(
      readFileSync(new URL(recording, import.meta.url), 'utf8')
        .trimEnd()
        .split(/\r?\n/),
    )
  })
})
