import { type CallOptions, EventType } from '@copycat/core'
import {
  booleanResult,
  callRules,
  type CommandType,
  countField,
  countResult,
  defineCommand,
  defineQuery,
  flagField,
  noField,
  noResult,
  notifyDeletion,
  optionalCountResult,
  plainResult,
  type QueryType,
} from '@copycat/kit'
import type { StateSummary } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import {
  type ClientSession,
  type Executor,
  SlicedStateMachine,
  type SnapshotInstallation,
  SnapshotList,
  SnapshotParts,
} from '@copycat/state-machine'
import { checkInteger, checkOptions, type InstanceTest, type LogIndex, type SessionId, shareClass } from '@copycat/utils'
import { CoordinationResource, type StrongReadOptions, strongReadRules } from './coordination-resource.ts'
import { BarrierBrokenError } from './errors.ts'
import type { AcquireOptions } from './permits/permit-resource.ts'
import { Waiters } from './waiters.ts'

/** The event for each waiting party at the end of a round. */
interface RoundEnd {
  readonly request: number
  /** Number of the round that has ended, from 1. */
  readonly round: number
  /** Why the round is broken. Undefined: all parties have arrived. */
  readonly broken: string | undefined
}

const passed = new EventType<RoundEnd>('passed')

/** Sets the number of parties; with `ifUnset`, only if no client has set it before. Returns the number afterwards. */
export const SetParties: CommandType<{ parties: number; ifUnset: boolean }, number> = defineCommand(
  'setParties',
  { parties: countField, ifUnset: flagField },
  countResult,
)

/** A party arrives with this request number. Returns the number of the round if this party completes it, or else undefined. */
export const Arrive: CommandType<number, number | undefined> = defineCommand('arrive', countField, optionalCountResult)

export const LeaveBarrier: CommandType<number> = defineCommand('leave', countField, noResult, { allowedOverQuota: true })

export const HasArrived: QueryType<number, boolean> = defineQuery('hasArrived', countField, booleanResult)

export const BarrierState: QueryType<void, readonly [parties: number, waiting: number]> = defineQuery(
  'state',
  noField,
  plainResult(),
)

/** The replicated state of a barrier: the number of parties, and those that have arrived. */
export class BarrierStateMachine extends SlicedStateMachine {
  static override readonly deterministic = true
  static readonly '~builtIn' = true

  private parties = 0
  private readonly arrived = new Waiters<Omit<RoundEnd, 'request'>>(
    (request, outcome) => passed.of({ request, ...outcome }),
    (session) => this.endRound(`session ${session} has ended`),
  )
  private executor: Executor | undefined
  private readonly parts = new SnapshotParts(
    new SnapshotList<number>(
      () => [this.parties],
      ([parties]) => {
        this.parties = parties!
      },
    ),
    this.arrived,
  )

  configure(executor: Executor): void {
    this.executor = executor
    this.arrived.configure(executor)

    executor.register(SetParties, ({ operation: { input } }) => {
      if (input.parties < 1) throw new RangeError('a barrier needs at least one party')

      if (this.parties === 0 || !input.ifUnset) this.parties = input.parties
      if (this.arrived.size >= this.parties) this.endRound(undefined)
      return this.parties
    })
    executor.register(Arrive, ({ operation, session, index }) => this.arrive(session.id, operation.input, index))
    executor.register(LeaveBarrier, ({ operation, session }) => {
      if (this.arrived.isWaiting(session.id, operation.input)) this.endRound(`a party of session ${session.id} stopped waiting`)
    })

    executor.register(HasArrived, ({ operation, session }) => this.arrived.has(session.id, operation.input))
    executor.register(BarrierState, () => [this.parties, this.arrived.size] as const)
  }

  override onClose({ id }: ClientSession): void {
    this.arrived.end(id)
  }

  override owningSessions(): Iterable<SessionId> {
    return this.arrived.sessions()
  }

  override summarize(): StateSummary {
    return { counts: { parties: this.parties, waiting: this.arrived.size } }
  }

  override onDelete(): void {
    notifyDeletion(this.executor!, this.owningSessions())
  }

