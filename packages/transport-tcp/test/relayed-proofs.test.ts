import { connect } from 'node:net'
import { TestAuthority } from '@copycat-tooling/vitest-config/certificates'
import type { CloseReason } from '@copycat/transport'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { TcpTransport, type TcpTransportOptions } from '../src/index.ts'
import { PlainTransport } from './plain-transport.ts'
import { messageFrame, rawServer } from './raw.ts'

const anyPort = { host: '127.0.0.1', port: 0 }
const handshakeBytes = 104
/** A batch with a tag and one message of one byte. */
const batchBytes = 33

const patient = { logger: silentLogger, connectTimeout: 10_000, handshakeTimeout: 10_000, heartbeatInterval: Infinity }

function create(options: TcpTransportOptions): TcpTransport {
  const transport = new TcpTransport({ ...patient, ...options })
  onTestFinished(() => transport.close())
  return transport
}

/** What the attacker has recorded: two batches of the client, and one of the server. */
type Recorded = Record<'first' | 'second' | 'answer', Uint8Array>

describe('An attacker who has relayed the proofs of a client over a stream without TLS', () => {
  it.each<[string, (recorded: Recorded) => Uint8Array[], number[], boolean]>([
    ['can pass messages on', ({ first, second }) => [first, second], [1, 2], false],
    ['cannot add a message', () => [messageFrame(1, new Uint8Array(50))], [], true],
    ['cannot change one', ({ first }) => [first.with(-1, 9)], [], true],
    ['cannot repeat one', ({ first }) => [first, first], [1], true],
    ['cannot leave one out', ({ second }) => [second], [], true],
    ['cannot send the server its own message', ({ answer }) => [answer], [], true],
  ])('%s', async (_, forge, expected, isRefused) => {
    const transport = new PlainTransport({ ...patient, secrets: { clients: { ops: ['the secret of operators'] } } })
    onTestFinished(() => transport.close())

    const seen: number[] = []
    let closed: CloseReason | undefined
    const server = await transport.listen(anyPort, (connection) => {
      connection.handle(1, ([byte]) => seen.push(byte!))
      connection.onClose((reason) => (closed = reason))
      connection.send(1, [Uint8Array.of(3)])
    })

    const toServer = connect(server.address).on('error', () => {})
    const up: number[] = []
    const down: number[] = []
    const relay = await rawServer((toClient) => {
      for (const [from, to, recorded] of [
        [toClient, toServer, up],
        [toServer, toClient, down],
      ] as const) {
        from.on('data', (chunk: Buffer) => {
          to.write(chunk.subarray(0, Math.max(0, handshakeBytes - recorded.length)))
          recorded.push(...chunk)
        })
      }
    })
    onTestFinished(relay.close)

    const batchOf = async (recorded: number[], count: number): Promise<Uint8Array> => {
      await expect.poll(() => recorded.length).toBe(handshakeBytes + count * batchBytes)
      return Uint8Array.from(recorded.slice(-batchBytes))
    }

    const connection = await transport.connect(relay.address)

    connection.send(1, [Uint8Array.of(1)])
    const first = await batchOf(up, 1)
    connection.send(1, [Uint8Array.of(2)])
    const second = await batchOf(up, 2)
    const answer = await batchOf(down, 1)

    toServer.end(Buffer.concat(forge({ first, second, answer })))

    await expect
      .poll(() => closed)
      .toEqual(isRefused ? { error: expect.objectContaining({ code: 'COPYCAT_TRANSPORT_FRAME_INVALID' }) } : {})
    expect(seen).toEqual(expected)
  })
})

it('a client with a certificate for the host of a member is not taken for that member', async () => {
  const authority = new TestAuthority()
  const as = (name: string): TcpTransport =>
    create({ tls: { ...authority.issue(name, name), ca: authority.ca, requestCert: true, members: ['member'] } })
  const honest = await as('member').listen(anyPort, () => {})
  const impostor = await as('web').listen(anyPort, () => {})

  expect((await as('member').connect(honest.address, { memberId: 2 })).isOpen).toBe(true)
  await expect(as('member').connect(impostor.address, { memberId: 2 })).rejects.toThrow('tls.members does not list any name')
})
