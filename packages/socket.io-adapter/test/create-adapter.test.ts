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

/** A server with one client. */
interface Site {
  readonly name: string
  readonly server: Server
  readonly client: Socket
  /** What the client has received: each event's name, followed by its arguments. */
  readonly received: unknown[][]
}

/** Three servers with a client each, as three processes would have them. */
describe('Socket.IO on three servers', () => {
  let cluster: TestCluster
  const request = new AsyncLocalStorage<string>()
  const sites: Site[] = []
  let first: Site
  let second: Site
  let third: Site

  async function openSite(name: string): Promise<Site> {
    const copycat = await cluster.client()
    const topic = await copycat.create('/socket.io', DistributedTopic)
    const http = createServer().listen(0, '127.0.0.1')
    await once(http, 'listening')
    const adapter = await request.run('starter', createAdapter, topic)
    const server = new Server(http, { adapter })

    const client = connect(`http://127.0.0.1:${(http.address() as AddressInfo).port}`, { transports: ['websocket'] })
    const site: Site = { name, server, client, received: [] }
    sites.push(site)
    client.onAny((...event) => site.received.push(event))
    client.on('question', (answer: (name: string) => void) => answer(name))
    await once(client as never, 'connect')

    return site
  }

  beforeAll(async () => {
    cluster = await TestCluster.open({ size: 3, resources: [DistributedTopic] })
    first = await openSite('first')
    second = await openSite('second')
    third = await openSite('third')

    for (const { server } of sites) {
      const { adapter } = server.of('/')
      await vi.waitFor(async () => expect(await adapter.serverCount()).toBe(3), 10_000)
    }
  })

  afterAll(async () => {
    for (const { client } of sites) client.disconnect()
    for (const { server } of sites) await server.close()
    await cluster.close()
  })

  beforeEach(() => sites.forEach(({ received }) => received.splice(0)))
  afterEach(() => sites.forEach(({ server }) => server.removeAllListeners()))

  const idOf = ({ client }: Site): string => client.id!

  /** What the clients have received when everything has arrived that this server has sent. */
  async function eventsFrom(server: Server): Promise<Record<string, unknown[][]>> {
    const ends = Promise.all(sites.map(({ client }) => once(client as never, 'end')))
    server.emit('end')
    await ends
    return Object.fromEntries(sites.map(({ name, received }) => [name, received.slice(0, -1)]))
  }

  it('broadcasts to all clients, with binary data and objects of classes', async () => {
    class Price {
      toJSON(): string {
        return '3 €'
      }
    }

    first.server.emit('hello', 1, { data: Buffer.from('bytes'), price: new Price() })

    const event = ['hello', 1, { data: Buffer.from('bytes'), price: '3 €' }]
    expect(await eventsFrom(first.server)).toEqual({ first: [event], second: [event], third: [event] })
  })

  it('calls the listeners of another server in an empty async context', async () => {
    const seen = new Promise((resolve) => second.server.on('news', () => resolve(request.getStore())))

    request.run('sender', () => first.server.serverSideEmit('news'))

    expect(await seen).toBeUndefined()
  })

  it('broadcasts what a message was when it was sent', async () => {
    const message = { n: 1 }

    first.server.emit('hello', message)
    message.n = 2

    expect(await eventsFrom(first.server)).toHaveProperty('second', [['hello', { n: 1 }]])
  })

  it('joins, leaves and addresses rooms on all servers', async () => {
    first.server.in([idOf(first), idOf(second)]).socketsJoin('room')
    await expect.poll(() => third.server.in('room').fetchSockets()).toHaveLength(2)

    third.server.to('room').emit('to the room')
    third.server.to('room').except(idOf(first)).emit('to the second')
    third.server.local.emit('to the third')
    expect(await eventsFrom(third.server)).toEqual({
      first: [['to the room']],
      second: [['to the room'], ['to the second']],
      third: [['to the third']],
    })

    second.server.socketsLeave('room')
    await expect.poll(async () => first.server.in('room').fetchSockets()).toEqual([])
  })

  it('fetches the sockets of all servers, with their data', async () => {
    for (const { name, server } of sites) {
      for (const socket of server.of('/').sockets.values()) socket.data = { name }
    }

    const sockets = await second.server.fetchSockets()

    const dataById = new Map(sockets.map(({ id, data }) => [id, data as unknown]))
    expect(dataById).toEqual(new Map(sites.map(({ client, name }) => [client.id, { name }])))
  })

  it('collects the answers of all clients', async () => {
    const answers = (await first.server.timeout(10_000).emitWithAck('question')) as string[]

    expect(new Set(answers)).toEqual(new Set(['first', 'second', 'third']))
  })

  it('lets servers talk to each other', async () => {
    const heard: unknown[] = []
    second.server.on('news', (...news: unknown[]) => heard.push(news))

    first.server.serverSideEmit('news', 'text', 1)
    await expect.poll(() => heard).toEqual([['text', 1]])
  })

  it('collects the answers of the other servers', async () => {
    for (const { name, server } of [second, third]) server.on('who', (answer: (name: string) => void) => answer(name))

    const answers = (await first.server.serverSideEmitWithAck('who')) as string[]

    expect(new Set(answers)).toEqual(new Set(['second', 'third']))
  })

  it('delivers 10 000 broadcasts of one turn to all clients, in order', { tags: 'heavy' }, async () => {
    const numbers = Array.from({ length: 10_000 }, (_, at) => at)

    for (const number of numbers) first.server.emit('number', number)

    const events = numbers.map((number) => ['number', number])
    expect(await eventsFrom(first.server)).toEqual({ first: events, second: events, third: events })
  })

  it('disconnects clients of other servers', async () => {
    const gone = once(third.client as never, 'disconnect')

    first.server.in(idOf(third)).disconnectSockets()
    await gone

    const connected = sites.filter(({ client }) => client.connected)
    expect(connected.map(({ name }) => name)).toEqual(['first', 'second'])
  })
})
