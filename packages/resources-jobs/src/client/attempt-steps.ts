import { LockLostError } from '@copycat/core'
import type { Command, ResultOf } from '@copycat/protocol'
import { checkCallback, CopycatError } from '@copycat/utils'
import type { UnrecoverableError } from '../errors.ts'
import { limits } from '../formats/fields.ts'
import type { Step } from '../formats/job-records.ts'
import { type AttemptId, SaveSteps } from '../formats/worker-operations.ts'
import { checkName } from './job-options.ts'
import { decodeValue, encodeValue } from './job-values.ts'
import type { QueueConnection } from './queue-connection.ts'
import { decodeStepError } from './step-errors.ts'
import { StepReplay } from './step-replay.ts'
import type { StepScopes } from './step-scopes.ts'
import { messageOf } from './thrown-value.ts'
import type { WorkerLog } from './worker-log.ts'

/** Milliseconds between two tries to store a step while the queue is over quota. */
const quotaRetryDelay = 1_000

/** What the steps use of their attempt. */
export interface StepOwner extends AttemptId {
  readonly description: string
  readonly interruption: Error | undefined
  readonly isReleased: boolean
  readonly isPaused: boolean
  readonly isOver: boolean
  /** Called when the cluster answers that the attempt is no longer active. */
  onLost(): void
  /** Throws if the attempt is interrupted, paused or over, so that no step may start. */
  checkRunning(): void
  /** Snoozes the job, and returns the error that stops the handler. */
  pauseFor(milliseconds: number, reason: string): Error
}

/** Runs and stores the steps of one attempt, as its {@link StepReplay} decides. */
export class AttemptSteps {
  readonly replay: StepReplay
  /** Resolves when no step is waiting to be stored any more. The attempt's report is sent only after that. */
  saving: Promise<unknown> | undefined
  private readonly owner: StepOwner
  private readonly queue: QueueConnection
  private readonly log: WorkerLog
  private readonly scopes: StepScopes
  /** The running steps, by name. The promises never reject. */
  private readonly running = new Map<string, Promise<unknown>>()
  /** One resolver for each call of {@link untilInterrupted} that is waiting. */
  private readonly waits = new Set<() => void>()
  /** Resolves when the errors that the handler has acted on are stored. No step starts before that. */
  private storingErrors: Promise<void> | undefined

  constructor(owner: StepOwner, queue: QueueConnection, log: WorkerLog, scopes: StepScopes, stored: readonly Step[]) {
    this.owner = owner
    this.queue = queue
    this.log = log
    this.scopes = scopes
    this.replay = new StepReplay(owner, queue.context.serializer, stored)
  }

  /** Whether any step has started and not yet settled. */
  get isBusy(): boolean {
    return this.running.size > 0
  }

  /** Resolves when the running steps have settled. */
  async whenIdle(): Promise<void> {
    await Promise.all(this.running.values())
  }

