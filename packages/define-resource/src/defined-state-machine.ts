import { Subscribers } from '@copycat/core'
import { IncrementalLoop } from '@copycat/core/kit'
import { ApplicationError, type HealthProblem, QuotaError, type StateSummary, UnknownOperationError } from '@copycat/protocol'
import {
  cannotFail,
  type ClientSession,
  type Commit,
  type DatedPosition,
  type Executor,
  forEachInSlices,
  haltIfMachineDependent,
  type SnapshotInstallation,
  runToEnd,
  SnapshotParts,
  type Snapshottable,
  StateMachine,
  stopsServer,
} from '@copycat/state-machine'
import { CopycatError, copyError, type SessionId } from '@copycat/utils'
import type { DefinedType, RunnableRevision } from './defined-type.ts'
import { type AnyHandler, tableMark } from './definition.ts'
import { describeTimer, type FailedMigration, forLog, migrationProblem, timerProblem } from './errors.ts'
import { type Effect, rowCount } from './handler-context.ts'
import { type DefinedCommand, type DefinedQuery, FireTimer, Migrate, nameOf, notMigrated, operationOf } from './operations.ts'
import { keyPrefixes, maxSteps, StateStore } from './state-store.ts'
import { timerKey, TimerTable } from './timer-table.ts'

/** Step limit of a migration. It is higher than that of other handlers: it runs once, and the resource is unusable without it. */
const maxMigrationSteps = 10 * maxSteps

/** A timer that has failed waits a second, then twice as long each time, up to this many milliseconds. */
const maxRetryMillis = 300_000

/** Runs the handlers of a definition for one resource. Each handler takes effect as a whole, or not at all. */
export class DefinedStateMachine extends StateMachine implements Snapshottable {
  private readonly type: DefinedType
  private readonly store = new StateStore()
  private readonly timers = new TimerTable()
  private readonly subscribers = new Subscribers()
  private readonly parts = new SnapshotParts(this.store.data, this.subscribers)
  private readonly endOfSession = new IncrementalLoop((session) => this.fireTimersOf(session))
  private executor!: Executor
  /** Whether a transaction's checks are running, so that the store holds their writes until `undoChecks`. */
  private isChecking = false

  constructor(type: DefinedType) {
    super()
    this.type = type
  }

  configure(executor: Executor): void {
    this.executor = executor
    this.subscribers.configure(executor)
    this.endOfSession.configure(executor)
    const { commands, queries } = this.type.operations
    for (const type of commands.values()) executor.register(type, this.command, { check: this.check })
    for (const { alone, afterCommands } of queries.values())
      for (const type of [alone, afterCommands]) executor.register(type, this.query, cannotFail)
    executor.register(FireTimer, this.fire)
    executor.register(Migrate, () => undefined)
  }

  override undoChecks(): number {
    this.store.undo()
    this.isChecking = false
    return this.store.steps
  }

  override onRevision(number: number, position: DatedPosition): void {
    const failed = this.failedMigration
    const latest = this.type.needed(number, position.index)
    if (failed !== undefined && latest.repair === undefined) return
    for (let next = failed?.revision ?? number; next <= number; next++) {
      const isRepair = next === failed?.revision
      const revision = isRepair ? latest : this.type.needed(next, position.index)
      const handler = isRepair ? revision.repair : revision.migrate
      if (handler === undefined) continue
      try {
        this.change(maxMigrationSteps, (effects) => this.hook(revision, handler, undefined, position, 0, effects))
      } catch (error) {
        if (stopsServer(error)) throw error
        this.store.data.set(keyPrefixes.failedMigration, { revision: next, since: failed?.since ?? position.timeOfDay })
        throw forLog(`the migration of ${revision.name} to revision ${next} has thrown, and was undone`, error)
      }
    }
    this.store.data.delete(keyPrefixes.failedMigration)
  }

  override onClose(session: ClientSession): void {
    this.subscribers.end(session)
    this.fireTimersOf(session.id)
  }

  override onDelete(): void {
    this.subscribers.delete()
  }

  override *owningSessions(): Iterable<SessionId> {
    yield* this.subscribers.owningSessions()
    yield* this.timers.byOwner.keys()
    for (const key of this.store.data.keys(keyPrefixes.session)) {
      if (!key.startsWith(keyPrefixes.session)) return
      yield Number(key.slice(1))
    }
  }

