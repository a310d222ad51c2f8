import { type MemoryUser, type Snapshottable, VersionedMap } from '@copycat/state-machine'
import type { LogIndex, SessionId } from '@copycat/utils'
import type { Slot } from './slots.ts'

/** The replicated state of one key of a rate limit. */
export interface Account {
  /** Index of the log entry that created the account. Token blocks granted before it are not counted here. */
  readonly since: LogIndex
  readonly slots: readonly Slot[]
  /** Sessions that were refused and cache that refusal. They are notified if tokens become available early. */
  readonly refused: readonly SessionId[]
  /** The account's sort key in `AccountTable.order`: the id of its limit, then the sequence number of its latest grant. */
  readonly position: string
}

/** Keys are never evicted from a limit with at most this many keys. So a flood of one limit spares the small ones. */
// Decides replicated state.
export const minKeptKeys = 1_000

/** A long key counts as one more key for each this many bytes, so that the keys a limit always keeps take about a megabyte. */
// Decides replicated state.
const bytesPerExtraKey = 256

/**
 * Estimated bytes of memory for each kind of object. The estimates decide which keys are evicted, so they must be the same on
 * every server: changing them needs a new code revision.
 */
// Decides replicated state.
const sizes = { table: 6_000, limit: 700, account: 520, slot: 116, session: 12 } as const

/** Number of base-36 digits of the largest safe integer. */
// Decides replicated state.
const sortableLength = 11

/** V8 stores a string with such a character in two bytes for each character. */
// Decides replicated state.
const wideCharacter = /[\u0100-\uffff]/

/**
 * Identifies a rate limit in the table. The id includes `duration`, so all keys under one id expire in the order of their grants,
 * even while instances use different durations for one name. No id is a prefix of another.
 */
export function limitId(name: string, duration: number): string {
  return `${duration} ${name.length} ${name} `
}

/** The name and the window in a {@link limitId}. */
export function parseLimitId(limit: string): { readonly name: string; readonly duration: number } {
  const [duration, length] = limit.split(' ', 2).map(Number) as [number, number]
  return { name: limit.slice(-1 - length, -1), duration }
}

/** The id of the limit that an account belongs to. */
export function limitOf({ position }: Account): string {
  return position.slice(0, -sortableLength)
}

/** The accounts of all keys, with indexes that find a limit's least recently granted key, and the limit with most keys. */
export class AccountTable implements MemoryUser {
  private readonly accounts = new VersionedMap<Account>()
  /** Maps each `Account.position` to the id of its account. */
  private readonly order = new VersionedMap<string>()
  /** The number of keys of each limit, in which long keys count several times. */
  private readonly limits = new VersionedMap<number>()
  /** The limits with more than {@link minKeptKeys} keys, sorted by that number. */
  private readonly largeLimits = new VersionedMap<string>()
  /** Two counters: `bytes`, the estimated memory of the table, and `sequence`, the last sequence number in a position. */
  private readonly totals = new VersionedMap<number>()

  /** The maps that make up a snapshot of the table, in a fixed order. */
  get parts(): Snapshottable[] {
    return [this.accounts, this.order, this.limits, this.largeLimits, this.totals]
  }

  get size(): number {
    return this.accounts.size
  }

  /**
   * Memory charged to the quota. Eviction keeps this same estimate constant, so a full table never uses up the quota's reserve.
   */
  memoryBytes(): number {
    return sizes.table + (this.totals.get('bytes') ?? 0)
  }

  get(id: string): Account | undefined {
    return this.accounts.get(id)
  }

  /** The number of keys of a limit, in which long keys count several times. */
  keysOf(limit: string): number {
    return this.limits.get(limit) ?? 0
  }

  hasLimit(limit: string): boolean {
    return this.limits.has(limit)
  }

  addLimit(limit: string): void {
    this.limits.set(limit, 0)
    this.addTo('bytes', bytesOfLimit(limit))
  }

  /** Removes a limit, which must have no keys left. */
  deleteLimit(limit: string): void {
    this.limits.delete(limit)
    this.addTo('bytes', -bytesOfLimit(limit))
  }

  /** Returns a new `Account.position` that sorts after those of all keys of the limit. */
  nextPosition(limit: string): string {
    return limit + sortable(this.addTo('sequence', 1))
  }

  /** Adds or replaces an account. Its limit must have been added. */
  set(id: string, account: Account): void {
    const previous = this.accounts.set(id, account)
    this.addTo('bytes', bytesOfAccount(id, account) - (previous === undefined ? 0 : bytesOfAccount(id, previous)))
    if (previous?.position === account.position) return

    this.order.set(account.position, id)
    if (previous !== undefined) this.order.delete(previous.position)
    if (previous !== undefined && limitOf(previous) === limitOf(account)) return

    this.countKeys(limitOf(account), weightOf(id))
    if (previous !== undefined) this.countKeys(limitOf(previous), -weightOf(id))
  }

  /** Removes an account, which must exist. */
  delete(id: string): void {
    const account = this.accounts.get(id)!
    this.accounts.delete(id)
    this.order.delete(account.position)
    this.countKeys(limitOf(account), -weightOf(id))
    this.addTo('bytes', -bytesOfAccount(id, account))
  }

  /** The id of the account with the oldest grant in a limit; undefined if the limit has no keys. */
  oldestOf(limit: string): string | undefined {
    return this.order.first(limit)?.[1]
  }

  /**
   * The id of the account to evict first: the least recently granted one in the limit with most keys.
   * @returns undefined if no limit has more than {@link minKeptKeys} keys.
   */
  nextToEvict(): string | undefined {
    // '~' sorts after all base-36 digits, so the first entry before it is the limit with most keys.
    const [largest] = this.largeLimits.entriesBefore('~')
    return largest === undefined ? undefined : this.oldestOf(largest[1])
  }

  private countKeys(limit: string, change: number): void {
    const before = this.limits.get(limit)!
    const after = before + change
    this.limits.set(limit, after)
    if (before > minKeptKeys) this.largeLimits.delete(sortable(before) + limit)
    if (after > minKeptKeys) this.largeLimits.set(sortable(after) + limit, limit)
  }

  private addTo(total: 'bytes' | 'sequence', amount: number): number {
    const sum = (this.totals.get(total) ?? 0) + amount
    if (amount !== 0) this.totals.set(total, sum)
    return sum
  }
}

/** Formats a number as a fixed-width string, so that string order equals numeric order. */
function sortable(count: number): string {
  return count.toString(36).padStart(sortableLength, '0')
}

/** Estimated memory of an account. Its id and position are each stored twice: in `accounts` and in `order`. */
function bytesOfAccount(id: string, { slots, refused, position }: Account): number {
  const textBytes = 2 * (bytesOfText(id) + bytesOfText(position))
  return sizes.account + textBytes + slots.length * sizes.slot + refused.length * sizes.session
}

/** Estimated memory of a limit. Its id is stored four times: in `limits`, twice in `largeLimits`, and in its expiry timer. */
function bytesOfLimit(limit: string): number {
  return sizes.limit + 4 * bytesOfText(limit)
}

function weightOf(id: string): number {
  return 1 + Math.floor(bytesOfText(id) / bytesPerExtraKey)
}

function bytesOfText(text: string): number {
  return wideCharacter.test(text) ? 2 * text.length : text.length
}