  /** Waits for a promise that never rejects, but only until the attempt is interrupted. */
  private untilInterrupted(done: Promise<unknown>): Promise<void> {
    return new Promise((resolve) => {
      if (this.owner.interruption !== undefined) return resolve()
      this.waits.add(resolve)
      void done.then(() => this.waits.delete(resolve)).then(() => resolve())
    })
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

  /** Lets the calls return that are waiting for the cluster, so that an interrupted handler can finish. Storing continues. */
  onInterrupted(): void {
    for (const end of this.waits) end()
  }

  /**
   * Implements `Job.step`.
   * @param isStoredByFn whether `fn` stores the step itself, by a command that it passes to {@link submit}.
   */
  async run<V>(name: string, fn: () => V | PromiseLike<V>, isStoredByFn: boolean): Promise<V> {
    this.checkMayStart()
    const decision = this.validate(() => {
      checkName('step(name)', name)
      checkCallback('step(fn)', fn)
      return this.replay.decide(name)
    })
    if (decision.kind === 'refuse') throw decision.error
    if (decision.kind !== 'run') return this.repeat(decision.kind, decision.stored)

    const result = this.execute(name, fn, isStoredByFn)
    this.running.set(name, Promise.allSettled([result]))
    try {
      return await result
    } finally {
      this.running.delete(name)
    }
  }

  /** Sends a command of a step until it is answered, or the attempt is interrupted. No handler can catch a refusal for good. */
  async submit<C extends Command<unknown>>(name: string, command: C): Promise<ResultOf<C>> {
    const answer = this.queue.submitWithRetry(command, true)
    this.saving = Promise.allSettled([this.saving, answer])
    await this.whenAnswered(answer)

    return answer.catch((error: unknown) => {
      throw this.refusalOf(name, error)
    })
  }

  /** Waits until a call has settled. @throws (rejects) the interruption, so that no handler hangs on an unreachable cluster. */
  async whenAnswered(answer: Promise<unknown>): Promise<void> {
    await this.untilInterrupted(Promise.allSettled([answer]))
    if (this.owner.interruption !== undefined) throw this.owner.interruption
  }

  private refusalOf(name: string, error: unknown): unknown {
    if (CopycatError.is(error, 'COPYCAT_TOO_LARGE') || CopycatError.is(error, 'COPYCAT_APPLICATION'))
      return this.replay.fail(name, `was refused: ${messageOf(error)}`, { cause: error })

    // This includes a quota. Waiting for room could last for ever, because the outcomes of the job's family may be what fills it.
    this.replay.misuse ??= { error }
    return error
  }

  private checkMayStart(): void {
    this.owner.checkRunning()
    if (this.replay.failure !== undefined) throw this.replay.failure
    if (this.replay.misuse !== undefined) throw this.replay.misuse.error
  }

  private async repeat<V>(kind: 'return' | 'throw', stored: Step): Promise<V> {
    // A value that this release cannot decode must not look like a failure of the step, or its fallback would run.
    const decoded = this.validate(() => decodeValue<V>(this.queue.context, stored.value))
    if (kind === 'return') return decoded

    // Steps that are called together with this one do not follow its error.
    await Promise.resolve()

    const { serializer } = this.queue.context
    const onDroppedRead = (field: string): void => this.onDroppedRead(stored.name, field)
    const error = this.validate(() => decodeStepError(String(decoded), serializer, onDroppedRead))
    this.replay.onErrorReplayed(stored, error)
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

  private async execute<V>(name: string, fn: () => V | PromiseLike<V>, isStoredByFn: boolean): Promise<V> {
    const { unsettled } = this.replay
    if (unsettled !== undefined) {
      this.storingErrors = this.settleErrors(unsettled, name, this.storingErrors)
      await this.storingErrors
      this.checkMayStart()
    }

    let value: V
    try {
      value = await this.scopes.run(this.owner, fn)
    } catch (error) {
      throw this.owner.isPaused ? error : this.replay.onThrown(name, error, this.owner.interruption)
    }

    return isStoredByFn ? value : this.storeValue(name, value)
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
    const isStored = await this.store(steps)
    if (!isStored) throw this.owner.interruption ?? new LockLostError(`this worker has lost ${this.owner.description}`)

    for (const { name } of errors) this.replay.onErrorStored(name)
  }

  /** Stores a step's value, and returns it as later attempts will see it. */
  private async storeValue<V>(name: string, value: V): Promise<V> {
    const { context } = this.queue
    if (this.owner.isReleased) return value

    let encoded: string
    let decoded: V
    try {
      encoded = encodeValue(context, value, 'its value', limits.stepBytes)
      decoded = decodeValue<V>(context, encoded)
    } catch (error) {
      throw this.failAsNotStorable(name, error)
    }

    await this.store([{ name, value: encoded, next: '' }])
    return decoded
  }

  /** Waits until the steps are stored or the attempt is interrupted, and returns whether they are stored. */
  private async store(steps: readonly Step[]): Promise<boolean> {
    let isStored = false
    const saved = this.save(steps).then((result) => {
      isStored = result
    })
    this.saving = Promise.all([this.saving, saved])

    await this.untilInterrupted(saved)
    if (this.replay.failure !== undefined) throw this.replay.failure
    return isStored
  }

  /** Sends steps until they are stored. A quota is waited out, because giving up would run them again. Never rejects. */
  private async save(steps: readonly Step[]): Promise<boolean> {
    const { owner, queue, log } = this
    const { name } = steps[0]!
    const subject = `step '${name}' of ${owner.description}`

    for (let tries = 1; ; tries++) {
      try {
        const isStored = await queue.submitWithRetry(new SaveSteps({ id: owner.id, token: owner.token, steps }), true)
        if (!isStored) owner.onLost()
        return isStored
      } catch (error) {
        if (owner.interruption !== undefined || owner.isReleased) {
          log.warn(`${subject} was not stored before the attempt was interrupted, so it may run again`, error)
          return false
        }
        if (!CopycatError.is(error, 'COPYCAT_QUOTA')) {
          this.failAsNotStorable(name, error)
          return false
        }

        if (tries === 1) log.warn(`${subject} cannot be stored yet, so the job is waiting: ${messageOf(error)}`)
        await new Promise<void>((resolve) => queue.context.after(quotaRetryDelay, resolve))
      }
    }
  }

  private failAsNotStorable(name: string, cause: unknown): UnrecoverableError {
    const problem = `ran but could not be stored (${messageOf(cause)}). Return only the plain data that the job needs`
    return this.replay.fail(name, problem, { cause })
  }
}
