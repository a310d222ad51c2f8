import { type CommitOf, notifyDeletion } from '@copycat/kit'
import type { HealthProblem, StateSummary } from '@copycat/protocol'
import {
  type Commit,
  type DatedPosition,
  type Executor,
  type Position,
  SharedEvent,
  SlicedStateMachine,
  type SnapshotInstallation,
  SnapshotList,
  SnapshotParts,
  VersionedMap,
} from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import { type Account, AccountTable, limitId, limitOf, parseLimitId } from './account-table.ts'
import { SharedCounters } from './shared-counters.ts'
import { backAtOf, expiryOf, remainingOf, type Slot, slotsInUse, timeOfReturn, withTokens } from './slots.ts'
import {
  accountId,
  ExpireCounters,
  ExpireKeys,
  type Grant,
  maxDuration,
  maxTextLength,
  type Refusal,
  ResetKey,
  ReturnTokens,
  TakeTokens,
  type TokenRequest,
  tokensFreed,
} from './token-operations.ts'
import { hasCoordinationRule } from '../revisions.ts'

/** Maximum refused sessions recorded per key. Further sessions are not notified when tokens become available early. */
// Decides replicated state.
const maxRefusedSessions = 1_000

/** Minimum milliseconds between two runs of a limit's expiry timer, so that each run removes many keys. */
// Decides replicated state.
const minExpiryInterval = 1_000

/** A commit whose `time` includes the downtime. */
type Call<O> = Pick<Commit<O>, 'operation' | 'session' | 'index' | 'time' | 'timeOfDay'>

/** What the limiter remembers while it is over quota. */
interface Eviction {
  /** Estimated memory of the table when the quota alarm began. Keys are evicted to keep the table at this size. */
  readonly maxBytes: number
  /** Number of keys evicted since the quota alarm began. */
  readonly count: number
  /** Time of day of the first eviction. */
  readonly since: number
}

/**
 * The replicated state of rate limits: the tokens of each key that are in use. A client may spend a token until its block
 * expires, and the token becomes available again one window after that. So two uses of a token are always a window apart.
 *
 * Keys can come from untrusted input, so the state can fill up. Refusing new keys then would lock honest users out. Instead the
 * limiter evicts as many bytes of old keys as each request adds, while it is over quota. All limiters together are
 * over quota from a tenth of the memory quota on (`evictsOverQuota`), so a flood leaves the rest to other resources.
 *
 * From revision 2 on, the tokens of an evicted key move to {@link SharedCounters}, from which a key without an account inherits
 * them. Revision 1 forgets them.
 */
export class TokenStateMachine extends SlicedStateMachine {
  static override readonly deterministic = true
  static readonly '~builtIn' = true
  static readonly revision: number = 3

