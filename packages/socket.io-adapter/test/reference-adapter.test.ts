// @module-tag heavy
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { DistributedTopic } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import { SeededRandom } from '@copycat/utils/testing'
import type { Server, ServerOptions, Socket } from 'socket.io'
import type * as baseModule from 'socket.io-adapter'
import { io as connect } from 'socket.io-client'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type * as entry from '../src/index.ts'

const rooms = ['lobby', 'game', 'chat']
const clientCount = 4

class User {
  readonly password = 'secret'
  toJSON(): object {
    return { name: 'ada' }
  }
}

const payloads: readonly unknown[] = [
  'text',
  undefined,
  [Number.NaN, -0, Infinity, undefined, () => {}],
  { missing: undefined, nothing: null, date: new Date(0), invalid: new Date(Number.NaN) },
  { user: new User(), users: [new User()] },
  Object.defineProperty({ password: 'secret' }, 'toJSON', { value: () => 'hidden' }),
  { map: new Map([[1, 2]]), set: new Set([1]), pattern: /a/, url: new URL('https://example.org/') },
  Object.assign(new Error('failed'), { code: 7 }),
  { file: Buffer.from('bytes'), parts: [Uint8Array.of(1, 2), Uint16Array.of(258).buffer], date: new Date(0) },
]

/** Servers with the clients spread over them. */
async function openSite(ServerClass: typeof Server, adapters: readonly unknown[]) {
  const servers: Server[] = []
  const urls: string[] = []
  for (const adapter of adapters) {
    const http = createServer().listen(0, '127.0.0.1')
    await once(http, 'listening')
    const server = new ServerClass(http, { adapter } as Partial<ServerOptions>)
    servers.push(server)
    urls.push(`http://127.0.0.1:${(http.address() as AddressInfo).port}`)
    onTestFinished(async () => {
      await server.of('/').adapter.close()
      await server.close()
    })
  }

  const clients = Array.from({ length: clientCount }, (_, at) =>
    connect(urls[at % urls.length], { transports: ['websocket'], forceNew: true }),
  )
  onTestFinished(() => clients.forEach((client) => client.disconnect()))
  const received = clients.map((client, at) => {
    const events: unknown[][] = []
    client.on('news', (...values: unknown[]) => events.push(values))
    client.on('question', (answer: (at: number) => void) => answer(at))
    return events
  })
  await Promise.all(clients.map((client) => once(client as never, 'connect')))

  const sockets = clients.map(({ id }, at) => servers[at % servers.length]!.of('/').sockets.get(id!)!)
  sockets.forEach((socket, at) => (socket.data = { at }))
  for (const server of servers) await expect.poll(() => server.of('/').adapter.serverCount()).toBe(servers.length)

  /** Makes a call on the server of a client, and returns its answer and all its effects. */
  return async (at: number, call: Call) => {
    const server = servers[at % servers.length]!
    const answer: unknown = await call(server, sockets[at]!)

    const ends = Promise.all(clients.map((client) => once(client as never, 'end')))
    server.emit('end')
    await ends

    return { answer, received: received.map((events) => events.splice(0)), rooms: sockets.map(roomsOf) }
  }
}

function roomsOf(socket: { readonly rooms: Set<string> }): string[] {
  return rooms.filter((room) => socket.rooms.has(room))
}

type Call = (server: Server, socket: Socket) => unknown

function randomCall(random: SeededRandom): Call {
  const room = random.pick(rooms)
  const to = rooms.filter(() => random.chance(0.4))
  const except = rooms.filter(() => random.chance(0.2))
  const payload = random.pick(payloads)

  return random.pick<Call>([
    (_, socket) => socket.join(room),
    (_, socket) => socket.leave(room),
    (_, socket) => socket.to(to).except(except).emit('news', payload),
    (server) => server.to(to).except(except).emit('news', payload, room),
    (server) => server.in(to).except(except).socketsJoin(room),
    (server) => server.in(to).except(except).socketsLeave(room),
    async (server) => new Set((await server.to(to).except(except).timeout(10_000).emitWithAck('question')) as number[]),
    async (server) => {
      const found = await server.in(to).except(except).fetchSockets()
      return new Map(found.map((socket) => [(socket.data as { at: number }).at, roomsOf(socket)]))
    },
  ])
}

describe.each([
  ['socket.io-oldest', 'socket.io-adapter-oldest'],
  ['socket.io', 'socket.io-adapter'],
])('with the packages %s and %s', (serverPackage, adapterPackage) => {
  let cluster: TestCluster
  let socketIo: { Server: typeof Server }
  let base: typeof baseModule
  let ours: typeof entry

  beforeAll(async () => {
    cluster = await TestCluster.open({ size: 1, resources: [DistributedTopic] })
    socketIo = (await import(serverPackage)) as typeof socketIo
    base = (await import(adapterPackage)) as typeof base

    // Test files share their modules, and only this copy of the adapter must extend this version's class.
    vi.resetModules()
    vi.doMock('socket.io-adapter', () => base)
    ours = await import('../src/index.ts')
    vi.doUnmock('socket.io-adapter')
    vi.resetModules()
  })

  afterAll(() => cluster.close())

  it.each([1, 2, 3])('two servers answer random calls as one does with the in-memory adapter (seed %i)', async (seed) => {
    const random = SeededRandom.of(seed, 'socket.io')
    const openAdapter = async () => {
      const client = await cluster.client()
      return ours.createAdapter(await client.create(`/topic-${seed}`, DistributedTopic))
    }
    const site = await openSite(socketIo.Server, [await openAdapter(), await openAdapter()])
    const reference = await openSite(socketIo.Server, [base.Adapter])

    for (let step = 0; step < 100; step++) {
      const at = random.integer(clientCount)
      const call = randomCall(random)

      expect(await site(at, call), `step ${step}: ${String(call)}`).toEqual(await reference(at, call))
    }
  })
})
