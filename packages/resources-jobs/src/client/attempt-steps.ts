import { LockLostError } from '@copycat/core'
import { trackLocks } from '@copycat/kit'
import { type Command, type ResultOf, UnknownOperationError } from '@copycat/protocol'
import { checkCallback, CopycatError } from '@copycat/utils'
import { limits } from '../formats/fields.ts'
import { stepLimitsAt } from '../formats/step-records.ts'
import { hasQueueRule, type QueueRule, revisionOf } from '../revisions.ts'
import type { StepKind } from '../workflow-types.ts'
import type { WorkerAssignment } from './assignments.ts'
import { checkName } from './job-options.ts'
import { decodeValue, encodeValue } from './job-values.ts'
import type { QueueConnection } from './queue-connection.ts'
import { ReplayOrder } from './replay-order.ts'
import { decodeStepError } from './step-errors.ts'
import type { StepOwner } from './step-owner.ts'
import type { StepPolicy } from './step-policy.ts'
import { StepReplay, type StoredOutcome } from './step-replay.ts'
import type { StepScopes } from './step-scopes.ts'
import { type CleanupEffects, StepStore } from './step-store.ts'
import { StepTries } from './step-tries.ts'
import { messageOf } from './thrown-value.ts'
import { StillWaiting } from './unsettled.ts'
import type { WorkerLog } from './worker-log.ts'

/** A step that the handler has called. */
export type StepCall<V> =
  | { readonly name: string; readonly fn: () => V | PromiseLike<V>; readonly kind: StepKind; readonly effects?: CleanupEffects }
  | { readonly name: string; readonly fn: (signal: AbortSignal) => V | PromiseLike<V>; readonly policy: StepPolicy }

/** The steps whose functions store them, by a command that they pass to `AttemptSteps.submit`. */
const storedByFunction: readonly StepKind[] = ['message', 'addChildren']

const ignore = (): void => undefined

/** Runs and stores the steps of one attempt, as its {@link StepReplay} decides. */
export class AttemptSteps {
  readonly replay: StepReplay
  readonly order: ReplayOrder = new ReplayOrder()
  readonly store: StepStore
  readonly tries: StepTries
  private readonly owner: StepOwner
  private readonly queue: QueueConnection
  private readonly scopes: StepScopes
  private readonly isOrdered: boolean
  /** The running steps, by name. The promises never reject. */
  private readonly running = new Map<string, Promise<unknown>>()
  /** Resolves when the errors that the handler has acted on are stored. No step starts before that. */
  private storingErrors: Promise<void> | undefined

  constructor(owner: StepOwner, queue: QueueConnection, log: WorkerLog, scopes: StepScopes, assignment: WorkerAssignment) {
    this.owner = owner
    this.queue = queue
    this.scopes = scopes
    this.isOrdered = assignment.isOrdered === true
    this.replay = new StepReplay(owner, queue.context.serializer, assignment.steps, {
      reached: assignment.reached,
      parallel: assignment.parallel,
      retried: assignment.retried,
      maxSteps: stepLimitsAt(queue.client.revision).count,
    })
    this.store = new StepStore(owner, queue, log, this.replay)
    this.tries = new StepTries(owner, { queue, log }, this.replay, this.store)
  }

  /** Whether any step has started and not yet settled. */
  get isBusy(): boolean {
    return this.running.size > 0
  }

  /** Resolves when the running steps have settled. */
  async whenIdle(): Promise<void> {
    await Promise.all(this.running.values())
  }

  /** Runs a check of a step's arguments, and remembers its error as {@link misuse}. */
  validate<T>(check: () => T): T {
    try {
      return check()
    } catch (error) {
      this.scopes.refuse(this.owner, error)
      this.replay.misuse ??= { error }
      throw error
    }
  }

  onInterrupted(interruption: Error): void {
    this.tries.onInterrupted(interruption)
    this.store.onInterrupted()
  }

