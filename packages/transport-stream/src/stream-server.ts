import type { Address, Connection, ReachedLimit, TransportServer } from '@copycat/transport'
import { type Timer, withoutAsyncContext } from '@copycat/utils'
import { Admission, type AdmissionLimits } from './admission.ts'
import { toTransportError } from './dial-errors.ts'
import { transportClosedError } from './dialer.ts'
import type { Access } from './handshake/access.ts'
import { onRejection } from './callback-errors.ts'
import { OpenConnections } from './open-connections.ts'
import { type BoundListener, PausingListener } from './pausing-listener.ts'
import type { AcceptStream, OpenedStream, PendingStream, StreamListener } from './stream-listener.ts'
import type { ResolvedStreamLimits, StreamConnectionOptions } from './stream-options.ts'
import { TrackedConnection } from './tracked-connection.ts'

/** What a {@link StreamServer} needs from its transport. */
export interface ServerOwner {
  readonly options: StreamConnectionOptions & ResolvedStreamLimits
  readonly limits: Required<AdmissionLimits>
  readonly access: Access
  bind(address: Address, accept: AcceptStream): StreamListener | Promise<StreamListener>
  certificateEnd(): number | undefined
  onConnection(connection: Connection): void
  readonly onWrongSecret: ((host: string) => void) | undefined
  closed(): void
}

/** Accepts streams at one address, and turns those of authenticated peers into connections, within the transport's limits. */
export class StreamServer implements TransportServer {
  readonly #owner: ServerOwner
  private readonly admission: Admission
  private readonly listener: PausingListener
  private readonly connections = new OpenConnections()
  private identifiesPeers = false
  private closing: Promise<void> | undefined

  constructor(owner: ServerOwner) {
    const { context, logger } = owner.options
    this.#owner = owner
    this.admission = new Admission(owner.limits, context, logger)
    this.listener = new PausingListener((address, onError) => this.bind(address, onError), context, logger)
  }

  get address(): Address {
    return this.listener.address
  }

  get reachedLimits(): readonly ReachedLimit[] {
    return this.admission.reachedLimits
  }

  get certificateEnd(): number | undefined {
    return this.#owner.certificateEnd()
  }

  get requiresProof(): boolean {
    return this.#owner.access.hasSecrets || this.identifiesPeers
  }

  /** @throws (rejects) like `StreamTransport.listen`. */
  async open(address: Address): Promise<void> {
    try {
      await withoutAsyncContext(() => this.listener.open(address))
      if (this.closing !== undefined) throw transportClosedError()
    } catch (cause) {
      await this.close()

      const isTaken = (cause as { readonly code?: unknown } | undefined)?.code === 'EADDRINUSE'
      const code = isTaken ? 'COPYCAT_TRANSPORT_ADDRESS_IN_USE' : 'COPYCAT_TRANSPORT_LISTEN_FAILED'
      throw toTransportError(code, `cannot listen on ${address.host}:${address.port}`, cause)
    }
  }

  close(): Promise<void> {
    this.closing ??= Promise.all([this.listener.close(), this.connections.close()]).then(() => this.#owner.closed())
    return this.closing
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  private async bind(address: Address, onError: (error: Error) => void): Promise<BoundListener> {
    const listener = await this.#owner.bind(address, (stream) =>
      withoutAsyncContext(() => this.accept('write' in stream ? { stream } : stream)),
    )
    const close = async (): Promise<void> => {
      try {
        await listener.close()
      } catch (error) {
        this.#owner.options.logger.error(`failed to stop listening on ${address.host}:${listener.address.port}`, error)
      }
    }

    listener.onError?.(onError)
    this.identifiesPeers = listener.identifiesPeers === true
    try {
      this.#owner.access.checkListening(listener.address.host, this.identifiesPeers)
    } catch (error) {
      await close()
      throw error
    }

    return { address: listener.address, close: (closed) => void close().then(closed) }
  }

  private accept(incoming: OpenedStream | PendingStream): void {
    const { options, access } = this.#owner
    const { context, logger, handshakeTimeout } = options
    const raw = 'upgrade' in incoming ? incoming : incoming.stream

    // A socket that the peer has already reset has no address, and a transport may pass that on.
    const host = String(raw.remoteAddress)
      .replace(/:\d+$/, '')
      .replace(/^\[(.*)\]$/, '$1')
    const admitted = this.closing === undefined ? this.admission.admit(host, () => raw.destroy()) : undefined
    if (admitted === undefined) return raw.destroy()

    const deadline = context.monotonic() + handshakeTimeout
    let connection: TrackedConnection | undefined
    let timer: Timer | undefined
    let hasEnded = false
    const forget = this.connections.add(() => (connection === undefined ? raw.destroy() : connection.close()))

    const onEnded = (): void => {
      hasEnded = true
      timer?.cancel()
      admitted.ended()
      forget()
    }

    const start = (opened: OpenedStream): void => {
      if (hasEnded || this.closing !== undefined) return opened.stream.destroy()

      timer?.cancel()
      const own = {
        role: 'accepting',
        handshakeTimeout: Math.max(1, Math.ceil(deadline - context.monotonic())),
        authentication: access.accepting(host, opened.identity),
        load: admitted.load,
      } as const

      const opening = new TrackedConnection(opened, { ...options, ...own }, access, onEnded)
      connection = opening
      opening.onOpen((error) => {
        if (error === undefined && admitted.opened(opening.identity)) this.handOver(opening)
        if (opening.wasSoughtWithWrongSecret) this.#owner.onWrongSecret?.(host)
      })
    }

    if (!('upgrade' in incoming)) return start(incoming)

    incoming.onClose(onEnded)
    if (deadline !== Infinity)
      timer = context.timer(deadline, () => {
        logger.warn(
          `closed the connection with ${raw.remoteAddress}: it did not complete the handshake within ${handshakeTimeout} ms`,
        )
        raw.destroy()
      })

    incoming.upgrade(start)
  }

  /** If the callback throws, the connection fails by itself, because this runs while it receives the handshake. */
  private handOver(connection: Connection): void {
    onRejection(this.#owner.onConnection(connection), (error) => {
      this.#owner.options.logger.error('the connection callback threw an error', error)
      connection.close()
    })
  }
}