  /** The size of each table, each field that holds a number, and the number of timers. */
  override summarize(): StateSummary {
    const { store, timers, type } = this
    const counts: Record<string, number> = {}
    for (const [field, initial] of (type.find(this.executor.revision) ?? type.newest).fields) {
      const value = initial === tableMark ? rowCount(store, field) : store.data.has(field) ? store.data.get(field) : initial
      if (Number.isFinite(value)) counts[field] = value as number
    }
    if (timers.size > 0) counts['timers'] = timers.size
    return this.subscribers.summarize({ counts })
  }

  override problems(): readonly HealthProblem[] {
    const { failedMigration, timers } = this
    if (failedMigration !== undefined) return [migrationProblem(failedMigration)]
    const [first] = timers.failed
    return first === undefined ? [] : [timerProblem(first.operation as FireTimer, timers.failed.size)]
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    runToEnd(this.installInSlices(chunks))
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    this.timers.clear()
    yield* this.parts.installInSlices(chunks)
    yield* forEachInSlices(this.executor.eachScheduled(), (timer) => this.timers.add(timer))
  }

  private get failedMigration(): FailedMigration | undefined {
    return this.store.data.get(keyPrefixes.failedMigration) as FailedMigration | undefined
  }

  private command(commit: Commit<DefinedCommand>): unknown {
    const { operation } = commit
    return this.change(maxSteps, (effects) => this.runCommand(nameOf(operation), operation.input, commit, effects))
  }

  /** Dry-runs the command on top of the earlier commands of its transaction. {@link undoChecks} rolls them all back. */
  private check(commit: Commit<DefinedCommand>): void {
    if (!this.isChecking) this.store.begin(maxSteps)
    this.isChecking = true
    this.undoIfThrows(() => this.runCommand(nameOf(commit.operation), commit.operation.input, commit, []))
  }

  private query(commit: Commit<DefinedQuery>): unknown {
    const { store, executor } = this
    const { input, after = [], isRepeated } = commit.operation
    store.begin(maxSteps)
    if (this.isMigrationDue()) {
      if (isRepeated !== true) return notMigrated
      throw new UnknownOperationError('the cluster has switched to another revision during this query: ask again')
    }
    return this.undoIfThrows(() => {
      const revision = this.usableRevision(commit)
      for (const [earlier, earlierInput] of after) {
        // A command that only some members know would give them different answers.
        if (!executor.active.operations.has(earlier))
          throw new UnknownOperationError(`not all members know the command '${earlier}'`)
        this.runCommand(earlier, earlierInput, commit, [])
      }
      const name = nameOf(commit.operation)
      const { handler } = operationOf(revision, name, true)
      const invocation = { store, position: commit, session: commit.session.id, tracksSession: false, effects: undefined }
      const result = revision.context.call(handler, input, invocation, name)
      store.undo()
      return result
    })
  }

  private fire(commit: Commit<FireTimer>): void {
    const { name, key, attempts, failedSince } = commit.operation
    this.timers.cancel(name, key)
    try {
      this.change(maxSteps, (effects) => {
        const revision = this.usableRevision(commit)
        const handler = name === '' ? revision.onSessionEnd : revision.timers.get(name)
        if (handler === undefined && name !== '') throw new TypeError(`the definition has no timer ${name} any more`)
        this.store.delete(timerKey(name, key))
        if (handler !== undefined) this.hook(revision, handler, key, commit, name === '' ? Number(key) : 0, effects)
        this.refuseGrowthOverQuota(0)
      })
    } catch (error) {
      if (stopsServer(error)) throw error
      // A timer that is refused by the memory quota does not count as failed: the quota alarm already alerts the operator.
      const since = error instanceof QuotaError ? 0 : failedSince === 0 ? commit.timeOfDay : failedSince
      // Schedule the retry for a date, not after a delay: a pending delay makes an idle cluster log an entry each second.
      const at = commit.timeOfDay + Math.min(1_000 * 2 ** attempts, maxRetryMillis)
      this.timers.set(this.executor, new FireTimer(name, key, 0, attempts + 1, since), { at })
      if (failedSince === 0 && since !== 0)
        throw forLog(`${describeTimer(commit.operation)} of ${this.type.newest.name} has thrown, and will be tried again`, error)
    }
  }

