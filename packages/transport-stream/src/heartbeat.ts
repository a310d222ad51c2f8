/** Number of heartbeat intervals without received data after which a peer counts as dead. */
const maxSilentIntervals = 3

/** What a connection must do at the end of a heartbeat interval. */
export type HeartbeatAction = 'alive' | 'ping' | 'gone'

/**
 * Decides once per interval whether the peer is still there. It counts intervals instead of measuring time: a process that was
 * paused for a minute must not conclude that all its peers are gone.
 */
export class Heartbeat {
  private silentIntervals = 0
  private sentBytes = 0
  /** The connection sets this whenever anything arrives. */
  heard = true

  /**
   * @param sentBytes how many bytes the network has accepted so far.
   * @param isStuck whether bytes are still queued. A ping would wait for them. If the peer accepts bytes, it is alive, even if
   * it needs
   * long for a large message.
   */
  evaluate(sentBytes: number, isStuck: boolean): HeartbeatAction {
    const isTaking = isStuck && sentBytes > this.sentBytes
    this.sentBytes = sentBytes

    if (this.heard || isTaking) {
      this.heard = false
      this.silentIntervals = 0
      return 'alive'
    }

    this.silentIntervals += 1
    return this.silentIntervals >= maxSilentIntervals ? 'gone' : 'ping'
  }
}
