import { NotLeaderError, OverloadedError } from '@copycat/protocol'
import { MessageType } from '@copycat/protocol/wire'
import type { MemberId } from '@copycat/utils'
import { Quota } from '@copycat/utils/flow'
import { requestMemoryLimits } from '@copycat/utils/internal'
import { buggify, cover } from '@copycat/utils/instruments'
import { forwardedOffset } from '../wire/server-message-type.ts'

/** Sends a request to another member, and resolves with its answer. */
interface RequestSender {
  request(member: MemberId, type: number, parts: readonly Uint8Array[]): Promise<Uint8Array>
}

/**
 * Only commands and queries are refused when too many bytes are being forwarded. Other requests are small, and keep sessions
 * alive.
 */
const loadTypes: ReadonlySet<number> = new Set([MessageType.commands + forwardedOffset, MessageType.queries + forwardedOffset])

interface Forwarded {
  readonly to: MemberId
  reject(error: Error): void
}

/** Requests of clients that a server has forwarded to the leader, and that are not answered yet. */
export class Forwarding {
  private readonly peers: RequestSender
  private readonly inFlight = new Set<Forwarded>()
  private readonly quota = new Quota({ bytes: requestMemoryLimits.forwarded })

  constructor(peers: RequestSender) {
    this.peers = peers
  }

  /**
   * Forwards a request to the leader.
   * @throws (rejects) {OverloadedError} when too many bytes are in flight; {NotLeaderError} when the leader changes before it
   * responds.
   */
  forward(to: MemberId, type: number, parts: readonly Uint8Array[]): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const length = parts.reduce((sum, part) => sum + part.length, 0)
      const isFull = buggify('forwarding.is-full') || !this.quota.fits(1, length)
      if (isFull && loadTypes.has(type)) {
        reject(new OverloadedError(`${this.quota.total.bytes} bytes are already on their way to the leader`))
        return
      }

      const forwarded: Forwarded = { to, reject }
      this.inFlight.add(forwarded)
      this.quota.add(1, length)
      const release = (): void => {
        this.inFlight.delete(forwarded)
        this.quota.release(1, length)
      }

      this.peers.request(to, type, parts).then(
        (response) => {
          resolve(response)
          release()
        },
        (error: Error) => {
          reject(error)
          release()
        },
      )
    })
  }

  /** Fails the requests that went to an earlier leader, which may never answer. Their clients send them again. */
  handleLeaderChange(leader: MemberId): void {
    for (const { to, reject } of this.inFlight) {
      if (to === leader) continue
      cover('forwarding.given-up')
      reject(new NotLeaderError(leader, { outcome: 'unknown' }))
    }
  }
}
