import { PassThrough } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { type Address, type PeerIdentity, TransportError } from '@copycat/transport'
import { testTransport } from '@copycat/transport/conformance'
import { silentLogger } from '@copycat/utils'
import { VirtualContext } from '@copycat/utils/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import {
  type AcceptStream,
  type ByteStream,
  DuplexByteStream,
  type OpenedStream,
  type StreamListener,
  StreamTransport,
  type StreamTransportOptions,
} from '../src/index.ts'
import { FastContext } from './conformance/fast-context.ts'
import { pipeAccess, PipeHub, pipeSetup } from './conformance/pipe-transport.ts'

class Pipes extends StreamTransport {
  /** Settles when `dial` and `bind` may return. */
  gate: Promise<void> = Promise.resolve()
  readonly dialed: ByteStream[] = []
  /** Called with each incoming stream before it is accepted. */
  onIncoming: (stream: ByteStream) => unknown = () => {}
  private readonly hub: PipeHub
  /** What this side reports about its streams. */
  reported: { identity?: PeerIdentity; channelBinding?: Uint8Array } = {}

  constructor(hub: PipeHub, options: StreamTransportOptions = { insecure: true }) {
    super('pipe/1', { context: new FastContext(), logger: silentLogger, ...options })
    this.hub = hub
  }

  protected async dial({ port }: Address): Promise<OpenedStream> {
    const stream = this.hub.dial(port, this.context)
    this.dialed.push(stream)
    await this.gate
    return { stream, ...this.reported }
  }

  protected async bind({ host, port }: Address, accept: AcceptStream): Promise<StreamListener> {
    try {
      const bound = this.hub.bind(port, (stream) => {
        this.onIncoming(stream)
        accept({ stream, ...this.reported })
      })
      await this.gate
      return { address: { host, port: bound }, close: () => this.hub.unbind(bound) }
    } catch (error) {
      throw error instanceof TransportError ? Object.assign(new Error('taken'), { code: 'EADDRINUSE' }) : error
    }
  }
}

const secrets = { members: ['the secret of the members'] }

/** Lets a stream write its preface, and runs `action` in place of writing its proof of the secret. */
function insteadOfProof(stream: ByteStream, action: () => void): void {
  const write = stream.write.bind(stream)
  vi.spyOn(stream, 'write')
    .mockImplementationOnce(write)
    .mockImplementationOnce(() => {
      queueMicrotask(action)
      return true
    })
}

/** An address that accepts streams and never answers. */
function silentAddress(hub: PipeHub): Address {
  return { host: 'here', port: hub.bind(0, () => {}) }
}

describe('StreamTransport', { tags: 'heavy' }, () => {
  testTransport({
    test: { describe, it },
    create: async () => {
      const hub = new PipeHub()
      const unreachable = silentAddress(hub)
      return {
        server: new Pipes(hub),
        client: new Pipes(hub),
        host: 'here',
        unreachable,
        createTransport: (options) => new Pipes(hub, options),
        wire: pipeAccess(hub),
        dispose: async () => {},
      }
    },
  })
})

