import { checkCallback, ConfigurationError, CopycatError } from '@copycat/utils'
import { UnrecoverableError } from '../errors.ts'
import { limits } from '../formats/fields.ts'
import type { Step } from '../formats/job-records.ts'
import { type AttemptId, SaveStep } from '../formats/worker-operations.ts'
import { checkName } from './job-options.ts'
import { decodeValue, encodeValue } from './job-values.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { StepScopes } from './step-scopes.ts'
import type { WorkerLog } from './worker-log.ts'

/** Milliseconds between two tries to store a step while the queue is over quota. */
const quotaRetryDelay = 1_000

/** Microtasks within which a branch of a handler gets from one step to its next, if it awaits nothing else. */
const microtasksBetweenSteps = 100

/** What the steps use of their attempt. */
export interface StepOwner extends AttemptId {
  readonly description: string
  readonly interruption: Error | undefined
  readonly isReleased: boolean
  /** Called when the cluster answers that the attempt is no longer active. */
  lost(): void
}

/** Runs and stores the steps of one attempt. */
export class AttemptSteps {
  /** Set once a step could not be stored. The job then fails with this error, even if the handler catches it. */
  failure: UnrecoverableError | undefined
  /** Set once a step was called with invalid arguments. The attempt then fails, even if the handler catches the error. */
  misuse: { readonly error: unknown } | undefined
  /** The number of steps that this attempt has run successfully. */
  succeeded = 0
  /** Resolves when no step is waiting to be stored any more. The attempt's report is sent only after that. */
  saving: Promise<unknown> | undefined
  private readonly owner: StepOwner
  private readonly queue: QueueConnection
  private readonly log: WorkerLog
  private readonly scopes: StepScopes
  private readonly stored: ReadonlyMap<string, string>
  private readonly names = new Set<string>()
  /** The steps that the job will have once the running ones have succeeded. */
  private count: number
  /** The running steps, each by the value that {@link calls} had before it. The promises never reject. */
  private readonly running = new Map<number, Promise<void>>()
  /** One resolver for each call of {@link untilInterrupted} that is waiting. */
  private readonly waits = new Set<() => void>()
  /** The steps that have only just started, so that their functions cannot have got past their first `await`. */
  private readonly justStarted = new Set<number>()
  /** How many functions of steps are on the call stack. */
  private depth = 0

  constructor(owner: StepOwner, queue: QueueConnection, log: WorkerLog, scopes: StepScopes, stored: readonly Step[]) {
    this.owner = owner
    this.queue = queue
    this.log = log
    this.scopes = scopes
    this.stored = new Map(stored.map(({ name, value }) => [name, value]))
    this.count = stored.length
  }

  /** Whether any step has started and not yet settled. */
  get isBusy(): boolean {
    return this.running.size > 0
  }

  /** How many steps the handler has called, including those that an earlier attempt stored. */
  get calls(): number {
    return this.names.size
  }

  /** How many of the first {@link calls} may contain the code that is running now. */
  get enclosingCalls(): number {
    if (!this.scopes.isInside(this.owner)) return 0
    return this.depth > 0 ? this.calls : Math.min(this.calls, ...this.justStarted)
  }

  /** Whether an earlier attempt stored this step. */
  wasStored(name: string): boolean {
    return this.stored.has(name)
  }

  /**
   * Resolves when the steps have settled, and the handler has not gone on to call further ones.
   * @param skipped how many of the first {@link calls} not to wait for.
   * @param patience milliseconds to wait for a further step.
   */
  async whenIdle(skipped: number = 0, patience: number = 0): Promise<void> {
    for (let seen = -1; seen < this.calls;) {
      seen = this.calls
      for (const [call, settled] of this.running) if (call >= skipped) await settled
      if (patience > 0) await new Promise<void>((resolve) => this.queue.context.after(patience, resolve))
      for (let left = microtasksBetweenSteps; left > 0; left--) await Promise.resolve()
    }
  }

