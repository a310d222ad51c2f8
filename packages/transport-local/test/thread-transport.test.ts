// @module-tag lengthy
import { Worker } from 'node:worker_threads'
import { describe, expect, it } from 'vitest'
import { testTransport } from '@copycat/transport/conformance'
import type { CloseReason } from '@copycat/transport'
import { silentLogger } from '@copycat/utils'
import { ThreadTransport } from '../src/index.ts'

/** The transports of two threads. In these tests, both are in one thread. */
function pair(): [ThreadTransport, ThreadTransport] {
  const { port1, port2 } = new MessageChannel()
  return [new ThreadTransport({ port: port1, logger: silentLogger }), new ThreadTransport({ port: port2, logger: silentLogger })]
}

describe('ThreadTransport', () => {
  testTransport({
    test: { describe, it },
    create: async () => {
      const [server, client] = pair()
      return { server, client, host: 'here', dispose: async () => {} }
    },
    unsupported: [
      { capability: 'secrets', reason: 'all peers are in this process' },
      { capability: 'unreachable', reason: 'whoever listens in the other thread answers' },
      { capability: 'wire', reason: 'nobody else can write to a channel between two threads' },
    ],
  })

  it('ends connections together with their thread, and fails to connect to it afterwards', async () => {
    const { port1, port2 } = new MessageChannel()
    const client = new ThreadTransport({ port: port1, logger: silentLogger })
    const worker = new Worker(
      `
      const { workerData: port } = require('node:worker_threads')
      port.on('message', ({ port }) => port.on('message', (message) => port.postMessage(message)))
    `,
      { eval: true, workerData: port2, transferList: [port2] },
    )

    // The other thread sends back everything, including the preface. That is enough for an open connection.
    const connection = await client.connect({ host: 'a', port: 1 }, { timeout: 10_000 })
    const closed = new Promise<CloseReason>((resolve) => connection.onClose(resolve))

    await worker.terminate()

    expect((await closed).error?.message).toMatch(/the other thread has exited|connection/)
    await expect(client.connect({ host: 'a', port: 1 })).rejects.toMatchObject({
      code: 'COPYCAT_TRANSPORT_CONNECT_FAILED',
      outcome: 'not-applied',
    })

    await client.close()
  })

  it('fails when the thread ends during a connection attempt', async () => {
    const { port1, port2 } = new MessageChannel()
    const client = new ThreadTransport({ port: port1, logger: silentLogger })
    const dialing = client.connect({ host: 'a', port: 1 })

    // The thread receives the request and ends.
    port2.once('message', ({ port }: { readonly port: InstanceType<typeof MessagePort> }) => port.close())

    await expect(dialing).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_CONNECT_FAILED', outcome: 'not-applied' })

    await client.close()
  })

  it('reports a missing server, and an address that is in use', async () => {
    const [server, client] = pair()
    await expect(client.connect({ host: 'a', port: 1 })).rejects.toMatchObject({
      code: 'COPYCAT_TRANSPORT_CONNECT_FAILED',
      outcome: 'not-applied',
    })

    await server.listen({ host: 'a', port: 1 }, () => {})
    await expect(server.listen({ host: 'a', port: 1 }, () => {})).rejects.toMatchObject({
      code: 'COPYCAT_TRANSPORT_ADDRESS_IN_USE',
    })

    await Promise.all([server.close(), client.close()])
  })
})
