import { LockLostError } from '@copycat/core'
import type { Command, ResultOf } from '@copycat/protocol'
import { checkCallback, ConfigurationError, CopycatError, isError } from '@copycat/utils'
import { UnrecoverableError } from '../errors.ts'
import { limits } from '../formats/fields.ts'
import { type Step, wakeUpStep } from '../formats/job-records.ts'
import { type AttemptId, SaveSteps } from '../formats/worker-operations.ts'
import { checkName } from './job-options.ts'
import { decodeValue, encodeValue } from './job-values.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { StepScopes } from './step-scopes.ts'
import type { WorkerLog } from './worker-log.ts'
import { copyStepError, decodeStepError, encodeStepError, findError } from './step-errors.ts'
import { storedErrorOf } from './thrown-value.ts'
import { decodeError } from '../formats/stored-error.ts'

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

/**
 * Runs and stores the steps of one attempt. A step's error is stored once the handler goes on to another step, because a later
 * attempt must not run both a step and its fallback. design/jobs.md explains the rules.
 */
export class AttemptSteps {
  /** Set once a step could not be stored or broke a rule. The job then fails, even if the handler catches it. */
  failure: UnrecoverableError | undefined
  /** Set once a step was called with invalid arguments. The attempt then fails, even if the handler catches the error. */
  misuse: { readonly error: unknown } | undefined
  /** Resolves when no step is waiting to be stored any more. The attempt's report is sent only after that. */
  saving: Promise<unknown> | undefined
  private readonly owner: StepOwner
  private readonly queue: QueueConnection
  private readonly log: WorkerLog
  private readonly scopes: StepScopes
  private readonly stored: ReadonlyMap<string, Step>
  /** The names of the steps that were stored before the job was last promoted. */
  private readonly awakened: ReadonlySet<string>
  private readonly names = new Set<string>()
  /** The steps that the job will have once those of this attempt are stored. */
  private count: number
  /** The running steps, by name. The promises never reject. */
  private readonly running = new Map<string, Promise<unknown>>()
  /** One resolver for each call of {@link untilInterrupted} that is waiting. */
  private readonly waits = new Set<() => void>()
  /** The errors that are not stored, by the name of their step. The next attempt would run these steps again. */
  private readonly openErrors = new Map<string, unknown>()
  /** For each error that the handler has got from a step of this attempt: its stored form, and what the step threw. */
  private readonly sources = new Map<unknown, { readonly encoded: string; readonly original: unknown }>()
  /** The stored errors that the handler has received, by the name of their step. */
  private readonly finalErrors = new Map<string, unknown>()
  /** The steps that once followed a replayed error, and that the handler has yet to call. Each maps to the failed step. */
  private readonly expected = new Map<string, string>()
  /** Resolves when the errors that the handler has acted on are stored. No step starts before that. */
  private storingErrors: Promise<void> | undefined

  constructor(owner: StepOwner, queue: QueueConnection, log: WorkerLog, scopes: StepScopes, stored: readonly Step[]) {
    this.owner = owner
    this.queue = queue
    this.log = log
    this.scopes = scopes
    this.stored = new Map(stored.map((step) => [step.name, step]))
    this.count = stored.length

    const lastWakeUp = stored.findLastIndex(({ name }) => name === wakeUpStep.name)
    this.awakened = new Set(stored.slice(0, lastWakeUp + 1).map(({ name }) => name))
  }

  /** Whether `promote` has ended the sleep with this name. */
  isAwakened(name: string): boolean {
    return this.awakened.has(name)
  }

  /** Whether any step has started and not yet settled. */
  get isBusy(): boolean {
    return this.running.size > 0
  }

  /** Resolves when the running steps have settled. */
  async whenIdle(): Promise<void> {
    await Promise.all(this.running.values())
  }

  /** Whether a step has thrown this, and would run again in the next attempt. */
  isOpenError(thrown: unknown): boolean {
    return [...this.openErrors.values()].includes(thrown)
  }

  /** What a step really threw, if the handler has passed on its copy unchanged. Logs and `onFailed` then lose nothing. */
  originalOf(thrown: unknown): unknown {
    const source = this.sources.get(thrown)
    if (source === undefined) return thrown

    const { serializer } = this.queue.context
    const unchanged = copyStepError(source.encoded, serializer, source.original)
    return encodeStepError(thrown, serializer) === encodeStepError(unchanged, serializer) ? source.original : thrown
  }

  /** Fails the job if the handler has thrown a stored error, and another attempt could only do the same. */
  failIfFinal(thrown: unknown): void {
    const name = findError(this.finalErrors, thrown)
    if (name === undefined || this.openErrors.size > 0) return

    const problem = `failed (${messageOf(this.finalErrors.get(name))}), and is not retried because another step has followed it`
    this.fail(name, `${problem}. To try again, add a new job, because retry() keeps stored errors`, { cause: thrown })
  }

  /** Fails the job if a replayed error has led the handler to another step than the original error did. */
  failIfDiverged(): void {
    const [unmet] = this.expected
    if (unmet === undefined) return

    const [next, name] = unmet
    const advice = 'Decide only by the data of the job and by what its steps return or throw'
    this.fail(name, `failed earlier and was followed by '${next}', but the handler now takes another path. ${advice}`)
  }