  /** Implements `Job.step`. */
  async run<V>(call: StepCall<V>): Promise<V> {
    const { name, fn } = call
    this.checkMayStart()
    const decision = this.validate(() => {
      checkName('step(name)', name)
      checkCallback('step(fn)', fn)
      return this.replay.decide(name)
    })
    if (decision.kind === 'refuse') throw decision.error
    if (decision.kind !== 'run') return this.repeat(decision)

    const { asks } = this.replay.progress
    const result = this.execute(call)
    this.running.set(name, result.then(ignore, ignore))
    let value: V
    try {
      value = await result
    } finally {
      this.running.delete(name)
      // A clean-up comes before the step that it undoes, and has no function that could ask whether this is a replay.
      if (!('effects' in call)) this.replay.progress.onNewStepEnded(asks)

      // The function starts at once, as in the first attempt, but must not win a race against a stored outcome.
      if (this.order.isBusy) {
        await this.order.turnOf(Infinity)
        this.replay.onHeldBack(name)
      }
    }

    this.replay.onReturned(name)
    return value
  }

  /**
   * Sends a command of a step until it is answered, or the attempt is interrupted. No handler can catch a refusal for good.
   * @param overQuota is sent instead if a quota refuses the command.
   */
  async submit<C extends Command<unknown>>(name: string, command: C, overQuota?: C): Promise<ResultOf<C>> {
    const answer = this.queue.submitWithRetry(command, true).catch((error: unknown) => {
      if (overQuota === undefined || !CopycatError.is(error, 'COPYCAT_QUOTA')) throw error
      return this.queue.submitWithRetry(overQuota, true)
    })
    this.store.delayReportUntil(answer)
    await this.whenAnswered(answer)

    return answer.catch((error: unknown) => {
      throw this.refusalOf(name, error)
    })
  }

  /** Waits until a call has settled. @throws (rejects) the interruption, so that no handler hangs on an unreachable cluster. */
  async whenAnswered(answer: Promise<unknown>): Promise<void> {
    await this.store.untilInterrupted(answer.then(ignore, ignore))
    if (this.owner.interruption !== undefined) throw this.owner.interruption
  }

  private refusalOf(name: string, error: unknown): unknown {
    if (CopycatError.is(error, 'COPYCAT_TOO_LARGE') || CopycatError.is(error, 'COPYCAT_APPLICATION'))
      return this.replay.fail(name, `was refused: ${messageOf(error)}`, { cause: error })

    // This includes a quota. Waiting for room could last for ever, because the outcomes of the job's family may be what fills it.
    this.replay.misuse ??= { error }
    return error
  }

  private lost(): Error {
    return this.owner.interruption ?? new LockLostError(`this worker has lost ${this.owner.description}`)
  }

  private checkMayStart(): void {
    this.owner.checkRunning()
    if (this.replay.failure !== undefined) throw this.replay.failure
    if (this.replay.misuse !== undefined) throw this.replay.misuse.error
  }

  private async repeat<V>(outcome: StoredOutcome): Promise<V> {
    const { kind, stored } = outcome
    // A value that this release cannot decode must not look like a failure of the step, or its fallback would run.
    const decoded = this.validate(() => decodeValue<V>(this.queue.context, stored.value))
    if (this.isOrdered) {
      await this.order.turnOf(this.validate(() => this.replay.rankOf(outcome, kind === 'throw' ? String(decoded) : undefined)))
    } else if (kind === 'throw') {
      // Steps that are called together with this one do not follow its error.
      await Promise.resolve()
    }

    if (kind === 'return') {
      this.replay.onReturned(stored.name)
      return decoded
    }

    const { serializer } = this.queue.context
    const onDroppedRead = (field: string): void => this.onDroppedRead(stored.name, field)
    const error = this.validate(() => decodeStepError(String(decoded), serializer, onDroppedRead))
    this.replay.onErrorReplayed(stored, error, String(decoded))
    throw error
  }

