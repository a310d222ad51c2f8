import {
  ApplicationError,
  decodeResult,
  type EncodedResult,
  type Operation,
  operationTypeOf,
  Query,
  type ResultOf,
} from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import type { Scheduled, StateMachine } from '@copycat/state-machine'
import {
  capabilitiesAt,
  type ClockOffset,
  copycatCode,
  noClockOffset,
  type SessionEnd,
  stopsServer,
} from '@copycat/state-machine/runtime'
import {
  checkOptions,
  CopycatError,
  type Duration,
  type LogIndex,
  type OptionRules,
  type SessionId,
  toMilliseconds,
} from '@copycat/utils'
import { DeterminismGuard } from '../determinism-guard.ts'
import { operationBytes } from '../executor-snapshot.ts'
import { StateMachineExecutor } from '../state-machine-executor.ts'

/**
 * Options of {@link StateMachineTester}.
 * @inline
 */
export interface StateMachineTesterOptions {
  /** @default `new Serializer()` */
  readonly serializer?: Serializer
  /**
   * The state machine starts from this snapshot, which {@link StateMachineTester.snapshot} made.
   * @default it starts in its initial state, without sessions
   */
  readonly snapshot?: TestSnapshot
  /**
   * The active code revision at the start.
   * @default the `revision` of the machine's class, or else its highest `since`, or 1
   */
  readonly revision?: number
}

/** The replicated state of a {@link StateMachineTester} at one moment. */
export interface TestSnapshot {
  readonly index: LogIndex
  readonly time: number
  readonly clockOffset: ClockOffset
  readonly sessions: readonly SessionId[]
  /** Timers and state. Commands that are applied while you take the chunks do not show in them. */
  readonly chunks: Iterable<Uint8Array>
}

/** A client of the state machine under test. */
export interface TestSession {
  readonly id: SessionId
  readonly isOpen: boolean
  /** The events that it received, in order, each decoded by the serializer. */
  readonly events: readonly unknown[]
  /**
   * Applies a command as the next entry, or answers a query.
   * @throws {ApplicationError} when the handler throws, with the handler's error as `cause`.
   * @throws {HaltError} when the error would stop a server.
   */
  submit<O extends Operation<unknown>>(operation: O): ResultOf<O>
}

const optionRules: OptionRules<StateMachineTesterOptions> = { serializer: true, snapshot: true, revision: true }

/**
 * Runs a state machine without a cluster. Operations, results and events are encoded and decoded as on a server, and `advance`
 * moves logged time.
 *
 * The tester is stricter than a server: a handler fails if it reads a clock, draws a random number, or cleans an entry twice.
 */
export class StateMachineTester<M extends StateMachine = StateMachine> {
  readonly machine: M
  /** Indexes of the entries that were cleaned so far. */
  readonly released: readonly LogIndex[]
  /** Index of the last entry. */
  index: LogIndex = 0
  /** Logged time. */
  time = 1_000_000
  /** What `executor.isOverQuota` says. The tester does not reject any command because of it. */
  isOverQuota = false
  private clockOffset = noClockOffset
  private readonly serializer: Serializer
  private readonly executor: StateMachineExecutor
  private readonly sessions = new Map<SessionId, TesterSession>()
  private readonly errors: unknown[] = []

  constructor(machine: M, options: StateMachineTesterOptions = {}) {
    checkOptions(options, optionRules, 'new StateMachineTester(options)')

    this.machine = machine
    this.serializer = options.serializer ?? new Serializer()
    const released: LogIndex[] = []
    this.released = released

    this.executor = new StateMachineExecutor(machine, {
      serializer: this.serializer,
      host: {
        publish: (session, event) => this.sessions.get(session)?.received.push(event),
        isOverQuota: () => this.isOverQuota,
        checkFailed: (error) => this.errors.push(error),
      },
      // The handlers of a definition are never replayed, so they may read the clock.
      ...('~definition' in machine ? {} : { determinismGuard: new DeterminismGuard() }),
      onTimerError: (error) => this.errors.push(error),
      onReleased: (index) => released.push(index),
      onReleasedTwice: (index) => {
        throw new Error(`the commit of entry ${index} was cleaned or released a second time`)
      },
    })

    this.upgrade(options.revision ?? this.executor.revision)
    if (options.snapshot !== undefined) this.install(options.snapshot)
  }

  /** What `commit.timeOfDay` says now. It equals {@link time} until {@link setTimeOfDay} is called. */
  get timeOfDay(): number {
    return this.time + this.clockOffset.millis
  }

  /** The timers that will fire, in the order in which they are due. */
  get scheduled(): readonly Scheduled[] {
    return this.executor.scheduled()
  }

  /**
   * Registers a session.
   * @throws the error of `onRegister`; the session is registered anyway.
   */
  register(): TestSession {
    return this.applyEntry(() => {
      const session = new TesterSession(this.index, this.serializer, this.run)
      this.sessions.set(session.id, session)
      this.executor.sessionRegistered(session.id, this)
      return session
    })
  }

