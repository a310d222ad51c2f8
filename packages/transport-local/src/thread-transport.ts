import { type Address, TransportError, type TransportOptions } from '@copycat/transport'
import {
  type AcceptStream,
  type OpenedStream,
  type StreamLimits,
  type StreamListener,
  StreamTransport,
} from '@copycat/transport-stream'
import { checkOptions, definedOptions, type OptionRules, withoutAsyncContext } from '@copycat/utils'
import { PortByteStream, type ThreadPort } from './port-byte-stream.ts'

/**
 * Options of {@link ThreadTransport}.
 * @inline
 */
export interface ThreadTransportOptions extends TransportOptions, StreamLimits {
  /**
   * One end of a `MessageChannel`. The transport in the other thread gets the other end. The transport owns the port and closes
   * it.
   */
  readonly port: ThreadPort
}

/** Asks the other thread for a connection. It carries that thread's port of the `MessageChannel` for the connection's bytes. */
interface DialMessage {
  readonly address: Address
  readonly port: ThreadPort
}

const optionRules: OptionRules<ThreadTransportOptions> = {
  context: true,
  logger: true,
  maxFrameBytes: true,
  heartbeatInterval: true,
  handshakeTimeout: true,
  port: true,
}

/**
 * Connects two threads of one process. Each thread has such a transport, and connects to the servers of the other one. Bytes are
 * transferred without a copy.
 *
 * Its `heartbeatInterval` and `handshakeTimeout` default to `Infinity`, because a busy thread can be unresponsive for a long
 * time. The connections close when a thread exits.
 */
export class ThreadTransport extends StreamTransport {
  private readonly link: ThreadPort
  /** The listeners, by `host:port`. */
  private readonly listeners = new Map<string, AcceptStream>()
  /** Whether the other thread or its transport has ended. */
  private isAlone = false

  /** @throws {ConfigurationError} */
  constructor(options: ThreadTransportOptions) {
    checkOptions(options, optionRules, 'new ThreadTransport(options)')
    const { port, ...common } = definedOptions(options)

    // No heartbeats or handshake timeout by default: the port reports a thread's exit reliably, and a busy thread would seem
    // dead.
    super('thread/1', { heartbeatInterval: Infinity, handshakeTimeout: Infinity, ...common })

    this.link = port
    port.on('message', (message: DialMessage) => withoutAsyncContext(() => this.handleDial(message)))
    port.on('close', () => {
      this.isAlone = true
    })
  }

  protected dial(address: Address): OpenedStream {
    const place = placeOf(address)
    if (this.isAlone) throw threadEndedError(place)

    const { port1, port2 } = new MessageChannel()
    const stream = new PortByteStream(port1, place)
    this.link.postMessage({ address, port: port2 } satisfies DialMessage, [port2])

    const explain = (error: Error): Error => {
      if (stream.isRefused) return new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', `${place} has no listener`)
      return stream.isLost ? threadEndedError(place, error) : error
    }
    return { stream, explain }
  }

  protected bind({ host, port }: Address, accept: AcceptStream): StreamListener {
    const address = { host, port: port === 0 ? this.freePort(host) : port }
    const place = placeOf(address)
    if (this.listeners.has(place)) throw new TransportError('COPYCAT_TRANSPORT_ADDRESS_IN_USE', `${place} already has a listener`)

    this.listeners.set(place, accept)
    return { address, identifiesPeers: true, close: () => this.listeners.delete(place) }
  }

  override async close(): Promise<void> {
    await super.close()
    this.link.close()
  }

  private handleDial({ address, port }: DialMessage): void {
    const accept = this.listeners.get(placeOf(address))
    if (accept === undefined) return PortByteStream.refuse(port)

    // The other thread is fully trusted, because it runs in the same process.
    accept({
      stream: new PortByteStream(port, `a thread that dialed ${placeOf(address)}`),
      identity: { role: 'member', name: '' },
    })
  }

  private freePort(host: string): number {
    // Free ports start here, as in operating systems.
    let port = 49_152
    while (this.listeners.has(placeOf({ host, port }))) port += 1
    return port
  }
}

function placeOf({ host, port }: Address): string {
  return `${host}:${port}`
}

function threadEndedError(place: string, cause?: Error): TransportError {
  return new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', `the thread with the server ${place} has exited`, { cause })
}
