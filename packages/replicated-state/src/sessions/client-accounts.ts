import { QuotaError } from '@copycat/protocol'
import type { ClientLimits } from '@copycat/utils'
import type { ClusterLimits, LimitedClient } from '@copycat/raft-types'
import { fairShare } from '@copycat/utils/internal'

/** The kinds of per-client quotas: the number of sessions, and the bytes of unacknowledged results and of events. */
export type QuotaKind = 'sessions' | 'results' | 'events'

/** The minimum session quota of a client, however small its fair share of `maxSessions` is. The cluster limit still applies. */
// Decides replicated state.
const minSessions = 8

/** The most bytes of unacknowledged events per session, or `maxEntrySize` if that is larger. They must fit into a message. */
// Decides replicated state.
const maxEventBytes = 8 * 1024 * 1024

/** The pool takes another event only while it, and all events together, stay within these parts of the budget for events. */
// Decides replicated state.
const poolShares = { own: 0.5, total: 0.75 } as const

/** The most bytes of unacknowledged events that a session keeps, whatever its quota. */
export function maxEventBytesOf({ maxEntrySize }: ClusterLimits): number {
  return Math.max(maxEventBytes, maxEntrySize)
}

const noLimits: ClientLimits = Object.freeze({})

/**
 * The quota usage of one client, or of all: the number of sessions, and bytes of unacknowledged results and events. Replicated.
 */
export class Account implements Record<QuotaKind, number> {
  readonly name: string
  sessions = 0
  results = 0
  events = 0
  /** The account of the events that sessions share. */
  readonly pool: Account | undefined
  private readonly total: Account | undefined

  /** @param total the cluster-wide account, to which every change of this account is added too. */
  constructor(name: string, total?: Account, pool?: Account) {
    this.pool = pool
    this.name = name
    this.total = total
  }

  /** Several times as fast as `account[kind]`, and each command asks. */
  usageOf(kind: QuotaKind): number {
    if (kind === 'results') return this.results
    return kind === 'events' ? this.events : this.sessions
  }

  add(sessions: number, results: number, events: number): void {
    this.sessions += sessions
    this.results += results
    this.events += events
    this.total?.add(sessions, results, events)
  }
}

/**
 * The accounts of all clients that have sessions. Each client gets a fair share of each cluster limit, and its sessions divide
 * that quota by the same rule. Quotas decide the results of commands, so they depend only on the log.
 */
export class ClientAccounts {
  total: Account = new Account('')
  /** The events that are stored once for several sessions. They count towards the total, but towards no client. */
  pool: Account = new Account('', this.total)
  private readonly accounts = new Map<string, Account>()
  private limits: ClusterLimits
  private limited: ReadonlyMap<string, ClientLimits> = new Map()

  constructor(limits: ClusterLimits) {
    this.limits = limits
  }

  /** The clients that have sessions, or limits of their own. */
  get names(): ReadonlySet<string> {
    return new Set([...this.accounts.keys(), ...this.limited.keys()])
  }

  /** Adopts the limits of an applied configuration. */
  follow(limits: ClusterLimits, limited: readonly LimitedClient[] = []): void {
    this.limits = limits
    this.limited = new Map(limited)
  }

  /** The account of a client. It is empty if the client has no session. */
  of(name: string): Account {
    return this.accounts.get(name) ?? new Account(name, this.total, this.pool)
  }

  /** Returns the client's account for a new session, and creates it if this is the client's first. */
  open(name: string): Account {
    const account = this.of(name)
    this.accounts.set(name, account)
    return account
  }

  /** Called when a session of this client has ended. Removes the account if no session is left. */
  closeIfUnused(name: string): void {
    if (this.of(name).sessions === 0) this.accounts.delete(name)
  }

  clear(): void {
    this.accounts.clear()
    this.total = new Account('')
    this.pool = new Account('', this.total)
  }

  /** The limits that an operator has given to this client. */
  limitsOf(name: string): ClientLimits {
    return this.limited.get(name) ?? noLimits
  }

  /**
   * A client's current quota of this kind: a number of sessions, or bytes. Results and events each get half of
   * `maxUnacknowledgedBytes`.
   * @param expected what other clients are about to add.
   */
  fairShare(account: Account, kept: QuotaKind, expected: number = 0): number {
    const { limits, total, accounts } = this
    const { maxSessions, maxUnacknowledgedBytes } = this.limitsOf(account.name)
    const others = total.usageOf(kept) - account.usageOf(kept) + expected
    if (kept === 'sessions') return maxSessions ?? Math.max(minSessions, fairShare(limits.maxSessions, others, accounts.size))

    return maxUnacknowledgedBytes === undefined
      ? fairShare(limits.maxUnacknowledgedBytes / 2, others, accounts.size)
      : Math.ceil(maxUnacknowledgedBytes / 2)
  }

  /** Returns the error with which a new session of this client is refused, or undefined if its quota allows one. */
  sessionRefusal(name: string): QuotaError | undefined {
    const { sessions } = this.total
    if (sessions >= this.limits.maxSessions) return new QuotaError(`the cluster has ${sessions} sessions, which is the limit`)

    const account = this.of(name)
    if (account.sessions < this.fairShare(account, 'sessions')) return undefined
    return new QuotaError(`client '${name}' has ${account.sessions} sessions, its whole share of maxSessions`)
  }

  /**
   * Whether a session with `own` bytes of results may run another command. Its result is then kept whatever its size, because the
   * command has taken effect. So a client exceeds its quota by one result at most.
   */
  hasQuotaForResult(account: Account, own: number): boolean {
    return own < this.sessionQuotaOf(account, 'results', own)
  }

  /**
   * The most bytes of unacknowledged events that a session may be charged, given that it has `own` now. The oldest are dropped
   * beyond that.
   * @param expected bytes that other sessions, of this client or of others, are about to get.
   */
  eventQuotaOf(account: Account, own: number, expected: number = 0): number {
    return this.sessionQuotaOf(account, 'events', own, expected)
  }

  hasRoomInPool(bytes: number): boolean {
    const budget = this.limits.maxUnacknowledgedBytes / 2
    return this.pool.events + bytes <= poolShares.own * budget && this.total.events + bytes <= poolShares.total * budget
  }

  private sessionQuotaOf(account: Account, kept: QuotaKind, own: number, expected: number = 0): number {
    const quota = this.fairShare(account, kept, expected)
    const others = account.usageOf(kept) - own + expected
    return Math.max(0, Math.min(quota - others, fairShare(quota, others, account.sessions)))
  }
}
