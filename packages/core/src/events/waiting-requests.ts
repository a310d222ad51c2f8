import { deletion } from './deletion.ts'
import { redacted } from './notifications.ts'

/**
 * Maps the requests of a resource to the callers that wait for them. An event goes directly to the request that it answers,
 * because thousands may wait.
 */
export class WaitingRequests {
  private readonly byRequest = new Map<number, (event: unknown) => void>()

  get size(): number {
    return this.byRequest.size
  }

  /** Registers `callback` for each event that answers `request`, and for the resource's deletion, until {@link remove}. */
  add(request: number, callback: (event: unknown) => void): void {
    this.byRequest.set(request, callback)
  }

  remove(request: number): void {
    this.byRequest.delete(request)
  }

  dispatch(event: unknown): void {
    const request = requestOf(event)
    if (request !== undefined) {
      this.byRequest.get(request)?.(event)
      return
    }

    const isForAll = deletion.match(event) !== undefined || redacted.match(event) !== undefined
    if (!isForAll) return
    for (const callback of [...this.byRequest.values()]) callback(event)
  }
}

/** The number of the request that an event answers. No two requests of a client have the same number. */
function requestOf(event: unknown): number | undefined {
  const value: unknown = Array.isArray(event) ? event[1] : undefined
  return typeof value === 'object' && value !== null && 'request' in value && typeof value.request === 'number'
    ? value.request
    : undefined
}
