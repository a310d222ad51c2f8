// @module-tag lengthy
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { DistributedTopic } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import { Server, type ServerOptions, type Socket } from 'socket.io'
import { io as connect } from 'socket.io-client'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { createAdapter } from '../src/index.ts'

let cluster: TestCluster

beforeAll(async () => {
  cluster = await TestCluster.open({ size: 1, resources: [DistributedTopic] })
})

afterAll(() => cluster.close())

async function openAdapter() {
  const copycat = await cluster.client()
  const topic = await copycat.create('/socket.io', DistributedTopic)
  return { copycat, adapter: await createAdapter(topic) }
}

/** Starts a server with one client, which is in the room `lobby`. */
async function openSite(options: Partial<ServerOptions>) {
  const http = createServer().listen(0, '127.0.0.1')
  await once(http, 'listening')
  const server = new Server(http, options)

  const client = connect(`http://127.0.0.1:${(http.address() as AddressInfo).port}`, { transports: ['websocket'] })
  onTestFinished(async () => {
    client.disconnect()
    await server.close()
  })

  const received: unknown[][] = []
  client.onAny((...event: unknown[]) => received.push(event.filter((part) => typeof part !== 'function')))
  await once(client as never, 'connect')

  const socket = server.of('/').sockets.get(client.id!)!
  await socket.join('lobby')
  return { server, socket, client, received }
}

const steps = {
  'emit to the lobby': (server) => server.to('lobby').emit('for the lobby'),
  'emit to the game': (server) => server.to('game').emit('for the game'),
  'emit with an acknowledgment': (server) => server.timeout(1).emit('question', () => {}),
  'emit an array and empty it': (server) => {
    const scores = [1, 2]
    server.emit('scores', scores)
    scores.length = 0
  },
  socketsJoin: (server) => server.socketsJoin('game'),
  socketsLeave: (server) => server.socketsLeave('lobby'),
  disconnectSockets: (server) => server.disconnectSockets(),
  'socket.emit': (_, socket) => socket.emit('direct'),
  'socket.join': (_, socket) => socket.join('game'),
  'socket.leave': (_, socket) => socket.leave('lobby'),
  'socket.disconnect': (_, socket) => socket.disconnect(),
} satisfies Record<string, (server: Server, socket: Socket) => unknown>

type Step = keyof typeof steps

async function receiveAfter(names: readonly Step[], options: Partial<ServerOptions>): Promise<unknown[][]> {
  const { server, socket, client, received } = await openSite(options)

  for (const name of names) void steps[name](server, socket)
  server.disconnectSockets()

  await once(client as never, 'disconnect')
  return received
}

it.each<[Step, Step]>([
  ['emit to the lobby', 'socket.leave'],
  ['emit to the lobby', 'socket.disconnect'],
  ['emit to the lobby', 'socket.emit'],
  ['emit to the lobby', 'socketsLeave'],
  ['emit to the lobby', 'disconnectSockets'],
  ['emit to the lobby', 'emit with an acknowledgment'],
  ['emit to the game', 'socket.join'],
  ['emit to the game', 'socketsJoin'],
  ['emit an array and empty it', 'emit to the lobby'],
  ['socketsJoin', 'emit to the game'],
  ['socketsLeave', 'emit to the lobby'],
  ['disconnectSockets', 'socket.emit'],
])('a local client receives the same as without an adapter: %s, then %s', async (...names) => {
  const { adapter } = await openAdapter()
  const expected = await receiveAfter(names, {})

  expect(await receiveAfter(names, { adapter })).toEqual(expected)
})

it('a clean shutdown delivers the queued broadcasts to the other servers, in order', async () => {
  const staying = await openAdapter()
  const leaving = await openAdapter()
  const { received } = await openSite({ adapter: staying.adapter })
  const server = new Server(createServer(), { adapter: leaving.adapter })
  const numbers = Array.from({ length: 5_000 }, (_, at) => at)

  for (const number of numbers) server.emit('number', number)
  await server.close()
  await cluster.until(leaving.copycat.close())

  await expect.poll(() => received.length, { timeout: 10_000 }).toBe(numbers.length)
  expect(received).toEqual(numbers.map((number) => ['number', number]))
})

it('sends the clients of another server what JSON shows of a value, as it does local ones', async () => {
  const [here, there] = await Promise.all([openAdapter(), openAdapter()])
  const local = await openSite({ adapter: here.adapter })
  const remote = await openSite({ adapter: there.adapter })
  const user = Object.defineProperty({ name: 'ada', password: 'secret' }, 'toJSON', { value: () => ({ name: 'ada' }) })

  local.server.emit(
    'values',
    user,
    { total: (Reflect.get(JSON, 'rawJSON') as (text: string) => unknown)('12'), price: { toJSON: (key: string) => key } },
    Object('ab'),
    new Date(0),
  )

  const expected = [['values', { name: 'ada' }, { total: 12, price: 'price' }, 'ab', '1970-01-01T00:00:00.000Z']]
  await expect.poll(() => [local.received, remote.received]).toEqual([expected, expected])
})

it('announces a server whose Socket.IO does not call init(), as before 4.8.2', async () => {
  const [here, there] = await Promise.all([openAdapter(), openAdapter()])
  const adapters = [here, there].map(({ adapter }) => adapter({ name: '/old', server: { encoder: {} } }))
  onTestFinished(() => adapters.forEach((adapter) => adapter.close()))

  await expect.poll(() => Promise.all(adapters.map((adapter) => adapter.serverCount()))).toEqual([2, 2])
})