  private readonly table = new AccountTable()
  /** Holds a single entry, under the key `''`, while the limiter is over quota. Empty otherwise. */
  private readonly eviction = new VersionedMap<Eviction>()
  /** Grouped by the name of the limit. */
  private readonly counters = new SharedCounters()
  /** Milliseconds for which the cluster was off. The times of all slots are logged times plus this. */
  private downtime = 0
  private executor: Executor | undefined

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(TakeTokens, (commit) => this.take(this.withDowntime(commit)))
    executor.register(ReturnTokens, this.returnTokens)
    executor.register(ResetKey, (commit) => this.reset(this.withDowntime(commit)))
    executor.register(ExpireKeys, (commit) => this.expire(this.withDowntime(commit)))
    executor.register(ExpireCounters, (commit) => this.expireCounters(this.withDowntime(commit)))
    executor.onDowntime((millis) => void (this.downtime += millis), { since: 3 })
  }

  override summarize(): StateSummary {
    return { counts: { keys: this.table.size } }
  }

  override problems(): HealthProblem[] {
    const { count = 0, since = 0 } = this.eviction.get('') ?? {}
    if (count === 0 || !this.executor!.isOverQuota) return []

    const message = `the rate limiter is over quota and evicts its oldest keys, so it may deny early: ${count} keys so far`
    return [{ code: 'COPYCAT_RATE_KEYS_EVICTED', message, since }]
  }

  /** The state does not record which sessions hold token blocks. So all sessions get the deletion event, and stop spending. */
  override onDelete(): void {
    notifyDeletion(this.executor!, this.executor!.context.sessions.keys())
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    return this.parts.installInSlices(chunks)
  }

  /** A getter and not a field, because the memory measurement would otherwise count the table twice. */
  private get parts(): SnapshotParts {
    const downtime = new SnapshotList(
      () => [this.downtime],
      ([millis]) => (this.downtime = millis!),
    )

    return new SnapshotParts(
      ...this.table.parts,
      this.eviction,
      ...(this.hasCounters ? this.counters.parts : []),
      ...(hasCoordinationRule(this.executor!.revision, 'downtimeCounts') ? [downtime] : []),
    )
  }

  private withDowntime<O>({ operation, session, index, time, timeOfDay }: Commit<O>): Call<O> {
    return { operation, session, index, time: time + this.downtime, timeOfDay }
  }

  private get hasCounters(): boolean {
    return hasCoordinationRule(this.executor!.revision, 'sharedCounters')
  }

  private get usedBytes(): number {
    return this.table.memoryBytes() + this.counters.memoryBytes()
  }

  private take(commit: Call<typeof TakeTokens.prototype>): Grant | Refusal {
    checkRequest(commit.operation.input)
    this.followAlarm()
    const response = this.grantOrRefuse(commit)
    this.evict(commit)
    return response
  }

  private grantOrRefuse({ operation, session, index, time }: Call<typeof TakeTokens.prototype>): Grant | Refusal {
    const { name, key, max, duration, life, least, needed, wanted } = operation.input
    const id = accountId(name, key)
    const known = this.table.get(id)
    const slots = known === undefined ? this.counters.slotsOf(name, id, time) : slotsInUse(known.slots, time)
    const remaining = remainingOf(slots, max)

    if (remaining < least) {
      // Only an account can remember whom to notify of a reset.
      const account = known ?? this.createAccount(limitId(name, duration), slots, { index, time })
      this.noteRefusal(id, account, session.id)
      return { remaining: Math.max(remaining, 0), retryAfter: timeOfReturn(slots, least - remaining) - time }
    }

    // This share decides replicated state.
    const tokens = Math.max(Math.min(needed, remaining), Math.min(wanted, Math.floor(remaining / 10)))
    const backAt = backAtOf(time + life, operation.input)
    const limit = limitId(name, duration)

    // If the key still has tokens in use under a longer `duration`, keep its position in that limit's expiry order. In this
    // limit's order it would delay the expiry of the keys after it.
    const stays = known !== undefined && limitOf(known) !== limit && expiryOf(slots) > backAt
    this.table.set(id, {
      since: known?.since ?? index,
      slots: withTokens(slots, backAt, tokens),
      refused: known?.refused ?? [],
      position: stays ? known.position : this.nextPosition(limit, backAt - time),
    })
    return { tokens, remaining: remaining - tokens, index, backAt }
  }

  private createAccount(limit: string, slots: readonly Slot[], { index, time }: Position): Account {
    return { since: index, slots, refused: [], position: this.nextPosition(limit, expiryOf(slots) - time) }
  }

  /** Adds the limit and its single expiry timer if needed. The timer also advances logged time in an idle cluster. */
  private nextPosition(limit: string, expiresIn: number): string {
    if (!this.table.hasLimit(limit)) {
      this.table.addLimit(limit)
      this.executor!.schedule(expiresIn, new ExpireKeys(limit))
    }
    return this.table.nextPosition(limit)
  }

  private returnTokens({ operation }: CommitOf<typeof ReturnTokens>): void {
    const { name, key, tokens, index, backAt } = operation.input
    const id = accountId(name, key)
    const account = this.table.get(id)
    if (account === undefined || index < account.since) return

    const slots = account.slots.map((slot): Slot => (slot[0] === backAt ? [backAt, slot[1] - tokens] : slot))
    this.table.set(id, { ...account, slots: slots.filter(([, inUse]) => inUse > 0), refused: [] })
    this.notifyRefused(id, account)
  }

  private reset(commit: Call<typeof ResetKey.prototype>): void {
    const { name, key } = commit.operation.input
    const id = accountId(name, key)
    const account = this.table.get(id)
    if (account !== undefined) {
      this.table.delete(id)
      this.notifyRefused(id, account)
    }

    // Other keys may share this key's counters, so they stay. An empty account hides them for as long as they last.
    const inherited = this.counters.slotsOf(name, id, commit.time)
    if (inherited.length === 0) return

    this.table.set(id, this.createAccount(this.counters.limitOf(name)!, [[expiryOf(inherited), 0]], commit))
    this.followAlarm()
    this.evict(commit)
  }

  private expireCounters({ operation, time }: Call<typeof ExpireCounters.prototype>): void {
    const next = this.counters.expire(operation.input, time, () => this.executor!.consumeStep())
    if (next !== undefined) this.executor!.schedule(next - time, operation)
  }

  private expire({ operation, time }: Call<typeof ExpireKeys.prototype>): void {
    const { table, executor } = this
    this.followAlarm()

    for (let id = table.oldestOf(operation.input); id !== undefined; id = table.oldestOf(operation.input)) {
      const expiresIn = expiryOf(table.get(id)!.slots) - time
      if (expiresIn > 0 || !executor!.consumeStep()) {
        executor!.schedule(expiresIn > 0 ? Math.max(expiresIn, minExpiryInterval) : 0, operation)
        return
      }
      table.delete(id)
    }

    table.deleteLimit(operation.input)
  }

  /** Records the table's current size as its maximum when a quota alarm has begun, and lifts that maximum when it has ended. */
  private followAlarm(): void {
    if (!this.executor!.isOverQuota) this.eviction.delete('')
    else if (!this.eviction.has('')) this.eviction.set('', { maxBytes: this.usedBytes, count: 0, since: 0 })
  }

  private evict({ time, timeOfDay }: DatedPosition): void {
    const eviction = this.eviction.get('')
    if (eviction === undefined) return

    let { count } = eviction
    while (this.usedBytes > eviction.maxBytes) {
      const id = this.table.nextToEvict()
      if (id === undefined || !this.executor!.consumeStep()) break
      if (this.hasCounters) this.moveToCounters(id, time)
      this.table.delete(id)
      count += 1
    }

    const since = eviction.count === 0 ? timeOfDay : eviction.since
    if (count > eviction.count) this.eviction.set('', { ...eviction, count, since })
  }

  private moveToCounters(id: string, time: number): void {
    const account = this.table.get(id)!
    const limit = limitOf(account)
    const { name, duration } = parseLimitId(limit)
    const hadTimer = this.counters.limitOf(name) !== undefined

    this.counters.add(name, id, slotsInUse(account.slots, time), { id: limit, duration, keys: this.table.keysOf(limit) })
    if (!hadTimer && this.counters.limitOf(name) !== undefined) this.executor!.schedule(duration, new ExpireCounters(name))

    // The list of refused sessions goes with the account, so they would miss a reset.
    this.notifyRefused(id, account)
  }

  private noteRefusal(id: string, account: Account, session: SessionId): void {
    if (account.refused.includes(session)) return

    const refused = account.refused.filter((other) => this.executor!.context.sessions.has(other))
    if (refused.length < maxRefusedSessions) this.table.set(id, { ...account, refused: [...refused, session] })
  }

  /** Notifies the sessions that have cached a refusal for this key that tokens are available earlier than expected. */
  private notifyRefused(id: string, { refused }: Account): void {
    const event = new SharedEvent(tokensFreed.of(id))
    for (const session of refused) this.executor!.context.sessions.get(session)?.publish(event)
  }
}

function checkRequest({ name, key, max, duration, life, least, needed }: TokenRequest): void {
  if (name.length > maxTextLength || key.length > maxTextLength)
    throw new RangeError(`a key and the name of its limit must be at most ${maxTextLength} characters long`)
  if (least < 1 || least > Math.min(max, needed)) throw new RangeError(`a call cannot cost ${least} of ${max} tokens`)
  if (duration < 1 || duration > maxDuration || life > maxDuration)
    throw new RangeError(`a window must last 1 to ${maxDuration} ms, and a block must not last longer than that`)
}
