import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, Socket } from 'node:net'
import type { Detours } from './detour-transport.ts'

const host = '127.0.0.1'

/**
 * Relays between processes on this machine, so that a test can cut their links without the rights of an administrator. A cut link
 * is silent: neither bytes nor the end of a connection get through. They arrive late, when the link is repaired.
 */
export class Network {
  private readonly relays: Server[] = []
  private readonly sockets = new Set<Socket>()
  private isCut: (one: string, other: string) => boolean = () => false
  private held: (() => void)[] = []

  /**
   * Opens a relay from the process `from` to each server.
   * @param servers their ports, by their names.
   */
  async detours(from: string, servers: ReadonlyMap<string, number>): Promise<Detours> {
    const detours: Record<number, number> = {}
    for (const [to, port] of servers) {
      const relay = createServer({ noDelay: true }, (socket) => this.relay(socket, from, to, port)).listen(0, host)
      this.relays.push(relay)
      await once(relay, 'listening')
      detours[port] = (relay.address() as AddressInfo).port
    }

    return detours
  }

  /** Cuts the links between these processes and `others`, by default all the rest. Call {@link repair} before the next cut. */
  cut(side: readonly string[], others?: readonly string[]): void {
    const isAcross = (one: string, other: string): boolean =>
      side.includes(one) && (others?.includes(other) ?? !side.includes(other))
    this.isCut = (one, other) => isAcross(one, other) || isAcross(other, one)
  }

  repair(): void {
    this.isCut = () => false
    for (const deliver of this.held.splice(0)) deliver()
  }

  /** Ends every connection. What is on its way is lost. */
  reset(): void {
    this.held = []
    for (const socket of this.sockets) socket.destroy()
  }

  close(): void {
    for (const relay of this.relays) relay.close()
    this.reset()
  }

  private relay(caller: Socket, from: string, to: string, port: number): void {
    const pass = (deliver: () => void): void => {
      if (this.isCut(from, to)) this.held.push(deliver)
      else deliver()
    }

    const callee = new Socket().setNoDelay()
    pass(() => callee.destroyed || callee.connect(port, host))

    for (const [source, target] of [
      [caller, callee],
      [callee, caller],
    ] as const) {
      this.sockets.add(source)
      source.on('data', (bytes) => pass(() => target.write(bytes)))

      // An error is followed by `close`.
      source.on('error', () => {})
      source.on('close', () => {
        this.sockets.delete(source)
        pass(() => target.destroySoon())
      })
    }
  }
}
