import { checkBoolean, checkOptions, ConfigurationError, type OptionRules } from '@copycat/utils'
import { TransportError } from '@copycat/transport'
import type { Address, ConnectOptions, Connection, Transport, TransportServer } from '@copycat/transport'
import { StreamDialer } from '@copycat/transport-stream'
import { browserMac } from './browser-mac.ts'
import { placeOf, resolvePath, type WebSocketDialOptions } from './client-options.ts'
import { StandardSocket } from './standard-socket.ts'
import type { StandardWebSocketClass } from './standard-socket.ts'
import { wsTransportName } from './transport-name.ts'

/**
 * Options of {@link WebSocketClient}.
 * @experimental
 */
export interface WebSocketClientOptions extends WebSocketDialOptions {
  /**
   * Whether to encrypt (`wss`). A page that was loaded over HTTPS must use this.
   * @default false, but required with `secrets`
   */
  readonly secure?: boolean
  /**
   * The class for WebSockets.
   * @default `globalThis.WebSocket`
   */
  readonly webSocket?: StandardWebSocketClass
}

const optionRules: OptionRules<WebSocketClientOptions> = {
  context: true,
  logger: true,
  maxFrameBytes: true,
  heartbeatInterval: true,
  handshakeTimeout: true,
  connectTimeout: true,
  path: true,
  secrets: true,
  secure: checkBoolean,
  webSocket: true,
}

/**
 * A transport for browsers. It needs only a `WebSocket`, and cannot listen.
 *
 * A browser does not tell a page why a WebSocket failed. Errors that have the code `…_HANDSHAKE` elsewhere have
 * `…_CONNECT_FAILED` here.
 * @experimental
 */
export class WebSocketClient implements Transport {
  readonly name: string = wsTransportName
  readonly #dialer: StreamDialer
  readonly #open: (place: string) => StandardSocket

  /** @throws {ConfigurationError} */
  constructor(options: WebSocketClientOptions = {}) {
    checkOptions(options, optionRules, 'new WebSocketClient(options)')

    if (options.secrets !== undefined && options.secure === undefined)
      throw new ConfigurationError('secure', undefined, "must be true or false with a secret, which doesn't encrypt WebSockets")

    const { secure = false, webSocket, path, ...dialOptions } = options
    const WebSocketClass = webSocket ?? (globalThis.WebSocket as StandardWebSocketClass)

    const scheme = secure ? 'wss' : 'ws'
    const urlPath = resolvePath(path)
    this.#dialer = new StreamDialer(wsTransportName, dialOptions, browserMac)
    const { context } = this.#dialer.options
    this.#open = (place) => new StandardSocket(new WebSocketClass(`${scheme}://${place}${urlPath}`), place, context)
  }

  /**
   * @throws (rejects) `TransportError` `…_CONNECT_FAILED`, `…_CONNECT_TIMEOUT`, `…_HANDSHAKE` or `…_AUTHENTICATION`;
   * `AbortedError`;
   * `ClosedError` if the transport is closed before or meanwhile. All are `not-applied`.
   */
  connect(address: Address, options: ConnectOptions = {}): Promise<Connection> {
    return this.#dialer.connect(address, options, (signal) => this.#open(placeOf(address)).opened(signal))
  }

  /**
   * Always fails, because a browser cannot listen.
   * @throws (rejects) `TransportError` `…_LISTEN_FAILED`
   */
  async listen(): Promise<TransportServer> {
    throw new TransportError(
      'COPYCAT_TRANSPORT_LISTEN_FAILED',
      'a browser cannot listen; on Node.js, use WebSocketTransport from @copycat/transport-ws',
    )
  }

  close(): Promise<void> {
    return this.#dialer.close()
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