  snapshot(): Iterable<Uint8Array> {
    return this.parts.snapshot()
  }

  *installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    yield* this.parts.installInSlices(chunks)
  }

  private arrive(session: SessionId, request: number, index: LogIndex): number | undefined {
    if (this.parties === 0) throw new RangeError('the barrier has no number of parties yet: call initialize() first')
    if (this.arrived.has(session, request)) return undefined

    if (this.arrived.size + 1 < this.parties) {
      this.arrived.add(session, request, index)
      return undefined
    }

    const { round } = this.arrived
    this.endRound(undefined)
    return round
  }

  private endRound(broken: string | undefined): void {
    this.arrived.release({ round: this.arrived.round, broken })
  }
}

/**
 * A barrier at which a fixed number of parties wait for each other, round after round. If a party cancels its wait or its session
 * ends, the round is broken: the calls of all other waiting parties reject. They may arrive again.
 *
 * @example
 * ```ts
 * const barrier = await copycat.create('/warmed-up', DistributedBarrier)
 * await barrier.initialize(3)
 * await barrier.await() // resolves when three callers are waiting
 * ```
 */
export class DistributedBarrier extends CoordinationResource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedBarrier')

  static readonly type = 'barrier'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new BarrierStateMachine()
  }

  /**
   * Sets the number of parties if no client has set it before. Returns the number. Every client may call it at startup. If the
   * stored number differs, it is kept, and a warning is logged. {@link setParties} changes it.
   */
  async initialize(parties: number, options?: CallOptions): Promise<number> {
    checkOptions(options, callRules, 'initialize(options)')
    checkInteger('initialize(parties)', parties, 1)

    const stored = await this.submit(new SetParties({ parties, ifUnset: true }), options)
    this.warnIfDifferent('parties', { stored, given: parties }, 'setParties')
    return stored
  }

  /**
   * Sets the number of parties, for all clients and for the current round. If at least that many are already waiting, they all
   * pass.
   */
  async setParties(parties: number, options?: CallOptions): Promise<void> {
    checkOptions(options, callRules, 'setParties(options)')
    checkInteger('setParties(parties)', parties, 1)
    await this.submit(new SetParties({ parties, ifUnset: false }), options)
  }

  /**
   * Arrives at the barrier and waits for the other parties. Resolves with the number of the round, from 1, when all have arrived.
   * @throws {BarrierBrokenError} if another party leaves first; {AbortedError} if the signal fires, and {TimeoutError} if the
   * timeout expires, which both break the round; {SessionExpiredError} if the session ends; {ApplicationError} before
   * {@link initialize}.
   */
  async await(options: AcquireOptions = {}): Promise<number> {
    checkOptions(options, callRules, 'await(options)')

    const request = this.nextRequest()
    return this.awaitEvent<RoundEnd, number>(
      {
        operation: 'await',
        type: passed,
        request,
        answer: ({ round, broken }) => {
          if (broken !== undefined) throw new BarrierBrokenError(`round ${round} of '${this.path}' is broken: ${broken}`)
          return round
        },
        ask: async (limits) => {
          const round = await this.submit(new Arrive(request), limits)
          return round === undefined ? undefined : { value: round }
        },
        isPending: () => this.submitWithRetry(new HasArrived(request)),
        // Never resend `Arrive`: if the round has ended meanwhile, the party would be counted in the next round.
        isKept: false,
        withdraw: () => this.submitRelease(new LeaveBarrier(request)),
      },
      options,
    )
  }

  /** Returns the number of parties, or 0 before {@link initialize}. */
  async parties(options?: StrongReadOptions): Promise<number> {
    checkOptions(options, strongReadRules, 'parties(options)')
    const [parties] = await this.submit(new BarrierState(), options)
    return parties
  }

  /** Returns the number of waiting parties. */
  async waiting(options?: StrongReadOptions): Promise<number> {
    checkOptions(options, strongReadRules, 'waiting(options)')
    const [, waiting] = await this.submit(new BarrierState(), options)
    return waiting
  }
}