  /**
   * Ends a session as its client would.
   * @throws the first error of a hook, after all hooks have run.
   */
  unregister(session: TestSession): void {
    this.end(session, 'closed')
  }

  /**
   * Ends a session as the cluster would.
   * @throws the first error of a hook, after all hooks have run.
   */
  expire(session: TestSession): void {
    this.end(session, 'expired')
  }

  /** Finds an open session by its number, for example after a start from a snapshot. */
  session(id: SessionId): TestSession {
    const session = this.sessions.get(id)
    if (session?.isOpen !== true) throw new RangeError(`no session ${id} is open`)
    return session
  }

  /**
   * Moves logged time forward. Timers that become due fire.
   * @throws the first error of a timer, after all due timers have fired.
   */
  advance(duration: Duration): void {
    this.time += toMilliseconds('advance(duration)', duration)
    this.applyEntry(() => this.executor.advance(this.time, this.index))
  }

  /**
   * Sets the time of day without moving logged time, as an outage or a correction of the clocks does. Timers whose date has been
   * reached fire.
   * @throws as {@link advance}.
   */
  setTimeOfDay(timeOfDay: number): void {
    const isStepBack = timeOfDay - this.time < this.clockOffset.millis
    this.clockOffset = { millis: timeOfDay - this.time, since: this.time }
    this.executor.setClockOffset(this.clockOffset)

    this.applyEntry(() => {
      if (isStepBack) this.executor.clockSteppedBack({ index: this.index, time: this.time })
      this.executor.advance(this.time, this.index)
    })
  }

  /** Activates a code revision, as a cluster does. The state machine is upgraded before its next command, timer or hook. */
  upgrade(revision: number): void {
    const { type, code } = this.executor.revisions
    const copycat = { revision: copycatCode.revision, operations: new Map() }
    this.executor.activate(
      new Map([
        [type, capabilitiesAt(revision, code)],
        [copycatCode.type, copycat],
      ]),
    )
  }

  /** A hash of the state and the timers. Members of a cluster compare it. */
  stateHash(): number {
    return this.executor.stateHash()
  }

  /**
   * Captures the state as it is now.
   * @throws {CaptureError} when the field `state` holds something that is not plain data.
   */
  snapshot(): TestSnapshot {
    const sessions = [...this.sessions.values()].filter(({ isOpen }) => isOpen).map(({ id }) => id)
    return { index: this.index, time: this.time, clockOffset: this.clockOffset, sessions, chunks: this.executor.snapshot() }
  }

  private install({ index, time, clockOffset, sessions, chunks }: TestSnapshot): void {
    this.clockOffset = clockOffset
    this.executor.setClockOffset(clockOffset)
    this.time = time

    for (const id of sessions) {
      const session = new TesterSession(id, this.serializer, this.run)
      this.sessions.set(id, session)
    }
    this.executor.restoreSessions(sessions)

    this.index = index
    this.executor.install(chunks)
  }

  private end(session: TestSession, end: SessionEnd): void {
    const own = this.sessions.get(session.id)
    if (own === undefined || own !== session) throw new RangeError(`session ${session.id} belongs to another tester`)

    own.isOpen = false
    this.applyEntry(() => this.executor.sessionEnded(session.id, end, this))
  }

  private readonly run: RunOperation = (operation, session) => {
    if (!session.isOpen) throw new RangeError(`session ${session.id} has ended`)

    const type = operationTypeOf(operation)
    const bytes = operationBytes(operation, this.serializer)
    const apply = (): EncodedResult =>
      operation instanceof Query
        ? this.executor.query(bytes, 0, bytes.length, this, session.id)
        : this.applyEntry(() => this.executor.command(bytes, 0, bytes.length, this, session.id))

    try {
      const result = apply()
      return decodeResult(type, typeof result === 'string' ? latin1Bytes(result) : result, this.serializer)
    } catch (error) {
      if (stopsServer(error) || CopycatError.is(error)) throw error
      throw ApplicationError.from(error)
    }
  }

  /**
   * Applies the next entry.
   * @throws the first error of a timer or hook.
   */
  private applyEntry<T>(apply: () => T): T {
    this.index += 1
    const result = apply()

    const [error] = this.errors.splice(0)
    if (error instanceof Error) throw error
    if (error !== undefined) throw new Error('a timer or a session hook threw a value that is not an Error', { cause: error })
    return result
  }
}

type RunOperation = <O extends Operation<unknown>>(operation: O, session: TesterSession) => ResultOf<O>

function latin1Bytes(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0))
}

class TesterSession implements TestSession {
  readonly id: SessionId
  readonly received: Uint8Array[] = []
  isOpen = true
  private readonly serializer: Serializer
  private readonly run: RunOperation

  constructor(id: SessionId, serializer: Serializer, run: RunOperation) {
    this.id = id
    this.serializer = serializer
    this.run = run
  }

  submit<O extends Operation<unknown>>(operation: O): ResultOf<O> {
    return this.run(operation, this)
  }

  get events(): readonly unknown[] {
    return this.received.map((event) => this.serializer.readObject(event))
  }
}
