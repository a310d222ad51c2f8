import { fairShare } from '../share.ts'

/** A number of items, such as requests, and their total size in bytes. */
export interface Usage {
  readonly count: number
  readonly bytes: number
}

const nothing: Usage = { count: 0, bytes: 0 }

/**
 * Counts items and their bytes against a limit, in total and for each client. Checking and counting are separate steps, so that a
 * caller can check several quotas before it charges any. An empty quota admits anything, so that a single request larger than the
 * limit still gets through.
 * @experimental
 */
export class Quota<Client = string> {
  readonly limit: Usage
  private readonly all = { count: 0, bytes: 0 }
  /** Usage by client, only for counts above 0. Created lazily, because many quotas track only the total. */
  private clients: Map<Client, { count: number; bytes: number }> | undefined

  /** @param limit the maximum `count` and `bytes`. An omitted field is unlimited. */
  constructor({ count = Infinity, bytes = Infinity }: Partial<Usage> = {}) {
    this.limit = { count, bytes }
  }

  /** The usage of all clients together. This is a live object, not a copy. */
  get total(): Usage {
    return this.all
  }

  /** What a client uses now. */
  usageOf(client: Client): Usage {
    return this.clients?.get(client) ?? nothing
  }

  /** How much a client may use now. It shrinks as other clients use more, but never below a guaranteed part of the limit. */
  fairShare(client: Client, unit: keyof Usage): number {
    return fairShare(this.limit[unit], this.all[unit] - this.usageOf(client)[unit], this.clients?.size ?? 0)
  }

  /**
   * Whether `count` more items of `bytes` bytes stay within the limit.
   * @param factor multiplies the limit, for requests that must get through while others are refused.
   */
  fits(count: number, bytes: number, factor: number = 1): boolean {
    const { all, limit } = this
    return all.count === 0 || (all.count + count <= limit.count * factor && all.bytes + bytes <= limit.bytes * factor)
  }

  /** Whether `count` more items of `bytes` bytes stay within the limit and within this client's fair share. */
  fitsShare(count: number, bytes: number, client: Client): boolean {
    if (!this.fits(count, bytes)) return false

    const own = this.usageOf(client)
    if (own.count === 0) return true
    return own.count + count <= this.fairShare(client, 'count') && own.bytes + bytes <= this.fairShare(client, 'bytes')
  }

  /**
   * Adds usage without checking the limit.
   * @param client if omitted, only the total changes.
   */
  add(count: number, bytes: number, client?: Client): void {
    this.all.count += count
    this.all.bytes += bytes
    if (client === undefined) return

    this.clients ??= new Map()
    const own = this.clients.get(client)
    if (own === undefined) {
      if (count > 0) this.clients.set(client, { count, bytes })
      return
    }

    own.count += count
    own.bytes += bytes
    if (own.count <= 0) this.clients.delete(client)
  }

  /** Subtracts what {@link add} has counted. */
  release(count: number, bytes: number, client?: Client): void {
    this.add(-count, -bytes, client)
  }

  clear(): void {
    this.clients?.clear()
    this.all.count = 0
    this.all.bytes = 0
  }
}
