import type { Serializer } from '@copycat/serializer'
import { ConfigurationError, isError } from '@copycat/utils'
import { UnrecoverableError } from '../errors.ts'
import { limits } from '../formats/fields.ts'
import { type Step, wakeUpStep } from '../formats/job-records.ts'
import { isUnfollowed } from '../formats/step-operations.ts'
import type { ReplayHints } from '../formats/worker-operations.ts'
import { ReplayProgress } from './replay-progress.ts'
import { copyStepError, encodeStepError, findError, predecessorOf, withPredecessor } from './step-errors.ts'
import { messageOf } from './thrown-value.ts'

/** A step that an earlier attempt has stored, and its position among those. */
export interface StoredOutcome {
  readonly kind: 'return' | 'throw'
  readonly stored: Step
  readonly position: number
}

export interface ReplayOptions extends Omit<ReplayHints, 'isOrdered'> {
  readonly maxSteps?: number
}

/** What the call of a step does: run its function, return or throw what is stored, or fail the job. */
export type StepDecision =
  | { readonly kind: 'run' }
  | StoredOutcome
  | { readonly kind: 'refuse'; readonly error: UnrecoverableError }

/**
 * Decides what the steps of one attempt do, without promises, timers or commands. A step's error is *open* until the handler goes
 * on to another step. It is then stored and *final*, because a later attempt must not run both a step and its fallback. A
 * step that has used up its own attempts is *exhausted*: its error is stored at once, and is open only to `retry()`.
 * design/jobs.md explains the rules.
 */
export class StepReplay {
  /** Set once a step could not be stored or broke a rule. The job then fails, even if the handler catches it. */
  failure: UnrecoverableError | undefined
  /** Set once a step was called with invalid arguments. The attempt then fails, even if the handler catches the error. */
  misuse: { readonly error: unknown } | undefined
  /** The names of the steps that were stored before the job was last promoted, which has ended their sleeps. */
  readonly awakened: ReadonlySet<string>
  readonly progress: ReplayProgress
  private readonly job: { readonly description: string }
  private readonly serializer: Serializer
  private readonly stored: ReadonlyMap<string, StoredOutcome>
  private readonly names = new Set<string>()
  /** The step that the `failure` is about. */
  private failedAt: string | undefined
  /** The steps that the job will have once those of this attempt are stored. */
  private count: number
  private readonly maxSteps: number
  /** The wait at which the job stands, and the position that it would have had. */
  private readonly reached: { readonly name: string | undefined; readonly position: number }
  /** Steps that have failed in earlier attempts. */
  private readonly retried: readonly string[] | undefined
  /** The errors that the handler has received, by the name of their step. The next attempt would run the open steps again. */
  private readonly openErrors = new Map<string, unknown>()
  private readonly finalErrors = new Map<string, unknown>()
  /** The open errors of exhausted steps, each with its stored form. */
  private readonly exhausted = new Map<string, { readonly error: unknown; readonly encode: () => string }>()
  /** For each error that the handler has got from a step of this attempt: its stored form, and what the step threw. */
  private readonly sources = new Map<unknown, { readonly encode: () => string; readonly original: unknown }>()
  /** The steps that once followed a replayed error, and that the handler has yet to call. Each maps to the failed step. */
  private readonly expected = new Map<string, string>()
  /** Of the steps that are stored before the handler gets their outcome, the one that it has got last. */
  private lastInOrder = ''
  /** A plain step's error is stored only when it is followed, so it notes which step was {@link lastInOrder} when it failed. */
  private readonly predecessors = new Map<string, string>()

  constructor(
    job: { readonly description: string },
    serializer: Serializer,
    stored: readonly Step[],
    options: ReplayOptions = {},
  ) {
    const { reached, maxSteps = limits.steps } = options
    this.job = job
    this.serializer = serializer
    // The marks of promotions aren't steps, and have the name that stands for no predecessor.
    const outcomes = stored
      .map((step, position): StoredOutcome => ({ kind: step.next === '' ? 'return' : 'throw', stored: step, position }))
      .filter(({ stored: { name } }) => name !== wakeUpStep.name)
    this.stored = new Map(outcomes.map((outcome) => [outcome.stored.name, outcome]))
    this.maxSteps = maxSteps
    this.reached = { name: reached, position: stored.length }
    this.retried = options.retried
    this.count = stored.length

    // A step of another branch may be stored although an earlier call has failed, and that one must not be skipped.
    const parallel = new Set(options.parallel)
    const positions = outcomes.map(({ position }) => position).filter((position) => !parallel.has(position))
    this.progress = new ReplayProgress(reached === undefined ? positions : [...positions, stored.length])

    const lastWakeUp = stored.findLastIndex(({ name }) => name === wakeUpStep.name)
    this.awakened = new Set(stored.slice(0, lastWakeUp + 1).map(({ name }) => name))
  }