  /** A handler that snoozes because of a stored error would get that error and snooze for ever. */
  checkMaySnooze(): void {
    const [name] = this.finalErrors.keys()
    if (name === undefined || this.scopes.mayBeInside(this.owner)) return

    throw this.fail(name, 'has a stored error, so the job could snooze for ever. Call snooze() inside a step, or use sleep()')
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
      this.misuse ??= { error }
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
    this.validate(() => {
      checkName('step(name)', name)
      checkCallback('step(fn)', fn)
      if (this.names.has(name)) throw new ConfigurationError('step(name)', name, 'must be unique among the steps of this attempt')
    })
    this.names.add(name)
    this.expected.delete(name)

    const stored = this.stored.get(name)
    if (stored !== undefined) return this.replay(stored)

    if (this.count >= limits.steps)
      throw this.fail(name, `was not run, because a job can have at most ${limits.steps} steps. Split the work into several jobs`)
    this.count += 1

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
      return this.fail(name, `was refused: ${messageOf(error)}`, { cause: error })

    // This includes a quota. Waiting for room could last for ever, because the outcomes of the job's family may be what fills it.
    this.misuse ??= { error }
    return error
  }

  /** Makes the job fail at the end of this attempt, and returns the error for the handler. */
  fail(name: string, problem: string, options?: ErrorOptions): UnrecoverableError {
    this.failure ??= new UnrecoverableError(`step '${name}' of ${this.owner.description} ${problem}`, options)
    return this.failure
  }

  private checkMayStart(): void {
    this.owner.checkRunning()
    if (this.failure !== undefined) throw this.failure
    if (this.misuse !== undefined) throw this.misuse.error
  }

  private async replay<V>({ name, value, next }: Step): Promise<V> {
    // A value that this release cannot decode must not look like a failure of the step, or its fallback would run.
    const decoded = this.validate(() => decodeValue<V>(this.queue.context, value))
    if (next === '') return decoded

    // Steps that are called together with this one do not follow its error.
    await Promise.resolve()

    const { serializer } = this.queue.context
    const error = this.validate(() => decodeStepError(String(decoded), serializer, (field) => this.onDroppedRead(name, field)))
    this.finalErrors.set(name, error)
    if (!this.names.has(next)) this.expected.set(next, name)
    throw error
  }

  /** Without the field, the handler could take another branch than it did when the step failed. */
  private onDroppedRead(name: string, field: string): void {
    if (this.owner.isOver) return

    const problem = `failed in an earlier attempt, and the handler reads '${field}' of its error, which was not stored`
    const error = this.fail(name, `${problem}. Catch the error inside the step, and return what the handler needs`)
    this.scopes.refuse(this.owner, error)
    throw error
  }

  private async execute<V>(name: string, fn: () => V | PromiseLike<V>, isStoredByFn: boolean): Promise<V> {
    if (this.openErrors.size > 0 || this.expected.size > 0) {
      this.storingErrors = this.settleErrors([...this.openErrors.keys()], name, this.storingErrors)
      await this.storingErrors
      this.checkMayStart()
    }

    let value: V
    try {
      value = await this.scopes.run(this.owner, fn)
    } catch (error) {
      if (this.owner.isPaused) throw error

      const copy = this.isOwnError(error) ? error : this.copyOf(error)
      this.openErrors.set(name, copy)
      throw copy
    }

    return isStoredByFn ? value : this.storeValue(name, value)
  }

  /** Whether Copycat has stopped the step. No step can follow then, so the error is never stored. */
  private isOwnError(error: unknown): boolean {
    return [this.owner.interruption, this.failure, this.misuse?.error].some((own) => own !== undefined && own === error)
  }

  /** The error with the class that a replay gives it. With the original, `instanceof` could pick another path now than then. */
  private copyOf(original: unknown): unknown {
    const { serializer } = this.queue.context
    const encoded = encodeStepError(original, serializer, this.finalErrors.size + this.openErrors.size)
    const copy = copyStepError(encoded, serializer, original)
    if (isError(copy) && isError(original)) copy.stack = original.stack ?? ''

    this.sources.set(copy, { encoded, original })
    return copy
  }

  /** Before the step `next` starts, checks the path after replayed errors, and stores the errors of the `failed` steps. */
  private async settleErrors(failed: readonly string[], next: string, earlier: Promise<void> | undefined): Promise<void> {
    const { context } = this.queue

    // Within this turn of the event loop, an uncaught error ends the handler, and parallel branches finish their replay.
    await Promise.all([earlier, new Promise<void>((resolve) => context.after(0, resolve))])
    this.checkMayStart()
    this.failIfDiverged()
    if (this.failure !== undefined) throw this.failure

    const names = failed.filter((name) => this.openErrors.has(name))
    if (names.length === 0 || this.owner.isReleased) return

    // One command stores them all, because a replay needs every one of them to reach `next`.
    const encode = (name: string): string =>
      encodeValue(context, this.sources.get(this.openErrors.get(name))!.encoded, 'its error')
    const isStored = await this.store(names.map((name) => ({ name, value: encode(name), next })))
    if (!isStored) throw this.owner.interruption ?? new LockLostError(`this worker has lost ${this.owner.description}`)

    for (const name of names) {
      this.finalErrors.set(name, this.openErrors.get(name))
      this.openErrors.delete(name)
    }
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
    if (this.failure !== undefined) throw this.failure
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
    return this.fail(name, problem, { cause })
  }
}

function messageOf(error: unknown): string {
  return decodeError(storedErrorOf(error)).message
}
