import { describe, expect, it, onTestFinished } from 'vitest'
import { silentLogger } from '@copycat/utils'
import { LocalNetwork, LocalTransport } from '../src/index.ts'

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

/** An echo server on host `a`, and a client on host `b` that was connected to it when a partition came between them. */
async function partitioned() {
  const network = new LocalNetwork()
  const create = (options: { host?: string }): LocalTransport => {
    const transport = new LocalTransport({ network, logger: silentLogger, ...options })
    onTestFinished(() => transport.close())
    return transport
  }

  const closings: string[] = []
  const { address } = await create({ host: 'a' }).listen({ host: 'a', port: 1 }, (connection) => {
    connection.handle(1, (body, respond) => respond?.([body]))
    connection.onClose(({ error }) => closings.push(`server: ${error?.message}`))
  })

  const client = create({ host: 'b' })
  const across = await client.connect(address)
  const fromElsewhere = await create({}).connect(address)
  network.partition(['a'], ['b'])

  return { network, address, client, across, fromElsewhere, closings }
}

describe('LocalTransport', () => {
  it('closes at the end of an `await using` block', async () => {
    const network = new LocalNetwork()
    await using client = new LocalTransport({ network, logger: silentLogger })
    const address = { host: 'a', port: 5001 }

    {
      await using server = new LocalTransport({ network, logger: silentLogger })
      await server.listen(address, () => {})
    }

    await expect(client.connect(address)).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_CONNECT_FAILED' })
  })

  it('does not find servers in another network', async () => {
    const one = new LocalTransport({ network: new LocalNetwork(), logger: silentLogger })
    const other = new LocalTransport({ network: new LocalNetwork(), logger: silentLogger })
    const { address } = await one.listen({ host: 'a', port: 5001 }, () => {})

    await expect(other.connect(address)).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_CONNECT_FAILED' })
    expect((await one.connect(address)).isOpen).toBe(true)
  })

  it('gives every server with port 0 its own port', async () => {
    const transport = new LocalTransport()
    const servers = await Promise.all([1, 2, 3].map(() => transport.listen({ host: 'a', port: 0 }, () => {})))

    expect(new Set(servers.map(({ address }) => address.port)).size).toBe(3)
  })

  it('copies a message when it is sent', async () => {
    const transport = new LocalTransport()
    const seen: number[] = []
    const server = await transport.listen({ host: 'a', port: 0 }, (connection) => {
      connection.handle(1, (body) => seen.push(body[0]!))
      connection.handle(2, (_, respond) => respond?.([]))
    })
    const connection = await transport.connect(server.address)
    const part = new Uint8Array([7])

    connection.send(1, [part])
    part[0] = 9
    await connection.request(2, [], { timeout: 1000 })

    expect(seen).toEqual([7])
  })

  it('lets timers and I/O run while two ends send messages without a pause', async () => {
    const transport = new LocalTransport()
    const server = await transport.listen({ host: 'a', port: 0 }, (connection) => {
      connection.handle(1, (body, respond) => respond?.([body]))
    })
    const connection = await transport.connect(server.address)

    let isTalking = true
    const talk = (async () => {
      while (isTalking) await connection.request(1, [], { timeout: 1000 })
    })()

    await nextTurn()
    isTalking = false
    await talk

    expect(connection.isOpen).toBe(true)
  })

  it('closes a connection if its callback throws', async () => {
    const transport = new LocalTransport({ logger: silentLogger })
    const server = await transport.listen({ host: 'a', port: 0 }, () => {
      throw new Error('boom')
    })
    const connection = await transport.connect(server.address)

    await new Promise((resolve) => connection.onClose(resolve))

    expect(connection.isOpen).toBe(false)
  })

  it('closes a connection if its callback rejects', async () => {
    const transport = new LocalTransport({ logger: silentLogger })
    const server = await transport.listen({ host: 'a', port: 0 }, (): unknown => Promise.reject(new Error('boom')))
    const connection = await transport.connect(server.address)

    const request = connection.request(1, [], { timeout: Infinity })

    await expect(request).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_CONNECTION_CLOSED' })
  })

  it('refuses maxFrameBytes 0, naming the option', () => {
    expect(() => new LocalTransport({ maxFrameBytes: 0 })).toThrow(
      expect.objectContaining({ code: 'COPYCAT_CONFIGURATION', option: 'maxFrameBytes' }),
    )
  })
})

describe('LocalNetwork', () => {
  it('loses connections across a partition, makes new ones time out, and notifies both ends afterwards', async () => {
    const { network, address, client, across, closings } = await partitioned()
    across.onClose(({ error }) => closings.push(`client: ${error?.message}`))

    await expect(across.request(1, [], { timeout: 5 })).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_REQUEST_TIMEOUT' })
    await expect(client.connect(address, { timeout: 5 })).rejects.toMatchObject({
      code: 'COPYCAT_TRANSPORT_CONNECT_TIMEOUT',
      outcome: 'not-applied',
    })
    expect(across.isOpen).toBe(true)
    expect(closings).toEqual([])

    network.heal()
    const again = await client.connect(address)
    await again.request(1, [], { timeout: 1_000 })
    expect(closings.sort()).toEqual([
      'client: the connection was lost in a partition',
      'server: the connection was lost in a partition',
    ])
  })

  it('leaves a transport without a host out of a partition', async () => {
    const { fromElsewhere } = await partitioned()

    expect(await fromElsewhere.request(1, [], { timeout: 1_000 })).toHaveLength(0)
  })

  it('lets a signal end an attempt to connect across a partition', async () => {
    const { address, client } = await partitioned()
    const controller = new AbortController()
    const dialing = client.connect(address, { signal: controller.signal })

    setImmediate(() => controller.abort())

    await expect(dialing).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  })

  it('reports a close during a partition to the other side only after the partition', async () => {
    const { network, address, client, closings } = await partitioned()
    const waiting = client.connect(address)
    await nextTurn()

    await Promise.all([client.close(), expect(waiting).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })])
    expect(closings).toEqual([])

    network.heal()
    await nextTurn()
    expect(closings).toHaveLength(1)
  })
})