  /** Waits for a promise that never rejects, but only until the attempt is interrupted. */
  untilInterrupted(done: Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      if (this.owner.interruption !== undefined) return resolve()
      this.waits.add(resolve)
      void done.then(() => this.waits.delete(resolve)).then(() => resolve())
    })
  }

  /** Runs a check of a step's arguments, and remembers its error as {@link misuse}. */
  validate(check: () => void): void {
    try {
      check()
    } catch (error) {
      this.scopes.refuse(this.owner, error)
      this.misuse ??= { error }
      throw error
    }
  }

  /** Lets the calls return that are waiting for the cluster, so that an interrupted handler can finish. Storing continues. */
  interrupted(): void {
    for (const end of this.waits) end()
  }

  /** Implements `Job.step`. */
  async run<V>(name: string, fn: () => V | PromiseLike<V>): Promise<V> {
    if (this.failure !== undefined) throw this.failure
    this.validate(() => {
      checkName('name', name)
      checkCallback('fn', fn)
      if (this.names.has(name)) throw new ConfigurationError('name', name, 'must be unique among the steps of this attempt')
    })
    const call = this.calls
    this.names.add(name)
    const stored = this.stored.get(name)
    if (stored !== undefined) return decodeValue(this.queue.context, stored)
    if (this.count >= limits.steps)
      throw this.fail(name, `was not run, because a job can have at most ${limits.steps} steps. Split the work into several jobs`)
    this.count += 1
    let settled!: () => void
    this.running.set(call, new Promise((resolve) => (settled = resolve)))
    try {
      const result = await this.scopes.run(this.owner, () => this.start(call, fn))
      const value = await this.keep(name, result)
      this.succeeded += 1
      return value
    } catch (error) {
      this.count -= 1
      throw error
    } finally {
      this.running.delete(call)
      settled()
    }
  }

  private start<V>(call: number, fn: () => V): V {
    this.justStarted.add(call)
    void Promise.resolve().then(() => this.justStarted.delete(call))
    this.depth += 1
    try {
      return fn()
    } finally {
      this.depth -= 1
    }
  }

  /** Stores a step's value, and returns it as later attempts will see it. */
  private async keep<V>(name: string, value: V): Promise<V> {
    const { context } = this.queue
    if (this.owner.isReleased) return value
    let encoded: string
    let decoded: V
    try {
      encoded = encodeValue(context, value, 'its value', limits.stepBytes)
      decoded = decodeValue<V>(context, encoded)
    } catch (error) {
      throw this.notStorable(name, error)
    }
    const saved = this.save({ name, value: encoded })
    this.saving = Promise.all([this.saving, saved])
    await this.untilInterrupted(saved)
    if (this.failure !== undefined) throw this.failure
    return decoded
  }

  /** Sends a step until it is stored. A quota is waited out, because giving up would run the step again. Never rejects. */
  private async save(step: Step): Promise<void> {
    const { owner, queue, log } = this
    const subject = `step '${step.name}' of ${owner.description}`
    for (let tries = 1; ; tries++) {
      try {
        if (!(await queue.submitWithRetry(new SaveStep({ id: owner.id, token: owner.token, step }), true))) owner.lost()
        return
      } catch (error) {
        if (owner.interruption !== undefined || owner.isReleased)
          return log.warn(`${subject} was not stored before the attempt was interrupted, so it may run again`, error)
        if (!CopycatError.is(error, 'COPYCAT_QUOTA')) return void this.notStorable(step.name, error)
        if (tries === 1) log.warn(`${subject} cannot be stored yet, so the job is waiting: ${(error as Error).message}`)
        await new Promise<void>((resolve) => queue.context.after(quotaRetryDelay, resolve))
      }
    }
  }

  private notStorable(name: string, cause: unknown): UnrecoverableError {
    const reason = cause instanceof Error ? cause.message : String(cause)
    return this.fail(name, `ran but could not be stored (${reason}). Return only the plain data that the job needs`, {
      cause,
    })
  }

  private fail(name: string, problem: string, options?: ErrorOptions): UnrecoverableError {
    return (this.failure ??= new UnrecoverableError(`step '${name}' of ${this.owner.description} ${problem}`, options))
  }
}
