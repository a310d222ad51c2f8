import { TransportError } from '@copycat/transport'
import type { Address, ConnectOptions, Connection, Transport, TransportServer } from '@copycat/transport'
import { dialAbortedError, transportClosedError } from '@copycat/transport-stream'
import type { SimContext } from '@copycat-tooling/virtual-time/scheduler'
import type { Fabric } from './fabric.ts'
import { openDialing, simTransportName } from './open-end.ts'
import type { OpenEnd } from './open-end.ts'
import { ended, SimListener } from './sim-listener.ts'
import type { Depth, Wire } from './wire.ts'

/** Default timeout of `connect` in milliseconds, as the contract of transports says. */
const connectTimeout = 1000

/** The transport of a simulated process, valid from one start of that process until its exit. */
export class SimTransport implements Transport {
  readonly name: string = simTransportName
  private readonly fabric: Fabric
  private readonly context: SimContext
  private readonly depth: Depth
  private readonly listeners = new Set<SimListener>()
  /** All dialed connections that have not ended, each with a function that ends it. */
  private readonly dialed = new Map<Wire, () => Promise<void> | void>()
  private isClosed = false

  constructor(fabric: Fabric, context: SimContext, depth: Depth) {
    this.fabric = fabric
    this.context = context
    this.depth = depth
  }

  /**
   * @throws (rejects) `TransportError` `…_CONNECT_FAILED`, `…_CONNECT_TIMEOUT` or, at stream depth, `…_HANDSHAKE`;
   * `AbortedError`; `ClosedError`. All are `not-applied`.
   */
  connect(address: Address, { timeout = connectTimeout, signal }: ConnectOptions = {}): Promise<Connection> {
    this.checkAlive()
    const { fabric, context } = this
    const place = `${address.host}:${address.port}`
    return new Promise((resolve, reject) => {
      let isSettled = false
      let end: OpenEnd | undefined
      const settle = (error: Error | undefined): void => {
        if (isSettled) return

        isSettled = true
        timer.cancel()
        signal?.removeEventListener('abort', onAbort)
        if (error === undefined) return resolve(end!.connection)

        this.dialed.delete(wire)
        if (end === undefined) wire.dialing.reset()
        else end.connection.close()
        reject(error)
      }

      if (this.isClosed || signal?.aborted)
        return reject(this.isClosed ? transportClosedError() : dialAbortedError(place, signal!))

      const timer = context.timer(context.monotonic() + timeout, () => {
        fabric.counts.connectsTimedOut += 1
        settle(new TransportError('COPYCAT_TRANSPORT_CONNECT_TIMEOUT', `${place} did not answer within ${timeout} ms`))
      })

      // Check the signal again: the simulation may have killed the process inside one of the calls above, which aborts the
      // signal.
      if (signal?.aborted === true) {
        timer.cancel()
        return reject(dialAbortedError(place, signal))
      }

      const wire = fabric.dial(context, address, this.depth)
      const onAbort = (): void => settle(dialAbortedError(place, signal!))
      signal?.addEventListener('abort', onAbort)

      this.dialed.set(wire, () => settle(transportClosedError()))
      wire.dialing.onReset = () => settle(new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', `${place} has no listener`))
      wire.onAccepted = () => {
        if (isSettled) return
        end = this.open(wire, place)
        end.onOpen(settle)
      }
    })
  }

  /** @throws (rejects) `TransportError` `…_ADDRESS_IN_USE`; `ClosedError`. */
  async listen(address: Address, onConnection: (connection: Connection) => void): Promise<TransportServer> {
    this.checkAlive()
    if (this.isClosed) throw transportClosedError()

    const listener = new SimListener(this.fabric, this.context, address, onConnection)
    this.listeners.add(listener)
    return listener
  }

  async close(): Promise<void> {
    this.checkAlive()
    this.isClosed = true
    await Promise.all([
      ...[...this.dialed.values()].map((end) => end()),
      ...[...this.listeners].map((listener) => listener.close()),
    ])
  }

  private checkAlive(): void {
    this.context.process.checkAlive(this.context.life)
  }

  private open(wire: Wire, place: string): OpenEnd {
    const end = openDialing(this.fabric, this.context, wire, place)
    this.dialed.set(wire, () => ended(end))
    end.onEnded(() => this.dialed.delete(wire))
    return end
  }
}