describe('StreamTransport', () => {
  it('closes a connection if its callback rejects', async () => {
    const hub = new PipeHub()
    const transport = new Pipes(hub)
    onTestFinished(() => transport.close())
    const server = await transport.listen({ host: 'here', port: 0 }, (): unknown => Promise.reject(new Error('boom')))
    const connection = await transport.connect(server.address)

    const request = connection.request(1, [], { timeout: Infinity })

    await expect(request).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_CONNECTION_CLOSED' })
  })

  it('does not warn of a peer that cancels its attempt before it has proved its secret', async () => {
    const hub = new PipeHub()
    const warn = vi.fn<(line: string) => void>()
    const debug = vi.fn<(line: string) => void>()
    const server = new Pipes(hub, { secrets, logger: { trace() {}, info() {}, debug, warn, error: warn } })
    const client = new Pipes(hub, { secrets })
    for (const transport of [client, server]) onTestFinished(() => transport.close())
    const { address } = await server.listen({ host: 'here', port: 0 }, () => {})

    const attempt = new AbortController()
    const connecting = client.connect(address, { signal: attempt.signal })
    insteadOfProof(client.dialed[0]!, () => attempt.abort())

    await expect(connecting).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
    await vi.waitFor(() => expect(debug).toHaveBeenCalledWith(expect.stringContaining('during the handshake')))
    expect(warn).not.toHaveBeenCalled()
  })

  it('does not warn of a server that closes before it has proved its secret', async () => {
    const hub = new PipeHub()
    const warn = vi.fn<(line: string) => void>()
    const server = new Pipes(hub, { secrets })
    const client = new Pipes(hub, { secrets, logger: { trace() {}, info() {}, debug() {}, warn, error: warn } })
    for (const transport of [client, server]) onTestFinished(() => transport.close())
    const listener = await server.listen({ host: 'here', port: 0 }, () => {})

    const connecting = client.connect(listener.address)
    insteadOfProof(client.dialed[0]!, () => void listener.close())

    await expect(connecting).rejects.toThrow('the peer ended the connection during the handshake')
    expect(warn).not.toHaveBeenCalled()
  })

  it('destroys a stream that opens after the timeout', async () => {
    const hub = new PipeHub()
    const { transport, open } = gatedTransport(hub)

    const connecting = transport.connect(silentAddress(hub), { timeout: 10 })
    await expect(connecting).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_CONNECT_TIMEOUT' })

    const destroy = vi.spyOn(transport.dialed[0]!, 'destroy')
    await transport.close()
    open()
    await expect.poll(() => destroy.mock.calls.length).toBe(1)
  })

  it('gives the handshake a timeout of its own, however long the stream took to open', async () => {
    const hub = new PipeHub()
    const context = new VirtualContext()
    const { transport, open } = gatedTransport(hub, { context, insecure: true })
    const failed = vi.fn<(error: unknown) => void>()
    const timeout = 1_000

    const connecting = transport.connect(silentAddress(hub), { timeout }).catch(failed)
    context.runFor(0.9 * timeout)

    open()
    await setImmediate()
    context.runFor(timeout - 1)
    await setImmediate()
    expect(failed).not.toHaveBeenCalled()

    context.runFor(1)
    await connecting
    expect(failed.mock.calls).toMatchObject([[{ code: 'COPYCAT_TRANSPORT_CONNECT_TIMEOUT' }]])
  })

  it('frees an address that it was binding when it closed', async () => {
    const hub = new PipeHub()
    const { transport, open } = gatedTransport(hub)
    const listening = transport.listen({ host: 'here', port: 7 }, () => {})
    const closing = transport.close()

    open()
    await expect(listening).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })

    await closing
    expect(hub.bind(7, () => {})).toBe(7)
  })
})

describe('A subclass of StreamTransport', () => {
  const address = { host: '127.0.0.1', port: 7 }

  async function startListening(options: StreamTransportOptions): Promise<{ server: Pipes; client: Pipes }> {
    const hub = new PipeHub()
    const server = new Pipes(hub, options)
    const client = new Pipes(hub, options)
    onTestFinished(async () => void (await Promise.all([server.close(), client.close()])))
    await server.listen(address, () => {})

    return { server, client }
  }

  it('refuses to listen on a public address without a secret', async () => {
    const { server } = await startListening({})

    await expect(server.listen({ host: 'public', port: 8 }, () => {})).rejects.toMatchObject({ option: 'secrets' })
  })

  it('lets in no peer of unknown origin unless it reports an identity', async () => {
    const { server, client } = await startListening({})
    await expect(client.connect(address)).rejects.toThrow('requires a secret')

    server.reported = { identity: { role: 'client', name: 'shop' } }
    const connection = await client.connect(address)
    expect(connection.isOpen).toBe(true)
  })

  it('does not take a listener with the identity of a client for a member', async () => {
    const { client } = await startListening({ insecure: true })
    client.reported = { identity: { role: 'client', name: 'shop' } }

    await expect(client.connect(address, { memberId: 1 })).rejects.toThrow('has the identity of a client')
  })

  it('accepts a secret only if both ends report the same channel binding', async () => {
    const { server, client } = await startListening({ secrets })
    server.reported = client.reported = { channelBinding: new Uint8Array(32).fill(1) }
    await client.connect(address)

    client.reported = { channelBinding: new Uint8Array(32).fill(2) }

    await expect(client.connect(address)).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_AUTHENTICATION' })
  })

  it('limits its connections, and frees the place of one that has closed', async () => {
    const { client } = await startListening({ secrets, maxConnections: 1 })
    const first = await client.connect(address)

    await expect(client.connect(address)).rejects.toThrow()

    first.close()
    await vi.waitFor(() => client.connect(address), { timeout: 10_000 })
  })

  function throwOnNextWrite(stream: ByteStream): void {
    vi.spyOn(stream, 'write').mockImplementationOnce(() => {
      throw new Error('the channel is not open')
    })
  }

  it('ends a connection whose stream throws on a write, instead of leaving a gap in its messages', async () => {
    const { client } = await startListening({ insecure: true, heartbeatInterval: Infinity })
    const connection = await client.connect(address)

    throwOnNextWrite(client.dialed[0]!)

    await expect(connection.request(1, [], { timeout: 1000 })).rejects.toMatchObject({
      code: 'COPYCAT_TRANSPORT_CONNECTION_CLOSED',
      outcome: 'unknown',
    })
    expect(connection.isOpen).toBe(false)
  })

  it('survives an incoming stream that throws on the first write, and frees its place', async () => {
    const { server, client } = await startListening({ secrets, maxConnections: 1 })

    server.onIncoming = throwOnNextWrite
    await expect(client.connect(address)).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_HANDSHAKE' })

    server.onIncoming = () => {}
    const connection = await client.connect(address)
    expect(connection.isOpen).toBe(true)
  })

  it('survives an incoming stream without an address, like that of a socket which was reset', async () => {
    const { server, client } = await startListening({ secrets })
    server.onIncoming = (stream) => Object.defineProperty(stream, 'remoteAddress', { value: undefined })

    const connection = await client.connect(address)
    expect(connection.isOpen).toBe(true)
  })

  it('reads from a Duplex that its own handshake has left paused', async () => {
    const duplex = new PassThrough().pause()
    duplex.write(Uint8Array.of(7))

    const onData = vi.fn()
    new DuplexByteStream(duplex, 'a peer').onData(onData)

    await vi.waitFor(() => expect(onData).toHaveBeenCalledWith(Uint8Array.of(7)))
  })

  it.each<[string, (hub: PipeHub, options: StreamTransportOptions) => Pipes]>([
    ['drops its secrets', (hub) => new Pipes(hub)],
    [
      'vouches for everybody',
      (hub, options) => Object.assign(new Pipes(hub, options), { reported: { identity: { role: 'member', name: '' } } }),
    ],
  ])('fails the conformance suite if it %s', async (_, make) => {
    const hub = new PipeHub()
    const cases = new Map<string, () => Promise<void>>()

    testTransport({
      test: { describe: (_name, body) => body(), it: (name, body) => cases.set(name, body) },
      create: async () => ({ ...pipeSetup(), createTransport: (options) => make(hub, options) }),
    })

    const runCase = cases.get('a peer without a secret is rejected even if only members have one')!
    await expect(runCase()).rejects.toThrow('expected a rejection')
  })
})

