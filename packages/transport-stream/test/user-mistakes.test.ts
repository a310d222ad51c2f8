import { runInNewContext } from 'node:vm'
import type { Parts } from '@copycat/transport'
import { VirtualContext } from '@copycat/utils/testing'
import { describe, expect, it } from 'vitest'
import { StreamConnection } from '../src/stream-connection.ts'
import { queuedBytesHigh } from '../src/stream-options.ts'
import { collector } from './collector.ts'
import { PipeEnd } from './pipe.ts'

const tested = 1
const echo = 2
const hello = Uint8Array.of(104, 105)
const remoteFailure = { code: 'COPYCAT_TRANSPORT_REMOTE_FAILURE', outcome: 'unknown' }

const rejecting: () => unknown = () => Promise.reject(new Error('planted'))

describe('a handler that returns a promise', () => {
  it('fails its request by rejecting, and the connection stays usable', async () => {
    const { server, request, lines } = openPair()
    server.handle(tested, rejecting)

    const failing = request(tested, [])

    await expect(failing).rejects.toMatchObject({ ...remoteFailure, message: expect.stringContaining('planted') })
    expect(lines).toEqual(['the handler for messages of type 1 threw an error'])
    expect(await request(echo, [hello])).toEqual(hello)
  })

  it.each<[string, () => unknown]>([
    ['a promise of another realm', (): unknown => runInNewContext('Promise.reject(new Error("planted"))')],
    ['a reason that has no text', async () => raise(Object.create(null))],
    ['no reason', async () => raise(undefined)],
  ])('fails its request with %s', async (_, handler) => {
    const { server, request } = openPair()
    server.handle(tested, handler)

    await expect(request(tested, [])).rejects.toMatchObject(remoteFailure)
  })

  it('keeps the response that it gave before it rejected', async () => {
    const { server, request, lines } = openPair()
    server.handle(tested, (_, respond): unknown => {
      respond?.([hello])
      return rejecting()
    })

    expect(await request(tested, [])).toEqual(hello)
    expect(lines).toHaveLength(1)
  })

  it('may respond after its promise has resolved', async () => {
    const { context, server, request } = openPair()
    server.handle(tested, (_, respond): unknown =>
      Promise.resolve(context.timer(context.monotonic() + 50, () => respond?.([hello]))),
    )

    expect(await request(tested, [])).toEqual(hello)
  })

  it('is logged if it rejects for a one-way message', async () => {
    const { client, server, request, lines } = openPair()
    server.handle(tested, rejecting)

    client.send(tested, [])
    await request(echo, [])

    expect(lines).toEqual(['the handler for messages of type 1 threw an error'])
  })
})

describe('a callback of a connection', () => {
  it('is logged if it rejects after the connection has closed', async () => {
    const { client, run, lines } = openPair()
    client.onClose(rejecting)

    client.close()
    await run()

    expect(lines).toEqual(['the onClose callback threw an error'])
  })

  it.each<[string, () => unknown]>([
    ['rejects', rejecting],
    ['throws', () => raise(new Error('planted'))],
  ])('is logged if it %s after the queue has drained', async (_, callback) => {
    const { client, clientWire, run, lines } = openPair()
    client.onDrain(callback)
    clientWire.isStuck = true
    client.send(tested, [new Uint8Array(2 * queuedBytesHigh)])
    await run()

    clientWire.isStuck = false
    clientWire.drain()
    await run()

    expect({ lines, isOpen: client.isOpen }).toEqual({ lines: ['the onDrain callback threw an error'], isOpen: true })
  })

  it('ends the connection if it rejects on progress, as it does by throwing', async () => {
    const { client, server, serverWire, run, lines } = openPair()
    server.onProgress(rejecting)
    serverWire.chunkBytes = 8192

    client.send(tested, [new Uint8Array(12_000)])
    await run()

    expect({ lines, isOpen: server.isOpen }).toEqual({ lines: [expect.stringContaining('planted')], isOpen: false })
  })
})

describe.each<[string, unknown]>([
  ['a string as a part', ['hi']],
  ['a string after bytes', [hello, 'hi']],
  ['a missing part', [undefined]],
  ['an ArrayBuffer as a part', [hello.buffer]],
  ['a DataView as a part', [new DataView(hello.buffer)]],
  ['16-bit numbers as a part', [Uint16Array.of(1000)]],
  ['a string instead of the array', 'hi'],
  ['bytes instead of the array', hello],
  ['nothing instead of the array', undefined],
])('a message with %s', (_, mistake) => {
  const parts = mistake as Parts
  const invalid = { code: 'COPYCAT_CONFIGURATION', outcome: 'not-applied', message: expect.stringContaining('Uint8Array') }

  it('is rejected as a request', async () => {
    const { request } = openPair()

    await expect(request(echo, parts)).rejects.toMatchObject(invalid)
    expect(await request(echo, [hello])).toEqual(hello)
  })

  it('is rejected as a one-way message', () => {
    const { client } = openPair()

    expect(() => client.send(echo, parts)).toThrow(expect.objectContaining(invalid))
  })

  it('fails the request as a response, without throwing into the timer that gives it', async () => {
    const { context, server, request, lines } = openPair()
    server.handle(tested, (_bytes, respond) => void context.timer(context.monotonic() + 50, () => respond?.(parts)))

    await expect(request(tested, [])).rejects.toMatchObject({ ...remoteFailure, message: invalid.message })
    expect(lines).toEqual(['the response to a message of type 1 was not sent'])
    expect(await request(echo, [hello])).toEqual(hello)
  })
})

it('accepts bytes of another realm, as under Jest', async () => {
  const { request } = openPair()
  const foreign = runInNewContext('[Uint8Array.of(104, 105)]') as Parts

  expect(await request(echo, foreign)).toEqual(hello)
})

function raise(reason: unknown): never {
  throw reason
}

/** Two open connections with a pipe between them. `lines` has the warnings and errors of both. */
function openPair() {
  const context = new VirtualContext()
  const [clientWire, serverWire] = PipeEnd.pair(context)
  const lines: string[] = []
  const options = { context, logger: collector(lines), transportName: 'pipe/1' }
  const client = new StreamConnection(clientWire, options)
  const server = new StreamConnection(serverWire, options)
  server.handle(echo, (bytes, respond) => respond?.([bytes]))
  context.runAll()

  /** Lets 200 ms of virtual time pass, with room for promises to settle in between. */
  async function run(): Promise<void> {
    for (let step = 0; step < 20; step++) {
      context.runFor(10)
      await Promise.resolve()
    }
  }

  async function request(type: number, parts: Parts): Promise<Uint8Array> {
    const [response] = await Promise.all([client.request(type, parts, { timeout: 100 }), run()])
    return response
  }

  return { context, client, server, clientWire, serverWire, lines, run, request }
}
