import { type EncodedResult, encodeResult, type Operation } from '@copycat/protocol'
import { unreadableResult } from '@copycat/protocol/internal'
import type { Position } from '@copycat/state-machine'
import { haltIfMachineDependent } from './machine-dependent-errors.ts'
import { timerSession } from './session-table.ts'
import type { SessionId } from '@copycat/utils'
import { LoggedCommit } from './entry-ledger.ts'
import type { StateMachineExecutorOptions } from './executor-options.ts'
import { decodeOperation, type Registration } from './handler-table.ts'
import type { MachineHooks } from './machine-hooks.ts'
import type { MachineParts } from './machine-parts.ts'
import type { MachineSnapshots } from './machine-snapshots.ts'
import { type Effects, type RunOnCopy, SnapshotChecks } from './snapshot-checks.ts'
import { checkOf, type EncodedPart } from './operation-check.ts'

/** Decodes commands, queries and timers, calls their handlers, and encodes the results. */
export class Dispatcher {
  private readonly parts: MachineParts
  private readonly hooks: MachineHooks
  private readonly snapshots: MachineSnapshots
  private readonly checks: SnapshotChecks | undefined
  /** Whether cleaned log entries must be tracked: for `compaction: 'entries'`, or for the option `onReleased`. */
  private readonly followsEntries: boolean

  constructor(parts: MachineParts, hooks: MachineHooks, snapshots: MachineSnapshots, options: StateMachineExecutorOptions) {
    this.parts = parts
    this.hooks = hooks
    this.snapshots = snapshots
    this.checks = options.determinismGuard && new SnapshotChecks(parts, snapshots)
    this.followsEntries = snapshots.live !== undefined || options.onReleased !== undefined
  }

  command(
    bytes: Uint8Array,
    start: number,
    end: number,
    position: Position,
    session: SessionId,
    runOnCopy?: RunOnCopy,
  ): EncodedResult {
    const { scope, handlers, revisions, serializer, timers, entries } = this.parts
    const registration = scope.isReplaying
      ? handlers.findKept(revisions.type, bytes)
      : handlers.findActive(revisions, { bytes, start, end, isQuery: false }, position.index)
    const operation = decodeOperation(registration, bytes, start, end, serializer)
    this.hooks.catchUp(position)

    const check = scope.isReplaying ? undefined : this.checks?.watch(registration.description, runOnCopy)
    let effects: Effects

    registration.lastIndex = position.index
    const commit = this.commitOf(operation, position, session)
    this.snapshots.live?.addCommand(position, session, bytes.subarray(start, end))
    scope.enter(position)
    timers.work.begin()

    try {
      const result = this.encodeResult(registration, scope.handle(registration, commit))
      this.supersedeBy(registration, commit)
      if (check !== undefined) effects = { result, events: scope.events }
      scope.sendEvents()

      const { audited, operation: name } = registration.type
      const action = audited === true ? name : audited
      if (typeof action === 'string' && !scope.isReplaying) scope.host.audit?.(action, '', revisions.type, session)
      return result
    } catch (error) {
      entries.onFailed(commit)
      throw haltIfMachineDependent(error)
    } finally {
      scope.leave()
      this.snapshots.invalidate()
      check?.(effects)
    }
  }

  query(bytes: Uint8Array, start: number, end: number, position: Position, session: SessionId): EncodedResult {
    const { scope, handlers, revisions, serializer } = this.parts
    const registration = handlers.findActive(revisions, { bytes, start, end, isQuery: true }, undefined)
    const commit = this.commitOf(decodeOperation(registration, bytes, start, end, serializer), position, session)

    const check = this.checks?.watchQuery(registration.description)
    try {
      const result = encodeResult(registration.type, scope.handle(registration, commit), serializer)
      check?.()
      return result
    } catch (error) {
      throw haltIfMachineDependent(error)
    }
  }

  /**
   * Decodes a transaction's operation and runs its `check`.
   * @returns its subject (conflict key).
   * @throws as the check does.
   */
  check(part: EncodedPart, position: Position, session: SessionId): string | undefined {
    const { machine, scope, handlers, revisions, serializer } = this.parts
    const entry = part.isLogged ? position.index : undefined
    const check = checkOf(handlers.findActive(revisions, part, entry), machine, revisions, entry)
    const operation = decodeOperation(check, part.bytes, part.start, part.end, serializer)

    // The check must see the code revision at which the command will run.
    if (!part.isQuery) this.hooks.catchUp(position)

    try {
      const subject = scope.handle(check, this.commitOf(operation, position, session))
      return typeof subject === 'string' || typeof subject === 'number' ? String(subject) : undefined
    } catch (error) {
      throw haltIfMachineDependent(error)
    }
  }

  fire(operation: Operation<unknown>, position: Position): void {
    const { scope, handlers, timers, entries } = this.parts
    const registration = handlers.ofInstance(operation)!
    this.hooks.catchUp(position)
    registration.lastIndex = position.index

    const commit = new LoggedCommit(timers.dated(position), timerSession, operation, entries)
    // A timer has no log entry of its own, so it must not clean the entry at this index, which is another operation.
    commit.keepEntry()

    this.snapshots.live?.onTimerFire(position.time, position.index)
    scope.enter(position)
    try {
      scope.handle(registration, commit)
      this.supersedeBy(registration, commit)
      scope.sendEvents()
    } catch (error) {
      throw haltIfMachineDependent(error)
    } finally {
      scope.leave()
      this.snapshots.invalidate()
    }
  }

  private commitOf(operation: Operation<unknown>, position: Position, session: SessionId): LoggedCommit<Operation<unknown>> {
    const { timers, sessions, entries } = this.parts
    return new LoggedCommit(timers.dated(position), sessions.find(session), operation, entries)
  }

  private supersedeBy({ supersedes }: Registration, commit: LoggedCommit<Operation<unknown>>): void {
    const key = this.followsEntries ? supersedes?.(commit.operation) : undefined
    if (key !== undefined) this.parts.entries.onApplied(commit, key)
  }

  private encodeResult({ type }: Registration, result: unknown): EncodedResult {
    try {
      return encodeResult(type, result, this.parts.serializer)
    } catch (error) {
      throw unreadableResult(error)
    }
  }
}
