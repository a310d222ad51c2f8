import type { Serializer } from '@copycat/serializer'
import { ConfigurationError, isError } from '@copycat/utils'
import { UnrecoverableError } from '../errors.ts'
import { limits } from '../formats/fields.ts'
import { type Step, wakeUpStep } from '../formats/job-records.ts'
import { copyStepError, encodeStepError, findError } from './step-errors.ts'
import { messageOf } from './thrown-value.ts'

/** What the call of a step does: run its function, return or throw what is stored, or fail the job. */
export type StepDecision =
  | { readonly kind: 'run' }
  | { readonly kind: 'return' | 'throw'; readonly stored: Step }
  | { readonly kind: 'refuse'; readonly error: UnrecoverableError }

/**
 * Decides what the steps of one attempt do, without promises, timers or commands. A step's error is *open* until the handler goes
 * on to another step. It is then stored and *final*, because a later attempt must not run both a step and its fallback.
 * design/jobs.md explains the rules.
 */
export class StepReplay {
  /** Set once a step could not be stored or broke a rule. The job then fails, even if the handler catches it. */
  failure: UnrecoverableError | undefined
  /** Set once a step was called with invalid arguments. The attempt then fails, even if the handler catches the error. */
  misuse: { readonly error: unknown } | undefined
  /** The names of the steps that were stored before the job was last promoted, which has ended their sleeps. */
  readonly awakened: ReadonlySet<string>
  private readonly job: { readonly description: string }
  private readonly serializer: Serializer
  private readonly stored: ReadonlyMap<string, Step>
  private readonly names = new Set<string>()
  /** The steps that the job will have once those of this attempt are stored. */
  private count: number
  /** The errors that the handler has received, by the name of their step. The next attempt would run the open steps again. */
  private readonly openErrors = new Map<string, unknown>()
  private readonly finalErrors = new Map<string, unknown>()
  /** For each error that the handler has got from a step of this attempt: its stored form, and what the step threw. */
  private readonly sources = new Map<unknown, { readonly encode: () => string; readonly original: unknown }>()
  /** The steps that once followed a replayed error, and that the handler has yet to call. Each maps to the failed step. */
  private readonly expected = new Map<string, string>()

  constructor(job: { readonly description: string }, serializer: Serializer, stored: readonly Step[]) {
    this.job = job
    this.serializer = serializer
    this.stored = new Map(stored.map((step) => [step.name, step]))
    this.count = stored.length

    const lastWakeUp = stored.findLastIndex(({ name }) => name === wakeUpStep.name)
    this.awakened = new Set(stored.slice(0, lastWakeUp + 1).map(({ name }) => name))
  }

  /** @throws {ConfigurationError} if this attempt has used the name before. */
  decide(name: string): StepDecision {
    if (this.names.has(name)) throw new ConfigurationError('step(name)', name, 'must be unique among the steps of this attempt')
    this.names.add(name)
    this.expected.delete(name)

    const stored = this.stored.get(name)
    if (stored !== undefined) return { kind: stored.next === '' ? 'return' : 'throw', stored }

    if (this.count >= limits.steps) {
      const problem = `was not run, because a job can have at most ${limits.steps} steps. Split the work into several jobs`
      return { kind: 'refuse', error: this.fail(name, problem) }
    }
    this.count += 1
    return { kind: 'run' }
  }

  /** The steps whose errors must be stored before another one runs. Undefined if there is no path to check either. */
  get unsettled(): string[] | undefined {
    return this.openErrors.size > 0 || this.expected.size > 0 ? [...this.openErrors.keys()] : undefined
  }

  onErrorReplayed({ name, next }: Step, error: unknown): void {
    this.finalErrors.set(name, error)
    if (!this.names.has(next)) this.expected.set(next, name)
  }

  /** @returns the error for the handler. If Copycat has stopped the step, none can follow, so its own error needs no copy. */
  onThrown(name: string, error: unknown, interruption: Error | undefined): unknown {
    const isOwn = [interruption, this.failure, this.misuse?.error].some((own) => own !== undefined && own === error)
    const copy = isOwn ? error : this.copyOf(error)
    this.openErrors.set(name, copy)
    return copy
  }

  /** The stored form of each open error of these steps. */
  errorsToStore(names: readonly string[]): { readonly name: string; readonly encoded: string }[] {
    const open = names.filter((name) => this.openErrors.has(name))
    return open.map((name) => ({ name, encoded: this.sources.get(this.openErrors.get(name))!.encode() }))
  }

  onErrorStored(name: string): void {
    this.finalErrors.set(name, this.openErrors.get(name))
    this.openErrors.delete(name)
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
    if (name === undefined || this.openErrors.size > 0) return undefined

    const problem = `failed (${messageOf(this.finalErrors.get(name))}), and is not retried because another step has followed it`
    return this.errorOf(name, `${problem}. To try again, add a new job, because retry() keeps stored errors`, { cause: thrown })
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
    const [name] = this.finalErrors.keys()
    if (name !== undefined)
      throw this.fail(name, 'has a stored error, so the job could snooze for ever. Call snooze() inside a step, or use sleep()')
  }

  /** Makes the job fail at the end of this attempt, and returns the error for the handler. */
  fail(name: string, problem: string, options?: ErrorOptions): UnrecoverableError {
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
