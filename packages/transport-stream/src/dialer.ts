import { type Connection, type ConnectOptions, TransportError } from '@copycat/transport'
import { AbortedError, ClosedError, type Context, type Timer, withoutAsyncContext } from '@copycat/utils'
import { OpenConnections } from './open-connections.ts'

/** Callbacks through which a transport reports the progress of one connection attempt. */
export interface DialEvents {
  /** The socket is open, and a handshake follows. The timeout starts over, because a distant peer needs time for both. */
  readonly opened: () => void
  readonly connected: (connection: Connection) => void
  /** Reports that the attempt has failed. Ignored if the attempt has already succeeded or failed. */
  readonly failed: (error: Error) => void
  /** The socket has ended, during the attempt or later. */
  readonly gone: () => void
}

/** Limits the attempts of a transport to connect by their timeouts and signals, and keeps track of their sockets. */
export class Dialer {
  /** Whether {@link close} was called. */
  isClosed = false
  private readonly context: Context
  private readonly timeout: number
  private readonly sockets = new OpenConnections()

  /** @param timeout default timeout of a connection attempt, in milliseconds. */
  constructor(context: Context, timeout = 1000) {
    this.context = context
    this.timeout = timeout
  }

  /**
   * @param place the address as text, for error messages.
   * @param start opens a socket, and returns the function that destroys it.
   * @throws (rejects) like `Transport.connect`, or with what `start` throws.
   */
  connect(place: string, options: ConnectOptions, start: (events: DialEvents) => () => void): Promise<Connection> {
    const { timeout = this.timeout, signal } = options
    return new Promise((resolve, reject) => {
      if (this.isClosed) return reject(transportClosedError())
      if (signal?.aborted) return reject(dialAbortedError(place, signal))

      let isSettled = false
      let destroy: (() => void) | undefined
      let open: Connection | undefined

      const settle = (): void => {
        isSettled = true
        timer.cancel()
        signal?.removeEventListener('abort', onAbort)
      }

      const connected = (connection: Connection): void => {
        if (isSettled) return connection.close()
        settle()
        open = connection
        resolve(connection)
      }

      const failed = (error: Error): void => {
        if (isSettled) return
        settle()
        destroy?.()
        reject(error)
      }

      const startTimer = (): Timer =>
        this.context.timer(this.context.monotonic() + timeout, () =>
          failed(new TransportError('COPYCAT_TRANSPORT_CONNECT_TIMEOUT', `${place} did not answer within ${timeout} ms`)),
        )
      let timer = startTimer()
      const opened = (): void => {
        if (isSettled) return
        timer.cancel()
        timer = startTimer()
      }

      const onAbort = (): void => failed(dialAbortedError(place, signal!))
      signal?.addEventListener('abort', onAbort)

      const gone = this.sockets.add(() => (open === undefined ? failed(transportClosedError()) : open.close()))
      try {
        destroy = withoutAsyncContext(() => start({ opened, connected, failed, gone }))
      } catch (error) {
        gone()
        failed(error as Error)
      }
    })
  }

  /** Ends all connections and attempts. Resolves when their sockets have ended. */
  close(): Promise<void> {
    this.isClosed = true
    return this.sockets.close()
  }
}

/** The error of a call to a closed transport. */
export function transportClosedError(): ClosedError {
  return new ClosedError('the transport is closed', { outcome: 'not-applied' })
}

/** The error of an attempt to connect whose signal has fired. */
export function dialAbortedError(place: string, signal: AbortSignal): AbortedError {
  return new AbortedError(`connecting to ${place} was aborted`, { outcome: 'not-applied', cause: signal.reason as unknown })
}
