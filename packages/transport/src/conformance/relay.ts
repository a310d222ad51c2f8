import type { Address } from '../transport.ts'
import type { Wire, WireAccess, WireListener } from './wire.ts'

/** Direction of bytes through the relay. */
export type Direction = 'to-server' | 'to-client'

/** Transforms a chunk that passes the relay: returns the chunks to deliver in its place. */
export type Shape = (chunk: Uint8Array, direction: Direction) => readonly Uint8Array[]

/** Forwards bytes between a client and a server. A case can make it corrupt, drop or delay them. */
export class Relay {
  private readonly listener: WireListener
  private readonly links = new Set<Link>()
  /** Changes the forwarded bytes; by default, they stay unchanged. */
  shape: Shape = (chunk) => [chunk]
  /** Whether the relay forwards the end of a stream. */
  passesEnds = true

  private constructor(listener: WireListener) {
    this.listener = listener
  }

  static async start(access: WireAccess, server: Address): Promise<Relay> {
    const links: [Wire, Promise<Wire>][] = []
    let add = (near: Wire, far: Promise<Wire>): void => void links.push([near, far])
    const listener = await access.listen((near) => add(near, access.dial(server)))

    const relay = new Relay(listener)
    add = (near, far) => relay.join(near, far)
    for (const [near, far] of links) add(near, far)
    return relay
  }

  get address(): Address {
    return this.listener.address
  }

  /** Inserts bytes into every stream. */
  inject(direction: Direction, bytes: Uint8Array): void {
    for (const link of this.links) link.pass(direction, bytes)
  }

  /** Breaks every connection and notifies both sides immediately. */
  cut(): void {
    for (const link of this.links) link.destroy()
    this.links.clear()
  }

  async close(): Promise<void> {
    this.cut()
    await this.listener.close()
  }

  private join(near: Wire, far: Promise<Wire>): void {
    this.links.add(
      new Link(
        near,
        far,
        (chunk, direction) => this.shape(chunk, direction),
        () => this.passesEnds,
      ),
    )
  }
}

/** One connection through a relay. Bytes wait until the connection to the server is open. */
class Link {
  private readonly near: Wire
  private far: Wire | undefined
  private early: Uint8Array[] = []
  private isDestroyed = false

  constructor(near: Wire, far: Promise<Wire>, shape: Shape, passesEnds: () => boolean) {
    this.near = near
    near.onData((chunk) => this.passAll('to-server', shape(chunk, 'to-server')))
    near.onEnd(() => {
      if (passesEnds()) this.far?.end()
    })

    far.then(
      (wire) => {
        this.far = wire
        if (this.isDestroyed) return wire.destroy()

        wire.onData((chunk) => this.passAll('to-client', shape(chunk, 'to-client')))
        wire.onEnd(() => {
          if (passesEnds()) near.end()
        })
        this.passAll('to-server', this.early)
        this.early = []
      },
      () => near.destroy(),
    )
  }

  pass(direction: Direction, bytes: Uint8Array): void {
    if (this.isDestroyed) return
    if (direction === 'to-client') this.near.write(bytes)
    else if (this.far === undefined) this.early.push(bytes)
    else this.far.write(bytes)
  }

  destroy(): void {
    this.isDestroyed = true
    this.near.destroy()
    this.far?.destroy()
  }

  private passAll(direction: Direction, chunks: readonly Uint8Array[]): void {
    for (const chunk of chunks) this.pass(direction, chunk)
  }
}
