import type { ClusterLimits } from '@copycat/raft-types'
import { hasRule, type LogIndex } from '@copycat/utils'
import { type ClientAccounts, maxEventBytesOf } from './client-accounts.ts'
import { eventOverhead, type PooledEvent } from './session-events.ts'
import type { Session } from './session.ts'

/** Events that are on their way to a session. */
export interface EventLoad {
  count: number
  /** Their full size, including their overhead in memory. */
  bytes: number
  /** The part of `bytes` that counts towards the session's quota. The rest is in the pool. */
  chargedBytes: number
}

/** What {@link EventQuotas} reads of the replicated state. */
export interface EventRules {
  readonly limits: ClusterLimits
  readonly control: { readonly revision: number }
}

/** Pooling a smaller event would save less than it costs. */
// Decides replicated state.
const minPooledBytes = 256

/** Added to a session's limit from revision 2 on, so that an event as large as a command fits beside a few small ones. */
// Decides replicated state.
const headroomBytes = 64 * 1024

/** A client acknowledges events promptly only from about this size on, so waiting for it to acknowledge less would be in vain. */
const idleBytes = 4 * 1024

/**
 * Charges events to sessions. From revision 2 on, the bytes of a `SharedEvent` go into a pool, where they count once however many
 * sessions hold them. While the pool is full, each session is charged the whole event.
 */
export class EventQuotas {
  private readonly accounts: ClientAccounts
  private readonly rules: EventRules
  /**
   * The pooled events of the latest entry that had any. Entries never share an event: a member that has restarted between them
   * could not tell that the bytes are the same.
   */
  private latest: { readonly index: LogIndex; readonly events: WeakMap<Uint8Array, PooledEvent> } | undefined

  constructor(accounts: ClientAccounts, rules: EventRules) {
    this.accounts = accounts
    this.rules = rules
  }

  get hasPool(): boolean {
    return hasRule(this.rules.control.revision, 'eventPool')
  }

  /** Keeps an event that the entry at `index` has published, and drops the session's oldest ones if it has too many now. */
  publish(session: Session, index: LogIndex, event: Uint8Array, isShared: boolean): void {
    const pooled = isShared && event.length >= minPooledBytes && this.hasPool ? this.pool(index, event) : undefined

    const { maxEventsPerSession } = this.rules.limits
    const maxChargedBytes = this.accounts.eventQuotaOf(session.account, session.events?.chargedBytes ?? 0)
    session.publish(index, event, { maxEventsPerSession, maxEventBytes: this.maxBytes, maxChargedBytes }, pooled)
  }

  /**
   * What a session would get with shared events of this total length.
   * @param expectedBytes the length of the other events that are yet to be published.
   */
  loadOf({ count, length }: { readonly count: number; readonly length: number }, expectedBytes: number): EventLoad {
    const isPooled = length >= count * minPooledBytes && this.accounts.hasRoomInPool(expectedBytes + length)
    const overhead = count * eventOverhead
    return { count, bytes: overhead + length, chargedBytes: overhead + (isPooled ? 0 : length) }
  }

  /**
   * Whether a session can take the `next` events after the `expected` ones. It must stay within half of its limits, which leaves
   * room for events that nobody waits for, such as the grant of a lock. Only a leader asks, and the answer changes no state.
   * @param allChargedBytes what is expected for all sessions together.
   */
  hasRoom({ account, events }: Session, expected: EventLoad, next: EventLoad, allChargedBytes: number): boolean {
    const count = (events?.count ?? 0) + expected.count
    const bytes = (events?.bytes ?? 0) + expected.bytes
    const isIdle = bytes < idleBytes

    // A large event may reach into the other half, or it would have to wait until all listeners are idle at the same time.
    const { maxBytes } = this
    const fitsBytes = bytes + Math.min(next.bytes, maxBytes / 4) <= maxBytes / 2 && bytes + next.bytes <= maxBytes
    const fitsLimits = fitsBytes && count + next.count <= this.rules.limits.maxEventsPerSession / 2
    if (!isIdle && !fitsLimits) return false
    if (isIdle && next.chargedBytes < idleBytes) return true

    const own = events?.chargedBytes ?? 0
    const quota = this.accounts.eventQuotaOf(account, own, allChargedBytes)
    return own + expected.chargedBytes + next.chargedBytes <= quota / 2
  }

  /** Whether the `expected` events alone reach half of a session's limits, even if it had acknowledged all others. */
  isFilledBy({ account, events }: Session, expected: EventLoad, allChargedBytes: number): boolean {
    if (expected.bytes < idleBytes) return false
    if (expected.count >= this.rules.limits.maxEventsPerSession / 2 || expected.bytes >= this.maxBytes / 2) return true
    return expected.chargedBytes >= this.accounts.eventQuotaOf(account, events?.chargedBytes ?? 0, allChargedBytes) / 2
  }

  private get maxBytes(): number {
    return maxEventBytesOf(this.rules.limits) + (this.hasPool ? headroomBytes : 0)
  }

  private pool(index: LogIndex, bytes: Uint8Array): PooledEvent | undefined {
    if (this.latest?.index !== index) this.latest = { index, events: new WeakMap() }

    const { events } = this.latest
    if (!events.has(bytes) && this.accounts.hasRoomInPool(bytes.length)) events.set(bytes, { bytes, holders: 0 })
    return events.get(bytes)
  }
}
