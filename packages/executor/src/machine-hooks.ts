import type { HealthProblem, StateSummary } from '@copycat/protocol'
import type { ClientSession, DatedPosition, Position } from '@copycat/state-machine'
import { type SessionEnd, stopsServer } from '@copycat/state-machine/runtime'
import { haltIfMachineDependent } from './machine-dependent-errors.ts'
import { formatValue, type SessionId } from '@copycat/utils'
import { isBuiltIn } from './built-in.ts'
import type { StateMachineExecutorOptions } from './executor-options.ts'
import type { MachineParts } from './machine-parts.ts'
import type { MachineSnapshots } from './machine-snapshots.ts'

/** Calls the methods of a state machine other than its handlers. Their errors are reported, and not thrown. */
export class MachineHooks {
  /** Whether a resource hears of exactly the sessions in {@link owningSessions}, rather than those that sent it a command. */
  readonly listsOwners: boolean
  private readonly parts: MachineParts
  private readonly snapshots: MachineSnapshots
  private readonly options: StateMachineExecutorOptions
  /** Whether an error of `owningSessions()` was reported. It would come again with each session's end. */
  private hasReportedOwners = false

  constructor(parts: MachineParts, snapshots: MachineSnapshots, options: StateMachineExecutorOptions) {
    this.parts = parts
    this.snapshots = snapshots
    this.options = options
    this.listsOwners = parts.machine.owningSessions !== undefined && !isBuiltIn(parts.machine)
  }

  /** Whether the state machine has a hook for new sessions. */
  get hasRegisterHook(): boolean {
    return this.parts.machine.onRegister !== undefined
  }

  /** Whether the state machine has a hook for sessions that end or lose their connection. */
  get hasSessionEndHook(): boolean {
    const { onUnregister, onExpire, onClose, onConnectionChange } = this.parts.machine
    return (onClose ?? onExpire ?? onUnregister ?? onConnectionChange) !== undefined
  }

  /** Whether the state machine implements `onClockStepBack`. */
  get hasClockHook(): boolean {
    return this.parts.machine.onClockStepBack !== undefined
  }

  /** Whether the state machine has deadlines that also pass while the cluster is off. */
  get hasDowntimeHook(): boolean {
    return this.parts.scope.activeDowntimeHooks.length > 0
  }

  /** The result of the state machine's `owningSessions()`, or `unknown` if that fails. Undefined: it has no such method. */
  get owningSessions(): readonly SessionId[] | 'unknown' | undefined {
    try {
      const owners = this.parts.machine.owningSessions?.()
      return owners ? [...owners].map(checkOwner) : undefined
    } catch (error) {
      // Members ask at different times, so the error must not reach the entry that is being applied.
      const failure = haltIfMachineDependent(error)
      if (stopsServer(failure) || !this.hasReportedOwners) this.report(failure)

      this.hasReportedOwners = true
      return 'unknown'
    }
  }

  /** False only if `owningSessions()` returns a list without this session. A bug there must not keep hooks from cleaning up. */
  mayBeOwner(id: SessionId): boolean {
    const owners = this.owningSessions
    return owners === undefined || owners === 'unknown' || owners.includes(id)
  }

  /** Whether the state machine says that only `force` may delete it. */
  get isHeld(): boolean {
    return this.parts.machine.isHeld?.() === true
  }

  /** The result of the state machine's `summarize()`. If that throws, the summary is empty, and a warning is logged. */
  get summary(): StateSummary {
    try {
      return this.parts.machine.summarize?.() ?? { counts: {} }
    } catch (error) {
      const reason = formatValue(error instanceof Error ? error.message : error, 200)
      this.parts.scope.host.warn?.(
        `summarize() of ${this.parts.machine.constructor.name} threw ${reason}, so operators see no summary`,
      )
      return { counts: {} }
    }
  }

  /** The result of the state machine's `problems()`. Undefined: it has no such method. */
  get reported(): readonly HealthProblem[] | undefined {
    try {
      return this.parts.machine.problems?.()
    } catch {
      // A bug in `problems()` must not stop the server.
      return []
    }
  }

