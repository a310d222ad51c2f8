import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { CloseReason, Connection, TransportServer } from '@copycat/transport'
import { batchHeaderBytes } from '@copycat/transport-stream'
import { TcpTransport } from '../src/index.ts'
import { collector, ended, goodPreface, messageFrame, rawServer, rawSocket } from './raw.ts'

let lines: string[]
let transport: TcpTransport
let server: TransportServer
let healthy: Connection

beforeEach(async () => {
  lines = []
  transport = new TcpTransport({ logger: collector(lines), handshakeTimeout: 200, heartbeatInterval: 100 })
  server = await transport.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    connection.handle(1, (body, respond) => respond?.([body.slice()]))
  })
  healthy = await transport.connect(server.address)
})

afterEach(async () => {
  await transport.close()
})

describe('TcpTransport', () => {
  const header = messageFrame(1, new Uint8Array(100)).subarray(0, batchHeaderBytes)

  it.each<[string, Uint8Array]>([
    ['garbage bytes (T7)', Buffer.from('f00dfacef00dfacef00dfacef00dface', 'hex')],
    ['an HTTP request (T7)', Buffer.from('GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n')],
    ['a TLS hello (T7)', Buffer.from('16030100c8010000c40303', 'hex')],
    ['the magic and then garbage (T7)', Buffer.concat([goodPreface.subarray(0, 8), Buffer.alloc(100, 0x55)])],
    ['half a preface, then silence (T9)', goodPreface.subarray(0, 20)],
    ['nothing at all (T9)', new Uint8Array()],
    [
      'frames that claim 4 GiB (T6)',
      Buffer.concat([goodPreface, header.with(4, 0xff).with(5, 0xff).with(6, 0xff).with(7, 0xff)]),
    ],
    ['a bit flip (T8)', Buffer.concat([goodPreface, messageFrame(1, new Uint8Array(100)).with(50, 1)])],
    ['half a frame, then silence (T9)', Buffer.concat([goodPreface, messageFrame(1, new Uint8Array(100)).subarray(0, 60)])],
    ['a preface, then silence (T2)', goodPreface],
  ])('%s: ends only that connection, with one line in the log', async (_, bytes) => {
    const socket = await rawSocket(server.address)
    socket.write(bytes)

    const closed = ended(socket)
    const answers = await Promise.all(
      Array.from({ length: 50 }, (_, number) => healthy.request(1, [new Uint8Array([number])], { timeout: 5000 })),
    )
    expect(answers.map(([number]) => number)).toEqual(Array.from({ length: 50 }, (_, number) => number))

    await closed
    expect(lines).toHaveLength(1)
    expect(healthy.isOpen).toBe(true)
    expect((await healthy.request(1, [], { timeout: 5000 })).length).toBe(0)
  })

  it('half a frame, then the end: ends only that connection, with one line in the log (T7)', async () => {
    const reported = firstLine()
    const socket = await rawSocket(server.address)

    socket.end(Buffer.concat([goodPreface, messageFrame(1, new Uint8Array(100)).subarray(0, 60)]))
    await ended(socket)
    await reported

    expect([...lines]).toEqual([expect.stringContaining('in the middle of a frame')])
    expect((await healthy.request(1, [], { timeout: 5000 })).length).toBe(0)
  })

  it('many bad peers do not fill the log (T7)', async () => {
    for (let round = 0; round < 5; round++) {
      await Promise.all(
        Array.from({ length: 20 }, async () => {
          const socket = await rawSocket(server.address)
          socket.write('GET / HTTP/1.1\r\n\r\n')
          await ended(socket)
        }),
      )
    }

    expect(lines).toHaveLength(6)
    expect(lines.at(-1)).toContain('100 warnings like this')
  })

  it('the client notices a server that answers no ping (T2)', async () => {
    const silent = await rawServer((socket) => socket.resume().write(goodPreface))
    const connection = await transport.connect(silent.address)
    const reason = await new Promise<CloseReason>((resolve) => connection.onClose(resolve))

    expect(reason.error).toMatchObject({ code: 'COPYCAT_TRANSPORT_HEARTBEAT' })

    await silent.close()
  })

  it('a peer that does not read is disconnected, with limited memory, and does not delay others (T5)', async () => {
    const stuck = await rawServer((socket) => socket.pause().write(goodPreface))
    const patient = new TcpTransport({ logger: collector(lines), heartbeatInterval: Infinity })
    const connection = await patient.connect(stuck.address)
    const closed = new Promise<CloseReason>((resolve) => connection.onClose(resolve))
    const before = process.memoryUsage().arrayBuffers
    let peak = 0

    for (let sent = 0; connection.isOpen && sent < 2000; sent++) {
      connection.send(1, [new Uint8Array(100_000)])
      if (sent % 20 === 0) await healthy.request(1, [], { timeout: 5000 })
      peak = Math.max(peak, process.memoryUsage().arrayBuffers - before)
    }

    expect((await closed).error).toMatchObject({ code: 'COPYCAT_TRANSPORT_OVERFLOW' })
    expect(peak).toBeLessThan(80 * 1024 * 1024)

    await patient.close()
    await stuck.close()
  })

  it('a peer with another transport is refused, and the error has both names', async () => {
    const other = await rawServer((socket) => socket.resume().write('HTTP/1.1 400 Bad Request\r\n\r\n'))

    await expect(transport.connect(other.address)).rejects.toMatchObject({
      code: 'COPYCAT_TRANSPORT_HANDSHAKE',
      outcome: 'not-applied',
    })
    await other.close()
  })
})

/** Resolves with the first line in the log. */
function firstLine(): Promise<string> {
  return new Promise((resolve) => {
    const push = lines.push.bind(lines)
    lines.push = (...added) => {
      resolve(added[0]!)
      return push(...added)
    }
  })
}
