import dns from 'node:dns'
import { once } from 'node:events'
import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '@copycat/utils'
import { TcpTransport } from '../src/index.ts'
import { collector, ended, goodPreface, rawSocket } from './raw.ts'

describe('TcpTransport', () => {
  it.each([
    ['connectTimeout', 0],
    ['maxConnections', 0],
    ['maxBufferedBytes', 1.5],
    ['maxFrameBytes', 12],
    ['heartbeatInterval', -1],
  ])('refuses %s %d, naming the option', (option, value) => {
    expect(() => new TcpTransport({ [option]: value })).toThrow(
      expect.objectContaining({ code: 'COPYCAT_CONFIGURATION', option }),
    )
  })

  it('limits the number of connections, and accepts again when one has ended (T9)', async () => {
    const lines: string[] = []
    const transport = new TcpTransport({ logger: collector(lines), maxConnections: 2 })
    const server = await transport.listen({ host: '127.0.0.1', port: 0 }, () => {})
    const first = await transport.connect(server.address)
    await transport.connect(server.address)

    await ended(await rawSocket(server.address))
    expect(lines).toEqual([expect.stringContaining('2 connections are already open')])

    const closed = new Promise((resolve) => first.onClose(resolve))
    first.close()
    await closed
    expect((await transport.connect(server.address)).isOpen).toBe(true)

    await transport.close()
  })

  it('limits the number of connections of one client (T9)', async () => {
    const lines: string[] = []
    const secrets = { clients: { web: ['the secret of the web client'] } }
    const transport = new TcpTransport({ logger: collector(lines), maxConnections: 2, secrets })
    let accepted = 0
    const server = await transport.listen({ host: '127.0.0.1', port: 0 }, () => void (accepted += 1))

    await transport.connect(server.address)
    await transport.connect(server.address).catch(() => undefined)

    await expect.poll(() => lines).toContainEqual(expect.stringContaining("client 'web' has 1 connections"))
    expect(accepted).toBe(1)

    await transport.close()
  })

  it('accepts clients while others never complete the handshake (T9)', async () => {
    const lines: string[] = []
    const transport = new TcpTransport({ logger: collector(lines), maxConnections: 10, handshakeTimeout: 60_000 })
    const server = await transport.listen({ host: '127.0.0.1', port: 0 }, () => {})
    const strangers = []

    for (let count = 0; count < 6; count++) strangers.push(await rawSocket(server.address))
    await ended(strangers[0]!)

    expect(lines).toEqual([expect.stringContaining('have not completed the handshake')])
    expect((await transport.connect(server.address)).isOpen).toBe(true)

    await transport.close()
  })

  it('opens two connections when two sides connect to each other, and closes them separately (T12)', async () => {
    const transports = [new TcpTransport({ logger: silentLogger }), new TcpTransport({ logger: silentLogger })] as const
    const seen: string[] = []
    const servers = await Promise.all(
      transports.map((transport, own) =>
        transport.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
          connection.handle(1, (body) => seen.push(`${own} hears ${body[0]}`))
          connection.handle(2, (_, respond) => respond?.([]))
        }),
      ),
    )
    const [one, other] = await Promise.all(transports.map((transport, own) => transport.connect(servers[1 - own]!.address)))

    for (let number = 0; number < 3; number++) {
      one!.send(1, [new Uint8Array([number])])
      other!.send(1, [new Uint8Array([number])])
    }

    one!.close()
    await other!.request(2, [], { timeout: 5000 })
    expect(seen.filter((line) => line.startsWith('0'))).toEqual(['0 hears 0', '0 hears 1', '0 hears 2'])
    expect(other!.isOpen).toBe(true)

    await Promise.all(transports.map((transport) => transport.close()))
    expect(seen.filter((line) => line.startsWith('1'))).toEqual(['1 hears 0', '1 hears 1', '1 hears 2'])
  })

  it('can be closed during connection attempts and handshakes', async () => {
    const transport = new TcpTransport({ logger: silentLogger })
    const server = await transport.listen({ host: '127.0.0.1', port: 0 }, () => {})
    const socket = await rawSocket(server.address)

    const dial = transport.connect(server.address)
    const gone = ended(socket)
    await Promise.all([
      expect(dial).rejects.toMatchObject({ code: 'COPYCAT_CLOSED', outcome: 'not-applied' }),
      transport.close(),
      gone,
    ])
  })

  it('releases a port that it was binding when it was closed', async () => {
    const first = new TcpTransport()
    const second = new TcpTransport()
    const third = new TcpTransport()
    const { address } = await first.listen({ host: '127.0.0.1', port: 0 }, () => {})

    await first.close()
    const listening = second.listen(address, () => {})
    await Promise.all([
      expect(listening).rejects.toMatchObject({ code: 'COPYCAT_CLOSED', outcome: 'not-applied' }),
      second.close(),
    ])

    expect((await third.listen(address, () => {})).address).toEqual(address)

    await third.close()
  })

  it('reports the errors of both addresses of a name', async () => {
    const found = [
      { address: '::1', family: 6 },
      { address: '127.0.0.1', family: 4 },
    ]
    const lookup = vi.spyOn(dns, 'lookup').mockImplementation(((
      _host: string,
      _options: object,
      callback: (error: null, addresses: object[]) => void,
    ) => {
      callback(null, found)
    }) as never)
    onTestFinished(() => lookup.mockRestore())

    await expect(new TcpTransport().connect({ host: 'localhost', port: 1 })).rejects.toMatchObject({
      code: 'COPYCAT_TRANSPORT_CONNECT_FAILED',
      outcome: 'not-applied',
      message: expect.stringMatching(/localhost:1: connect .*::1.*, connect ECONNREFUSED 127\.0\.0\.1:1$/),
    })
  })

  it('distinguishes connections from one port to two of its addresses', { tags: 'linux' }, async () => {
    const transport = new TcpTransport({ logger: silentLogger, heartbeatInterval: 60_000, insecure: true })
    const {
      address: { port },
    } = await transport.listen({ host: '0.0.0.0', port: 0 }, () => {})

    const sockets: Socket[] = []
    for (const host of ['127.0.0.1', '127.0.0.2']) {
      const socket = connect({ host, port, localAddress: '127.0.0.1', localPort: sockets[0]?.localPort ?? 0 })
      socket.on('error', () => {})
      sockets.push(socket)
      socket.write(goodPreface)
      await once(socket, 'data')
    }

    await Promise.all([transport.close(), ...sockets.map(ended)])
  })

  it.each([Infinity, 5000])('connects with a timeout of %d', async (timeout) => {
    const transport = new TcpTransport({ logger: silentLogger })
    const server = await transport.listen({ host: '127.0.0.1', port: 0 }, () => {})

    expect((await transport.connect(server.address, { timeout })).isOpen).toBe(true)

    await transport.close()
  })
})