  /** Runs code that may change the state outside of a handler. */
  run(name: string, position: Position, hook: (position: DatedPosition) => void): void {
    const { scope, timers } = this.parts
    scope.enter(position)
    timers.work.begin()

    try {
      scope.callHook(name, hook, position)
      scope.sendEvents()
    } catch (error) {
      this.report(haltIfMachineDependent(error))
    } finally {
      scope.leave()
      this.snapshots.invalidate()
    }
  }

  /** Upgrades the state machine to its next code revision. */
  upgrade(position: Position): void {
    const { machine, entries, scope } = this.parts
    const revision = ++entries.revision

    this.snapshots.live?.addUpgrade(position, revision)
    this.run('onRevision', position, (dated) => machine.onRevision?.(revision, dated))
    if (!scope.isReplaying) this.options.onUpgraded?.(revision)
  }

  /** Upgrades the state machine to the active revision. That precedes each command, timer and hook. */
  catchUp(position: Position): void {
    while (this.isBehind) this.upgrade(position)
  }

  clockSteppedBack(position: Position): void {
    if (!this.hasClockHook || this.parts.timers.size === 0) return

    this.catchUp(position)
    this.run('onClockStepBack', position, (dated) => this.parts.machine.onClockStepBack?.(dated))
  }

  downtimePassed(millis: number, position: Position): void {
    if (!this.hasDowntimeHook || this.parts.timers.size === 0) return

    this.catchUp(position)
    for (const hook of this.parts.scope.activeDowntimeHooks) this.run('onDowntime', position, (dated) => hook(millis, dated))
  }

  sessionRegistered(session: ClientSession, position: Position): void {
    if (!this.hasRegisterHook) return

    this.catchUp(position)
    this.snapshots.live?.addRegistration(position, session.id)
    this.run('onRegister', position, (dated) => this.parts.machine.onRegister?.(session, dated))
  }

  connectionChanged(id: SessionId, isConnected: boolean, position: Position): void {
    const { machine, sessions } = this.parts
    if (machine.onConnectionChange === undefined) return

    const session = sessions.find(id)
    this.catchUpForOwner(id, position)
    this.run('onConnectionChange', position, (dated) => machine.onConnectionChange?.(session, isConnected, dated))
  }

  sessionEnded(session: ClientSession, end: SessionEnd, position: Position): void {
    const { machine } = this.parts
    this.catchUpForOwner(session.id, position)

    for (const name of [end === 'closed' ? 'onUnregister' : 'onExpire', 'onClose'] as const)
      if (machine[name] !== undefined) this.run(name, position, (dated) => machine[name]?.(session, dated))

    this.snapshots.live?.addEnd(position, session.id, end)
    this.snapshots.invalidate()
  }

  /** Notifies the state machine that its resource was deleted, and cancels its timers. Call nothing else after this. */
  deleted(position: Position): void {
    const { machine, timers } = this.parts
    this.catchUp(position)
    if (machine.onDelete !== undefined) this.run('onDelete', position, (dated) => machine.onDelete?.(dated))
    timers.clear()
  }

  /** Reports the error of a hook or a timer, or rethrows one that must stop the server. */
  report(error: unknown): void {
    if (stopsServer(error)) throw error
    if (!this.parts.scope.isReplaying) this.options.onTimerError?.(error)
  }

  private get isBehind(): boolean {
    const { entries, revisions, scope } = this.parts
    return entries.revision < revisions.revision && !scope.isReplaying
  }

  /** If the session owns nothing here, only some replicas run its hooks, so they must not trigger a code revision upgrade. */
  private catchUpForOwner(id: SessionId, position: Position): void {
    if (this.isBehind && this.hasSessionEndHook && this.mayBeOwner(id)) this.catchUp(position)
  }
}

/** A list from `Object.keys()` has strings, which would match no session and could not be written to a snapshot. */
function checkOwner(id: SessionId): SessionId {
  if (Number.isSafeInteger(id) && id >= 0) return id
  throw new TypeError(`owningSessions() must list session ids, which are numbers, but it listed ${formatValue(id, 50)}`)
}
