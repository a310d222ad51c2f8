import { connect, type Socket } from 'node:net'
import { Consistency, Query, writeOperation } from '@copycat/protocol'
import { encodeQueryFrameHeader, MessageType } from '@copycat/protocol/wire'
import { HeapBuffer } from '@copycat/buffer'
import { Serializer } from '@copycat/serializer'
import type { Executor } from '@copycat/state-machine'
import type { Connection, Parts } from '@copycat/transport'
import { expect, it, onTestFinished } from 'vitest'
import type { RaftServer } from '../../src/index.ts'
import { Counter } from '../counter.ts'
import { registerRaw } from '../raw-session.ts'
import { AttackedCluster } from './attacked-cluster.ts'

const mebibyte = 1024 * 1024

/** A large answer to a small question. */
class GetMuch extends Query<Uint8Array> {
  static readonly operation = 'getMuch'
}

class LargeCounter extends Counter {
  override configure(executor: Executor): void {
    super.configure(executor)
    executor.register(GetMuch, () => new Uint8Array(mebibyte))
  }
}

/** Without heartbeats, only the limits close a connection. */
const tcp = { maxBufferedBytes: 8 * mebibyte, maxConnections: 60, heartbeatInterval: Infinity }

it('Frames that are announced and never come take little memory: the oldest are evicted', { tags: 'heavy' }, async () => {
  const attacked = await AttackedCluster.open(1, { tcp })
  const [server] = attacked.servers
  const connections = await Promise.all(Array.from({ length: 20 }, () => attacked.dial(server!)))
  const closed = Promise.race(connections.map(hasClosed))
  const claim = new Uint8Array(mebibyte)

  // A batch begins with a checksum of 4 bytes. Its length comes next.
  new DataView(claim.buffer).setUint32(4, 15 * mebibyte, true)
  for (const connection of connections) streamOf(connection).write([claim])
  await attacked.workDuring(closed)

  expect(connections.filter(({ isOpen }) => isOpen).length).toBeLessThan(20)
  expect(isMemoryUsedUp(server!)).toBe(true)

  await attacked.add()
})

it('Answers that nobody reads take little memory: the oldest are evicted', async () => {
  const attacked = await AttackedCluster.open(1, { tcp, machine: () => new LargeCounter() })
  const [server] = attacked.servers
  const connections = await Promise.all(Array.from({ length: 3 }, () => attacked.dial(server!)))
  const operation = HeapBuffer.allocate(64)
  writeOperation(new GetMuch(), operation, new Serializer())

  const payload = operation.flip().readBytes(operation.remaining)
  for (const [at, connection] of connections.entries()) {
    const session = await registerRaw(connection, new Uint8Array(16).fill(at + 1))
    streamOf(connection).pause()
    const length = new Uint8Array(4)
    new DataView(length.buffer).setUint32(0, payload.length, true)

    const header = { session, index: 0, sequence: 0, consistency: Consistency.LINEARIZABLE, maxStaleness: undefined, count: 1 }
    for (let count = 0; count < 12; count++)
      connection
        .request(MessageType.queries, [encodeQueryFrameHeader(header), length, payload], { timeout: Infinity })
        .catch(() => undefined)
  }

  // The attacker does not read that its connection was closed.
  while (!isMemoryUsedUp(server!)) await attacked.add()
  await attacked.add()
}, 60_000)

it('Handshakes that never end keep nobody else from connecting', { tags: 'heavy' }, async () => {
  const attacked = await AttackedCluster.open(1, { tcp })
  const [server] = attacked.servers
  const sockets: Socket[] = []
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()))

  for (let count = 0; count < 200; count++) {
    const socket = connect(server!.address.port, '127.0.0.1')

    // The beginning of a TLS hello.
    socket.on('error', () => {}).write(Buffer.from('16030100c8010000c40303', 'hex'))
    sockets.push(socket)
    if (count % 20 === 0) await attacked.add()
  }

  const newcomer = await attacked.dial(server!)

  expect(await registerRaw(newcomer)).toBeGreaterThan(0)
})

/** The bytes below an attacker's connection. */
function streamOf(connection: Connection): { pause(): void; write(parts: Parts): boolean } {
  return (connection as unknown as { stream: { pause(): void; write(parts: Parts): boolean } }).stream
}

function hasClosed(connection: Connection): Promise<unknown> {
  return new Promise((resolve) => connection.onClose(resolve))
}

function isMemoryUsedUp({ health }: RaftServer): boolean {
  return health.problems.some(({ message }) => message.includes('is making this server hold'))
}
