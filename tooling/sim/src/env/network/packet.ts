/** Anything in flight in one direction of a connection: a message, a chunk of a stream, or a control signal. */
export interface Packet {
  /** Size in bytes. */
  readonly size: number
  /** Planned arrival time in virtual microseconds; set by `Lane.put`. */
  arrivesAt: number
  /** Called when the packet arrives. */
  arrive(): void
  /** Called when the packet is lost. */
  lost(): void
}

/** A packet that the network itself sends to open, acknowledge or end a connection. */
export class Signal implements Packet {
  readonly size: number = 0
  arrivesAt = 0
  private readonly run: () => void

  constructor(run: () => void) {
    this.run = run
  }

  arrive(): void {
    this.run()
  }

  // Nothing to do when a control packet is lost: the side that waits for it times out.
  lost(): void {}
}
