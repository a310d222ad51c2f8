import { assert } from '@copycat/utils'
import type { LogIndex } from '@copycat/utils'
import { takeFirst } from '@copycat/utils/internal'
import type { RaftCoreOptions } from '../options.ts'

/** How much a follower may leave unanswered. */
export type WindowLimits = Pick<RaftCoreOptions, 'maxInFlight' | 'maxInFlightBytes'>

/** The requests with entries that a follower has not answered yet, oldest first. */
export class InFlightWindow {
  readonly #maxCount: number
  readonly #maxBytes: number
  #requests: { readonly through: LogIndex; readonly bytes: number }[] = []
  #bytes = 0

  constructor({ maxInFlight, maxInFlightBytes }: WindowLimits) {
    assert(maxInFlight >= 1 && maxInFlightBytes >= 1, 'the window holds at least one message')
    this.#maxCount = maxInFlight
    this.#maxBytes = maxInFlightBytes
  }

  get count(): number {
    return this.#requests.length
  }

  get isFull(): boolean {
    return this.count >= this.#maxCount || this.#bytes >= this.#maxBytes
  }

  add(through: LogIndex, bytes: number): void {
    assert(!this.isFull, 'no more messages are in flight than the window holds')
    this.#requests.push({ through, bytes })
    this.#bytes += bytes
  }

  /** Removes the requests that end at or before `index`, because acknowledgements are cumulative. */
  freeThrough(index: LogIndex): void {
    while (this.count > 0 && this.#requests[0]!.through <= index) {
      const request = takeFirst(this.#requests)!
      this.#bytes -= request.bytes
    }
  }

  clear(): void {
    this.#requests = []
    this.#bytes = 0
  }
}
