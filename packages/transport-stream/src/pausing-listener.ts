import type { Address } from '@copycat/transport'
import type { Context, Logger, Timer } from '@copycat/utils'

/** Milliseconds between a listener's error and each attempt to bind again. */
const acceptPause = 200

/** A socket that accepts connections. */
export interface BoundListener {
  /** The actual address. */
  readonly address: Address
  /** Stops accepting. `callback` runs when the port is free and all accepted connections have ended. */
  close(callback: () => void): void
}

/**
 * Binds an address. The function must call `failed` when accepting fails later.
 * @throws (rejects) when the address is not available.
 */
export type Bind = (address: Address, failed: (error: Error) => void) => Promise<BoundListener>

/**
 * Binds its address again after the listener has reported an error. It releases the port for a moment first, so that clients are
 * refused immediately and can try another server.
 *
 * Running out of file descriptors doesn't cause such an error on Linux, where libuv closes the waiting connections by itself.
 */
export class PausingListener {
  private readonly bind: Bind
  private readonly context: Context
  private readonly logger: Logger
  private listener: BoundListener | undefined
  private bound: Address = { host: '', port: 0 }
  private resumeTimer: Timer | undefined
  /** Settles when no `bind` call is in progress. `close` must wait for it. */
  private binding: Promise<unknown> = Promise.resolve()
  private isClosed = false

  constructor(bind: Bind, context: Context, logger: Logger) {
    this.bind = bind
    this.context = context
    this.logger = logger
  }

  get address(): Address {
    return this.bound
  }

  /** @throws (rejects) like `bind`. */
  async open(address: Address): Promise<void> {
    await this.bindOnce(address)
  }

  /** Resolves when the port is free and all accepted connections have ended. */
  async close(): Promise<void> {
    this.isClosed = true
    this.resumeTimer?.cancel()

    const { listener } = this
    this.listener = undefined
    await Promise.all([this.binding, listener === undefined ? undefined : closed(listener)])
  }

  private bindOnce(address: Address): Promise<void> {
    const bound = this.take(address)
    this.binding = bound.catch(() => undefined)
    return bound
  }

  private async take(address: Address): Promise<void> {
    const listener: BoundListener = await this.bind(address, (error) => this.pause(listener, error))
    if (this.isClosed) return closed(listener)

    this.listener = listener
    this.bound = { host: address.host, port: listener.address.port }
  }

  private pause(listener: BoundListener, error: Error): void {
    if (this.listener !== listener) return

    this.logger.warn(
      `not accepting connections at ${this.bound.host}:${this.bound.port} for ${acceptPause} ms: ${error.message}`,
      error,
    )

    this.listener = undefined
    listener.close(() => {})
    this.resumeLater()
  }

  private resumeLater(): void {
    this.resumeTimer = this.context.timer(this.context.monotonic() + acceptPause, () => {
      this.bindOnce(this.bound).catch(() => {
        if (!this.isClosed) this.resumeLater()
      })
    })
  }
}

function closed(listener: BoundListener): Promise<void> {
  return new Promise((resolve) => listener.close(resolve))
}
