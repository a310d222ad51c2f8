import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { TcpTransport } from '@copycat/transport-tcp'
import { expect, it, onTestFinished } from 'vitest'
import { ProcessCluster } from '../src/process-cluster.ts'
import { startProgram } from '../src/program.ts'

const count = 200_000

/** Milliseconds that a call of another client may take meanwhile. */
const maxLatency = 100

it('getJobs, clean and obliterate of 200,000 jobs hold up no other call', { timeout: 900_000 }, async () => {
  const cluster = await ProcessCluster.start({ size: 1 })
  onTestFinished(() => cluster.stop())
  const url = new URL('../src/bullmq-process.ts', import.meta.url)
  const operator = startProgram(url, { members: cluster.addresses, role: 'operator' })
  onTestFinished(() => void operator.process.kill('SIGKILL'))

  await once(operator.process, 'message')
  await using client = await CopycatClient.open({ members: cluster.addresses, transport: new TcpTransport() })
  const map = await client.create('/other', DistributedMap<string, number>)
  const longest: Record<string, number> = {}

  /** Lets the operator make a call, and writes to the map until it has ended. */
  const operate = async (call: string, argument: number = 0): Promise<unknown> => {
    const died = operator.ended.then(() => Promise.reject(new Error(operator.stderr())))
    const state = { isOver: false }
    const answer = Promise.race([once(operator.process, 'message'), died]).finally(() => (state.isOver = true))
    operator.process.send([call, argument])

    for (longest[call] = 0; !state.isOver; await delay(5)) {
      const start = performance.now()
      await map.set('key', 1)
      longest[call] = Math.max(longest[call], Math.round(performance.now() - start))
    }

    return (await answer)[0]
  }

  expect(await operate('addBulk', count)).toBe(count)
  expect(await operate('getJobs')).toBe(count)
  expect(await operate('clean', count)).toBe(count)
  expect(await operate('addBulk', count)).toBe(count)
  expect(await operate('obliterate')).toBe(0)

  console.log('the longest call of another client, in milliseconds:', longest)
  expect(Math.max(longest['getJobs']!, longest['clean']!, longest['obliterate']!)).toBeLessThanOrEqual(maxLatency)
})
