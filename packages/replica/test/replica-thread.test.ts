// @module-tag lengthy
import { once } from 'node:events'
import { MessageChannel } from 'node:worker_threads'
import { CopycatClient } from '@copycat/core'
import { DistributedAtomicLong } from '@copycat/resources-atomic'
import { DistributedMap } from '@copycat/resources-collections'
import { ThreadTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { ownAddress } from '../src/replica-server.ts'
import type { FromThread, ThreadCall, ThreadStart } from '../src/thread/thread-messages.ts'
import { Presence } from './presence.ts'

const member = { id: 1, host: '127.0.0.1', port: 0 }
const options = { memberId: 1, members: [member], electionTimeout: 300, heartbeatInterval: 60 }
let starts = 0

/** Runs the program of a replica's thread in this thread, where the test sees every message that it sends to its parent. */
async function start(changes: Partial<ThreadStart> = {}) {
  const control = new MessageChannel()
  const data = new MessageChannel()
  const workerData: ThreadStart = {
    options,
    transport: { module: '@copycat/transport-tcp', export: 'TcpTransport' },
    storage: { module: '@copycat/storage', export: 'Storage', options: { level: 'MEMORY' } },
    resources: [{ builtIn: 'map' }],
    serializer: undefined,
    port: data.port2,
    ...changes,
  }

  const messages: FromThread[] = []
  control.port1.on('message', (message: FromThread) => messages.push(message))

  const ended = once(control.port1, 'close')
  let calls = 0
  const call = (method: ThreadCall['method'], argument?: unknown): void =>
    control.port1.postMessage({ call: ++calls, method, argument })

  const next = async (type: FromThread['type']): Promise<FromThread> => {
    const position = (): number => messages.findIndex((message) => message.type === type)
    while (position() === -1) await once(control.port1, 'message')
    return messages.splice(position(), 1)[0]!
  }

  vi.doMock('node:worker_threads', async (original) => ({ ...(await original()), parentPort: control.port2, workerData }))
  // The program runs when it is imported, so each start needs a URL of its own.
  await import(/* @vite-ignore */ `${new URL('../src/thread/replica-thread.ts', import.meta.url).href}?start=${++starts}`)
  vi.doUnmock('node:worker_threads')
  onTestFinished(async () => {
    call('close')
    await ended
  })
  return { messages, call, next, ended, port: data.port1 }
}

describe("the program of a replica's thread", () => {
  it('serves resources that are built in, named by their export, or found in a module', async () => {
    const { next, port } = await start({
      resources: [
        { builtIn: 'map' },
        { module: '@copycat/resources-atomic', export: 'DistributedAtomicLong' },
        { url: new URL('./presence.ts', import.meta.url).href },
      ],
    })

    await next('opened')
    const transport = new ThreadTransport({ port, logger: silentLogger })
    onTestFinished(() => transport.close())

    await using client = await CopycatClient.open({ members: [ownAddress], transport, logger: silentLogger })
    await Promise.all([
      client.create('/a', DistributedMap),
      client.create('/b', DistributedAtomicLong),
      client.create('/c', Presence),
    ])

    expect(await client.keys()).toEqual(['/a', '/b', '/c'])
  })

  it('answers or refuses each call under its number, and reports changes by itself', async () => {
    const { call, next, messages } = await start()
    await next('opened')
    call('health')
    call('operate', { method: 'transferLeadership', args: [2] })
    expect(await next('answer')).toMatchObject({ call: 1, value: { isLive: true } })
    expect(await next('refusal')).toMatchObject({ call: 2, error: { name: 'ConfigurationError' } })

    call('operate', { method: 'setLeaseReads', args: [true] })
    await expect
      .poll(() => messages.findLast(({ type }) => type === 'update'))
      .toMatchObject({ update: { leaseReadsEnabled: true } })
  })

  it.each([
    ['resources[0]', { builtIn: 'unknown' }],
    ['resources[0].module', { module: new URL('./missing.ts', import.meta.url).href, export: 'Missing' }],
    ['resources[0].export', { module: '@copycat/resources-atomic', export: 'Missing' }],
  ])('names %s if that cannot be loaded, and ends', async (option, resource) => {
    const { next, ended } = await start({ resources: [resource] })

    expect(await next('failed')).toMatchObject({ error: { option } })
    await ended
  })

  it('ends when its parent abandons the wait for other members', async () => {
    const { call, next, ended } = await start({ options: { ...options, members: [member, { ...member, id: 2, port: 1 }] } })

    call('abandon')

    expect(await next('failed')).toMatchObject({ error: { name: 'AbortedError' } })

    await ended
  })
})
