import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { DistributedTopic } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import { Server } from 'socket.io'
import { io as connect, type Socket } from 'socket.io-client'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { createAdapter } from '../src/index.ts'

/** Three servers with a client each, as three processes would have them. */
describe('Socket.IO on three servers', () => {
  let cluster: TestCluster
  const request = new AsyncLocalStorage<string>()
  const servers: Server[] = []
  const clients: Socket[] = []
  const [first, second, third] = [0, 1, 2] as const

  /** What a client has received, as `event: arguments`. */
  const received: unknown[][][] = [[], [], []]

  beforeAll(async () => {
    cluster = await TestCluster.open({ size: 3, resources: [DistributedTopic] })

    for (const at of [first, second, third]) {
      const copycat = await cluster.client()
      const topic = await copycat.create('/socket.io', DistributedTopic)
      const http = createServer().listen(0, '127.0.0.1')
      await once(http, 'listening')

      const server = new Server(http, { adapter: await request.run('starter', createAdapter, topic) })
      servers.push(server)

      const client = connect(`http://127.0.0.1:${(http.address() as AddressInfo).port}`, { transports: ['websocket'] })
      client.onAny((...event) => received[at]!.push(event))
      client.on('question', (answer: (value: number) => void) => answer(at))
      clients.push(client)
      await once(client as never, 'connect')
    }

    for (const server of servers) await vi.waitFor(async () => expect(await adapterOf(server).serverCount()).toBe(3), 10_000)
  })

  afterAll(async () => {
    for (const client of clients) client.disconnect()
    for (const server of servers) await server.close()
    await cluster.close()
  })

  beforeEach(() => received.forEach((events) => events.splice(0)))
  afterEach(() => servers.forEach((server) => server.removeAllListeners()))

  const adapterOf = (server: Server) => server.of('/').adapter
  const idOf = (at: number): string => clients[at]!.id!

  /** What the clients have received when everything has arrived that this server has sent. */
  async function eventsFrom(server: Server): Promise<unknown[][][]> {
    const ends = Promise.all(clients.map((client) => once(client as never, 'end')))
    server.emit('end')
    await ends
    return received.map((events) => events.slice(0, -1))
  }

  it('broadcasts to all clients, with binary data and objects of classes', async () => {
    class Price {
      toJSON(): string {
        return '3 €'
      }
    }

    servers[first]!.emit('hello', 1, { data: Buffer.from('bytes'), price: new Price() })
    const event = ['hello', 1, { data: Buffer.from('bytes'), price: '3 €' }]

    expect(await eventsFrom(servers[first]!)).toEqual([[event], [event], [event]])
  })

  it('calls the listeners of another server in an empty async context', async () => {
    const seen = new Promise((resolve) => servers[second]!.on('news', () => resolve(request.getStore())))
    request.run('sender', () => servers[first]!.serverSideEmit('news'))

    expect(await seen).toBeUndefined()
  })

  it('broadcasts what a message was when it was sent', async () => {
    const message = { n: 1 }

    servers[first]!.emit('hello', message)
    message.n = 2

    expect((await eventsFrom(servers[first]!))[second]).toEqual([['hello', { n: 1 }]])
  })

  it('joins, leaves and addresses rooms on all servers', async () => {
    servers[first]!.in([idOf(first), idOf(second)]).socketsJoin('room')
    await expect.poll(async () => (await servers[third]!.in('room').fetchSockets()).length).toBe(2)

    servers[third]!.to('room').emit('to the room')
    servers[third]!.to('room').except(idOf(first)).emit('to the second')
    servers[third]!.local.emit('to the third')
    expect(await eventsFrom(servers[third]!)).toEqual([
      [['to the room']],
      [['to the room'], ['to the second']],
      [['to the third']],
    ])

    servers[second]!.socketsLeave('room')
    await expect.poll(async () => servers[first]!.in('room').fetchSockets()).toEqual([])
  })

  it('fetches the sockets of all servers, with their data', async () => {
    for (const [at, server] of servers.entries()) for (const socket of server.of('/').sockets.values()) socket.data = { at }
    const sockets = await servers[second]!.fetchSockets()

    expect(new Map(sockets.map(({ id, data }) => [id, data as unknown]))).toEqual(
      new Map(clients.map(({ id }, at) => [id, { at }])),
    )
  })

  it('collects the answers of all clients', async () => {
    const answers = (await servers[first]!.timeout(10_000).emitWithAck('question')) as number[]

    expect(new Set(answers)).toEqual(new Set([first, second, third]))
  })

  it('lets servers talk to each other', async () => {
    const heard: unknown[] = []
    servers[second]!.on('news', (...news: unknown[]) => heard.push(news))
    servers[first]!.serverSideEmit('news', 'text', 1)
    await expect.poll(() => heard).toEqual([['text', 1]])

    for (const at of [second, third]) servers[at]!.on('who', (answer: (at: number) => void) => answer(at))
    const answers = (await servers[first]!.serverSideEmitWithAck('who')) as number[]
    expect(new Set(answers)).toEqual(new Set([second, third]))
  })

  it('delivers 10 000 broadcasts of one turn to all clients, in order', { tags: 'heavy' }, async () => {
    const numbers = Array.from({ length: 10_000 }, (_, at) => at)

    for (const number of numbers) servers[first]!.emit('number', number)
    const events = numbers.map((number) => ['number', number])

    expect(await eventsFrom(servers[first]!)).toEqual([events, events, events])
  })

  it('disconnects clients of other servers', async () => {
    const gone = once(clients[third] as never, 'disconnect')

    servers[first]!.in(idOf(third)).disconnectSockets()
    await gone

    expect(clients.map(({ connected }) => connected)).toEqual([true, true, false])
  })
})