  /** Without the field, the handler could take another branch than it did when the step failed. */
  private onDroppedRead(name: string, field: string): void {
    if (this.owner.isOver) return

    const problem = `failed in an earlier attempt, and the handler reads '${field}' of its error, which was not stored`
    const error = this.replay.fail(name, `${problem}. Catch the error inside the step, and return what the handler needs`)
    this.scopes.refuse(this.owner, error)
    throw error
  }

  private async execute<V>(call: StepCall<V>): Promise<V> {
    const { owner, replay, order } = this
    const { name } = call
    if ('policy' in call) this.require('stepAttempts', 'a step can have options')

    // Steps that are called together with a stored one do not follow its error.
    const { unsettled } = replay
    if (unsettled !== undefined) {
      this.storingErrors = this.settleErrors(unsettled, name, this.storingErrors)
      await this.storingErrors
      this.checkMayStart()
    }

    this.store.onStarted(name, 'policy' in call ? 'step' : call.kind)
    if ('policy' in call)
      return this.storeValue(
        name,
        await this.tries.run(name, call.policy, (signal) => this.callInside(call, () => call.fn(signal))),
      )

    let value: V
    try {
      value = await this.callInside(call, call.fn)
    } catch (error) {
      // The other branches are only a little behind in their replay, and their next steps must not make this error final.
      if (order.isHalfway) await order.turnOf(Infinity)
      throw owner.isPaused || error instanceof StillWaiting ? error : replay.onThrown(name, error, owner.interruption)
    }

    return storedByFunction.includes(call.kind) ? value : this.storeValue(name, value, call.effects)
  }

  /** A lock that the function takes is its own affair, and keeps no later wait from suspending the job. */
  private callInside<V>(call: StepCall<V>, fn: () => V | PromiseLike<V>): Promise<V> {
    const { owner } = this
    const run = (): Promise<V> => this.scopes.run(owner, () => trackLocks(fn))
    return owner.trace === undefined ? run() : owner.trace.runStep(call.name, 'policy' in call ? 'step' : call.kind, run)
  }

  /** Fails the attempt unless the cluster has switched to the revision of a rule. */
  require(rule: QueueRule, feature: string): void {
    this.validate(() => {
      if (!hasQueueRule(this.queue.client.revision, rule))
        throw new UnknownOperationError(`${feature} only after the cluster has switched to revision ${revisionOf(rule)}`)
    })
  }

  /** Before the step `next` starts, checks the path after replayed errors, and stores the errors of the `failed` steps. */
  private async settleErrors(failed: readonly string[], next: string, earlier: Promise<void> | undefined): Promise<void> {
    const { context } = this.queue

    // Within this turn of the event loop, an uncaught error ends the handler, and parallel branches finish their replay.
    await Promise.all([earlier, new Promise<void>((resolve) => context.after(0, resolve))])
    this.checkMayStart()
    this.replay.checkPath()
    if (this.owner.isReleased) return

    const errors = this.replay.errorsToStore(failed)
    if (errors.length === 0) return

    // One command stores them all, because a replay needs every one of them to reach `next`.
    const steps = errors.map(({ name, encoded }) => ({ name, value: encodeValue(context, encoded, 'its error'), next }))
    const isStored = await this.store.store(steps)
    if (!isStored) throw this.lost()

    for (const { name } of errors) this.replay.onErrorStored(name)
  }

  /** Stores a step's value, and returns it as later attempts will see it. */
  private async storeValue<V>(name: string, value: V, effects?: CleanupEffects): Promise<V> {
    const { context } = this.queue
    if (this.owner.isReleased) return value

    let encoded: string
    let decoded: V
    try {
      encoded = encodeValue(context, value, 'its value', limits.stepBytes)
      decoded = decodeValue<V>(context, encoded)
    } catch (error) {
      throw this.store.failAsNotStorable(name, error)
    }

    const isStored = await this.store.store([{ name, value: encoded, next: '' }], effects)
    // The effect that a clean-up undoes must not begin without it.
    if (!isStored && effects !== undefined) throw this.lost()
    return decoded
  }
}
