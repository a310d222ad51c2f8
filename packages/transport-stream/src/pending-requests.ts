import { TransportError } from '@copycat/transport'
import { cover } from '@copycat/utils/instruments'

/** One request that waits for its response. */
export interface PendingRequest {
  readonly type: number
  /** Time on the context's monotonic clock; `Infinity` waits as long as the connection is open. */
  readonly deadline: number
  /** Offset of the request's first byte in the connection's outgoing byte stream. It shows whether the request was sent. */
  readonly position: number
  readonly resolve: (bytes: Uint8Array) => void
  readonly reject: (error: Error) => void
}

const minSlots = 16
const maxSlots = 4096

/**
 * The unanswered requests of one connection, by their correlation numbers. The caller that removes a request must settle it.
 * Nothing else refers to a removed request, so it settles only once.
 *
 * A request is in the slot that the low bits of its number select; this is faster than a map. If its slot is needed for a newer
 * request, it moves to `stragglers`.
 */
export class PendingRequests {
  private requests: (PendingRequest | undefined)[] = new Array<PendingRequest | undefined>(minSlots).fill(undefined)
  /** The correlation number of the request in each slot. The value for an empty slot has no meaning. */
  private correlations: number[] = new Array<number>(minSlots).fill(0)
  private readonly stragglers = new Map<number, PendingRequest>()
  private count = 0
  private last = 0
  /**
   * No request expires before this time. It is a lower bound and not always the exact minimum, so that settling a request need
   * not update it. {@link expire} makes it exact again.
   */
  nextDeadline: number = Infinity

  get size(): number {
    return this.count
  }

  /**
   * Adds a request.
   * @returns its correlation number, which is never 0 and never that of another pending request.
   */
  add(request: PendingRequest): number {
    do this.last = this.last === 0xffffffff ? 1 : this.last + 1
    while (this.isOpen(this.last))

    const slot = this.vacate(this.last)
    this.requests[slot] = request
    this.correlations[slot] = this.last
    this.count += 1

    if (request.deadline < this.nextDeadline) this.nextDeadline = request.deadline
    return this.last
  }

  /** Removes a request. Returns undefined if it has timed out or never existed. */
  take(correlation: number): PendingRequest | undefined {
    const request = this.remove(correlation)
    if (request === undefined) cover('pending-requests.answered-too-late')
    return request
  }

  /** Fails all requests with a deadline up to `now`, in the order of their deadlines, also after a pause of this process. */
  expire(now: number): void {
    if (now < this.nextDeadline) return

    const due: PendingRequest[] = []
    let next = Infinity
    for (const [correlation, request] of this.open()) {
      if (request.deadline <= now) {
        due.push(request)
        this.remove(correlation)
      } else if (request.deadline < next) {
        next = request.deadline
      }
    }
    this.nextDeadline = next

    if (due.length > 0) cover('pending-requests.timed-out')
    for (const request of due.sort((a, b) => a.deadline - b.deadline)) {
      request.reject(
        new TransportError('COPYCAT_TRANSPORT_REQUEST_TIMEOUT', `the request of type ${request.type} got no response in time`),
      )
    }
  }

  /**
   * Fails all requests because the connection has ended, oldest first.
   * @param sentBytes number of queued bytes that were sent. Requests after them were never sent.
   */
  failAll(sentBytes: number, message: string, cause: Error | undefined): void {
    const open = this.open()
    for (const [correlation] of open) this.remove(correlation)
    this.nextDeadline = Infinity

    if (open.length > 0) cover('pending-requests.failed-with-their-connection')
    for (const [, request] of open) {
      const outcome = request.position >= sentBytes ? 'not-applied' : 'unknown'
      request.reject(new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', message, { outcome, cause }))
    }
  }

  private isOpen(correlation: number): boolean {
    const slot = correlation & (this.requests.length - 1)
    return (
      (this.requests[slot] !== undefined && this.correlations[slot] === correlation)
      || (this.stragglers.size > 0 && this.stragglers.has(correlation))
    )
  }

  private remove(correlation: number): PendingRequest | undefined {
    const slot = correlation & (this.requests.length - 1)
    let request = this.requests[slot]
    if (request !== undefined && this.correlations[slot] === correlation) {
      this.requests[slot] = undefined
    } else {
      request = this.stragglers.get(correlation)
      if (request === undefined) return undefined
      this.stragglers.delete(correlation)
    }

    this.count -= 1
    return request
  }

  /**
   * Frees the slot for `correlation`, if an older pending request still occupies it.
   * @returns the slot's index.
   */
  private vacate(correlation: number): number {
    let slot = correlation & (this.requests.length - 1)
    while (this.requests[slot] !== undefined && this.requests.length < maxSlots && 2 * this.count > this.requests.length) {
      this.grow()
      slot = correlation & (this.requests.length - 1)
    }

    const before = this.requests[slot]
    if (before !== undefined) this.stragglers.set(this.correlations[slot]!, before)
    return slot
  }

  /** Doubles the number of slots. Requests that were in different slots cannot collide afterwards. */
  private grow(): void {
    const { requests, correlations } = this
    this.requests = new Array<PendingRequest | undefined>(2 * requests.length).fill(undefined)
    this.correlations = new Array<number>(2 * requests.length).fill(0)

    for (const [index, request] of requests.entries()) {
      if (request === undefined) continue
      const slot = correlations[index]! & (this.requests.length - 1)
      this.requests[slot] = request
      this.correlations[slot] = correlations[index]!
    }
  }

  /** All pending requests with their numbers, oldest first. */
  private open(): [number, PendingRequest][] {
    const open: [number, PendingRequest][] = [...this.stragglers]
    for (const [index, request] of this.requests.entries())
      if (request !== undefined) open.push([this.correlations[index]!, request])

    const ageOf = (correlation: number): number => (this.last - correlation) >>> 0
    return open.sort(([a], [b]) => ageOf(b) - ageOf(a))
  }
}
