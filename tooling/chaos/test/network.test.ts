import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { Network } from '../src/network.ts'

/** A server that returns what it hears, and a connection to it from each of the processes `a` and `b`. */
async function setUp(): Promise<{ network: Network; heard: string[]; a: Socket; b: Socket }> {
  const heard: string[] = []
  const server = createServer((socket) => {
    socket.on('error', () => {}).on('data', (bytes) => heard.push(String(bytes)))
    socket.pipe(socket)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')

  const { port } = server.address() as AddressInfo
  const network = new Network()
  onTestFinished(() => {
    network.close()
    server.close()
  })

  const dial = async (name: string): Promise<Socket> => {
    const detours = await network.detours(name, new Map([['server', port]]))
    const socket = connect(detours[port]!, '127.0.0.1').on('error', () => {})
    await echo(socket, name)
    return socket
  }

  return { network, heard, a: await dial('a'), b: await dial('b') }
}

async function echo(socket: Socket, text: string): Promise<void> {
  socket.write(text)
  await once(socket, 'data')
}

it.each([
  [['a'], undefined],
  [['server'], ['a']],
  [['server', 'b'], undefined],
])('a cut between %j and %j holds bytes back until it is repaired, and spares other links', async (side, others) => {
  const { network, heard, a, b } = await setUp()

  network.cut(side, others)
  const late = echo(a, 'late')

  await echo(b, 'first')
  await echo(b, 'second')
  network.repair()
  await late

  expect(heard).toEqual(['a', 'b', 'first', 'second', 'late'])
})

it('a reset ends every connection', async () => {
  const { network, a, b } = await setUp()
  const closed = Promise.all([a, b].map((socket) => new Promise((resolve) => socket.resume().once('close', resolve))))

  network.reset()
  await closed

  expect(a.destroyed).toBe(true)
  expect(b.destroyed).toBe(true)
})