  /** The steps that have failed in this attempt, and that the next one would run again. */
  get retriedSteps(): string[] {
    return [...this.openErrors.keys()].filter((name) => !this.exhausted.has(name))
  }

  isStored(name: string): boolean {
    return this.stored.has(name)
  }

  /** @throws {ConfigurationError} if this attempt has used the name before. */
  decide(name: string): StepDecision {
    if (this.names.has(name)) throw new ConfigurationError('step(name)', name, 'must be unique among the steps of this attempt')
    this.names.add(name)
    this.expected.delete(name)

    const stored = this.stored.get(name)
    if (stored !== undefined) {
      this.progress.onReached(stored.position)
      return stored
    }
    if (name === this.reached.name) this.progress.onReached(this.reached.position)
    if (this.retried?.includes(name) === true) this.progress.end()

    if (this.count >= this.maxSteps) {
      const problem = `was not run, because a job can have at most ${this.maxSteps} steps. Restart it, or add children`
      return { kind: 'refuse', error: this.fail(name, problem) }
    }
    this.count += 1
    return { kind: 'run' }
  }

  /** The steps whose errors must be stored before another one runs. Undefined if there is no path to check either. */
  get unsettled(): string[] | undefined {
    return this.openErrors.size > 0 || this.expected.size > 0 ? [...this.openErrors.keys()] : undefined
  }

  /**
   * When a replay hands out a stored outcome. Undefined for an error that names no predecessor.
   * @param encoded the stored error, if it is one.
   */
  rankOf({ position }: StoredOutcome, encoded?: string): number | undefined {
    if (encoded === undefined) return position

    const predecessor = predecessorOf(encoded)
    if (predecessor === undefined) return undefined

    // An error comes right after its predecessor. The fraction keeps the errors after one step in their order.
    return (this.stored.get(predecessor)?.position ?? -1) + (position + 1) / (position + 2)
  }

  /** Called when the handler gets the value of a step. */
  onReturned(name: string): void {
    this.lastInOrder = name
  }

  /** Called when the handler gets the outcome of a new step only after further stored ones. */
  onHeldBack(name: string): void {
    if (this.predecessors.has(name)) this.predecessors.set(name, this.lastInOrder)
  }

  onErrorReplayed(step: Step, error: unknown, encoded: string): void {
    const { name, next } = step
    this.lastInOrder = predecessorOf(encoded) ?? this.lastInOrder
    if (isUnfollowed(step)) {
      this.exhausted.set(name, { error, encode: () => encoded })
      this.openErrors.set(name, error)
      return
    }

    this.finalErrors.set(name, error)
    if (!this.names.has(next)) this.expected.set(next, name)
  }

  /** @returns the error for the handler. If Copycat has stopped the step, none can follow, so its own error needs no copy. */
  onThrown(name: string, error: unknown, interruption: Error | undefined): unknown {
    const isOwn = this.isOwnError(error) || (interruption !== undefined && error === interruption)
    const copy = isOwn ? error : this.copyOf(error)
    this.openErrors.set(name, copy)
    this.predecessors.set(name, this.lastInOrder)
    return copy
  }

  /** Whether this error says that a step was refused, and not that it has failed. */
  isOwnError(error: unknown): boolean {
    return error !== undefined && (error === this.failure || error === this.misuse?.error)
  }

  /** @returns the stored form of the step's last error. */
  onExhausted(name: string, thrown: unknown): string {
    const error = this.copyOf(thrown)
    // This error is stored at once, so it is in its own place.
    const encode = (): string => withPredecessor(this.sources.get(error)!.encode(), name)
    this.exhausted.set(name, { error, encode })
    return encode()
  }

  /** @returns the error for the handler, once it is stored. */
  exhaustedErrorOf(name: string): unknown {
    const { error } = this.exhausted.get(name)!
    this.openErrors.set(name, error)
    this.lastInOrder = name
    return error
  }