  /** Schedules an ended session's `orSessionEnd` timers, then its `onSessionEnd`, to fire at once. The executor paces them. */
  private fireTimersOf(session: SessionId): void {
    const { timers, executor } = this
    for (const { operation } of timers.byOwner.get(session) ?? []) {
      if (this.endOfSession.shouldYield(session)) return
      const { name, key } = operation as FireTimer
      timers.set(executor, new FireTimer(name, key), { after: 1 })
    }
    if (this.store.data.delete(keyPrefixes.session + session))
      timers.set(executor, new FireTimer('', String(session)), { after: 1 })
  }

  private runCommand(name: string, input: unknown, commit: Commit<unknown>, effects: Effect[]): unknown {
    const { store } = this
    const revision = this.usableRevision(commit)
    const { handler, allowedOverQuota } = operationOf(revision, name, false)
    const [session, growthBefore] = [commit.session.id, store.growthBytes]
    const invocation = { store, position: commit, session, tracksSession: !allowedOverQuota, effects }
    const result = revision.context.call(handler, input, invocation, name)
    if (allowedOverQuota) this.refuseGrowthOverQuota(growthBefore)
    // Record in the replicated state that `onSessionEnd` is due for this session. The members' own session tracking can differ.
    else if (revision.onSessionEnd !== undefined && !store.data.has(keyPrefixes.session + session))
      store.set(keyPrefixes.session + session, true)
    return result
  }

  private hook(
    { context }: RunnableRevision,
    handler: AnyHandler,
    input: unknown,
    position: DatedPosition,
    session: SessionId,
    effects: Effect[],
  ): void {
    context.call(handler, input, { store: this.store, position, session, tracksSession: false, effects })
  }

  /** Runs a handler atomically: commits its writes, events and timers, or discards them if it throws. */
  private change<Result>(limit: number, run: (effects: Effect[]) => Result): Result {
    const { store, timers, executor } = this
    const effects: Effect[] = []
    store.begin(limit)
    try {
      const result = this.undoIfThrows(() => run(effects))
      store.keep()
      for (const effect of effects) {
        if (effect.kind === 'emit') this.subscribers.publish([effect.name, effect.value], effect.name)
        else if (effect.kind === 'set') timers.set(executor, effect.timer, effect.when)
        else timers.cancel(effect.name, effect.key)
      }
      return result
    } finally {
      // Report the steps to the executor. It uses them to pace timers, and to decide when to measure memory again.
      for (let step = Math.min(store.steps, limit); step > 0; step--) executor.consumeStep()
    }
  }

  /** @throws {CopycatError} with the outcome `not-applied`, or an error that stops the member. */
  private undoIfThrows<Result>(run: () => Result): Result {
    const { savepoint } = this.store
    try {
      return run()
    } catch (thrown) {
      const error = haltIfMachineDependent(thrown)
      if (stopsServer(error)) throw error
      this.store.undo(savepoint)
      if (!CopycatError.is(error)) throw ApplicationError.from(error, 'not-applied')
      throw error.outcome === 'not-applied' ? error : copyError(error, { outcome: 'not-applied' })
    }
  }

  /** The definition of the active code revision. @throws {CopycatError} when the state's migration to it has failed. */
  private usableRevision({ index }: DatedPosition): RunnableRevision {
    const { failedMigration } = this
    if (failedMigration === undefined) return this.type.needed(this.executor.active.revision, index)
    const { code, message } = migrationProblem(failedMigration)
    throw new CopycatError(code, message, { outcome: 'not-applied' })
  }

  /**
   * Whether upgrading this resource to the active code revision would run a migration. Commands upgrade first; queries cannot.
   */
  private isMigrationDue(): boolean {
    for (let next = this.executor.revision + 1; next <= this.executor.active.revision; next++) {
      const revision = this.type.find(next)
      if (revision === undefined || (revision.migrate ?? revision.repair) !== undefined) return true
    }
    return false
  }

  private refuseGrowthOverQuota(growthBefore: number): void {
    if (this.store.growthBytes > growthBefore && this.executor.isOverQuota)
      throw new QuotaError('the resource is over quota, and this call would make it larger: delete something first')
  }
}
