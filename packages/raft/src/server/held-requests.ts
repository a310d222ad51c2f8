import { NotLeaderError } from '@copycat/protocol'
import { encodeFailure } from '@copycat/protocol/wire'
import type { Respond } from '@copycat/transport'
import { Quota } from '@copycat/utils/flow'
import { requestMemoryLimits } from '@copycat/utils/internal'

/** The most requests that may be held. */
const maxRequests = 4096

/** A request that waits until the leader serves. */
export interface HeldRequest {
  serve(): void
  readonly respond: Respond
}

/** Holds requests while a leader cannot serve: just after its election, or during a leadership transfer. */
export class HeldRequests {
  private requests: HeldRequest[] = []
  private readonly quota = new Quota({ count: maxRequests, bytes: requestMemoryLimits.held })

  /**
   * Holds a request.
   * @returns false if the limit on the number or the bytes of held requests is reached.
   */
  add(request: HeldRequest, bytes: number): boolean {
    if (!this.quota.fits(1, bytes)) return false

    this.requests.push(request)
    this.quota.add(1, bytes)
    return true
  }

  serve(): void {
    for (const request of this.take()) request.serve()
  }

  /**
   * Rejects all held requests with `NotLeaderError`.
   * @returns whether there were any.
   */
  fail(): boolean {
    const requests = this.take()
    for (const { respond } of requests) respond(encodeFailure(new NotLeaderError(undefined)))
    return requests.length > 0
  }

  private take(): readonly HeldRequest[] {
    const { requests } = this
    this.requests = []
    this.quota.clear()
    return requests
  }
}