  /** Whether the handler has thrown the error of an exhausted step, which another attempt could only repeat. */
  isExhausted(thrown: unknown): boolean {
    return findError(new Map([...this.exhausted].map(([name, { error }]) => [name, error])), thrown) !== undefined
  }

  /** The step that is to blame for what the handler has thrown, or for the job's failure. */
  culpritOf(thrown: unknown): string | undefined {
    return this.failedAt ?? findError(new Map([...this.finalErrors, ...this.openErrors]), thrown)
  }

  /** The stored form of each open error of these steps. */
  errorsToStore(names: readonly string[]): { readonly name: string; readonly encoded: string }[] {
    const open = names.filter((name) => this.openErrors.has(name))
    const sourceOf = (name: string) => this.exhausted.get(name) ?? this.sources.get(this.openErrors.get(name))!
    return open.map((name) => {
      const [encoded, predecessor] = [sourceOf(name).encode(), this.predecessors.get(name)]
      return { name, encoded: predecessor === undefined ? encoded : withPredecessor(encoded, predecessor) }
    })
  }

  onErrorStored(name: string): void {
    this.finalErrors.set(name, this.openErrors.get(name))
    this.openErrors.delete(name)
    this.exhausted.delete(name)
  }

  isOpenError(thrown: unknown): boolean {
    return [...this.openErrors.values()].includes(thrown)
  }

  /** What a step really threw, if the handler has passed on its copy unchanged. Logs and `onFailed` then lose nothing. */
  originalOf(thrown: unknown): unknown {
    const { serializer } = this
    const source = this.sources.get(thrown)
    if (source === undefined) return thrown

    const unchanged = copyStepError(source.encode(), serializer, source.original).copy
    return encodeStepError(thrown, serializer) === encodeStepError(unchanged, serializer) ? source.original : thrown
  }

  /** The job's failure if the handler has thrown a final error, and another attempt could only do the same. */
  deadEndAfter(thrown: unknown): UnrecoverableError | undefined {
    const name = findError(this.finalErrors, thrown)
    if (name === undefined || this.retriedSteps.length > 0) return undefined

    const problem = `failed (${messageOf(this.finalErrors.get(name))}), and is not retried because another step has followed it`
    return this.errorOf(
      name,
      `${problem}. To try again, retry from that step or add a new job, because a plain retry() keeps stored errors`,
      {
        cause: thrown,
      },
    )
  }

  /** The job's failure if a replayed error has led the handler to another step than the original error did. */
  divergence(): UnrecoverableError | undefined {
    const [unmet] = this.expected
    if (unmet === undefined) return undefined

    const [next, name] = unmet
    const advice = 'Decide only by the data of the job and by what its steps return or throw'
    return this.errorOf(name, `failed earlier and was followed by '${next}', but the handler now takes another path. ${advice}`)
  }

  /** @throws the job's failure, if it has one or the handler has diverged. */
  checkPath(): void {
    this.failure ??= this.divergence()
    if (this.failure !== undefined) throw this.failure
  }

  /** A handler that snoozes outside a step because of a final error would get that error and snooze for ever. */
  checkMaySnooze(): void {
    const [name] = [...this.finalErrors.keys(), ...this.exhausted.keys()]
    if (name !== undefined)
      throw this.fail(name, 'has a stored error, so the job could snooze for ever. Call snooze() inside a step, or use sleep()')
  }

  /** Makes the job fail at the end of this attempt, and returns the error for the handler. */
  fail(name: string, problem: string, options?: ErrorOptions): UnrecoverableError {
    this.failedAt ??= name
    this.failure ??= this.errorOf(name, problem, options)
    return this.failure
  }

  private errorOf(name: string, problem: string, options?: ErrorOptions): UnrecoverableError {
    return new UnrecoverableError(`step '${name}' of ${this.job.description} ${problem}`, options)
  }

  /** The error with the class that a replay gives it. With the original, `instanceof` could pick another path now than then. */
  private copyOf(original: unknown): unknown {
    const earlierErrors = this.finalErrors.size + this.openErrors.size
    const encoded = encodeStepError(original, this.serializer, earlierErrors)
    const { copy, encode } = copyStepError(encoded, this.serializer, original, earlierErrors)
    if (isError(copy) && isError(original)) copy.stack = original.stack ?? ''

    this.sources.set(copy, { encode, original })
    return copy
  }
}