/** A transport whose `dial` and `bind` wait until `open` is called. */
function gatedTransport(hub: PipeHub, options?: StreamTransportOptions): { transport: Pipes; open: () => void } {
  const transport = new Pipes(hub, options)
  let open!: () => void
  transport.gate = new Promise((resolve) => (open = resolve))
  return { transport, open }
}

describe('A member that has only the secrets of clients', () => {
  const one = { web: ['the secret of the web client'] }
  const two = { ...one, ops: ['the secret of the operators'] }
  const member: PeerIdentity = { role: 'member', name: '' }

  /** Dials a listener that takes the dialing side's certificate for a member's. */
  async function dialPeer(clients: typeof one, peerIdentity: PeerIdentity | undefined) {
    const hub = new PipeHub()
    const own = new Pipes(hub, { secrets: { clients } })
    const peer = new Pipes(hub, { secrets: { clients } })
    onTestFinished(async () => void (await Promise.all([own.close(), peer.close()])))
    own.reported = { ...(peerIdentity && { identity: peerIdentity }) }
    peer.reported = { identity: member }

    const roles: unknown[] = []
    const { address } = await peer.listen({ host: 'pipe', port: 0 }, ({ identity }) => roles.push(identity?.role), {
      memberId: 2,
    })
    vi.spyOn(own, 'certificateEnd', 'get').mockReturnValue(Infinity)

    const connecting = own.connect(address, { memberId: 2 })
    return { connecting, roles, destroy: vi.spyOn(own.dialed[0]!, 'destroy') }
  }

  it.each([one, two])('sends none of them to a certified member', async (clients) => {
    const { connecting, roles } = await dialPeer(clients, member)

    await connecting

    await expect.poll(() => roles).toEqual(['member'])
  })

  it('refuses a certified client that listens in place of a member', async () => {
    const { connecting, destroy } = await dialPeer(one, { role: 'client', name: 'web' })

    await expect(connecting).rejects.toThrow('has the identity of a client')
    expect(destroy).toHaveBeenCalled()
  })

  it('needs a secret for a peer without a certificate, and destroys the stream if it cannot choose one', async () => {
    const { connecting, destroy } = await dialPeer(two, undefined)

    await expect(connecting).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
    expect(destroy).toHaveBeenCalled()
  })
})
