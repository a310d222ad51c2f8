import type { Precondition } from '@copycat/core'
import type { Duration } from '@copycat/utils'
import type { Assignment } from '../formats/job-records.ts'
import type { Job, NewJob } from '../job-types.ts'
import type { FinishedChildren, MessageWaitOptions } from '../workflow-types.ts'
import type { AttemptWaits } from './attempt-waits.ts'
import { publicLimit } from './job-options.ts'
import { occurrenceOf, optionalText } from './job-values.ts'

/** The part of an attempt that its handler can use. */
export interface JobControls extends Pick<
  Job<unknown>,
  'id' | 'token' | 'signal' | 'updateProgress' | 'snooze' | 'step' | 'sleep' | 'precondition'
> {
  openWaits(): AttemptWaits
}

/** The argument of a handler. Its methods are bound, so that a handler can destructure it. */
export class ActiveJob<T> implements Job<T> {
  readonly id: number
  readonly name: string | undefined
  readonly key: string | undefined
  readonly group: string | undefined
  readonly priority: number
  readonly maxAttempts: number
  readonly addedAt: number
  readonly schedule: Job<T>['schedule']
  readonly traceContext: string | undefined
  readonly attempt: number
  readonly token: number
  /** Set once the job's data is decoded. If decoding fails, it stays undefined, and `onFailed` still gets the job. */
  data = undefined as T
  readonly updateProgress = (value: unknown): void => this.#controls.updateProgress(value)
  readonly snooze = (delay: Duration): never => this.#controls.snooze(delay)
  readonly step = <V>(...call: [name: string, fn: () => V | PromiseLike<V>]): Promise<V> => this.#controls.step(...call)
  readonly sleep = (name: string, delay: Duration): Promise<void> => this.#controls.sleep(name, delay)
  readonly waitForMessage = ((step: string, names: unknown, options?: MessageWaitOptions) =>
    this.#controls.openWaits().waitForMessage(step, names, options)) as Job<T>['waitForMessage']
  readonly addChildren = (step: string, jobs: Iterable<NewJob<unknown>>): Promise<void> =>
    this.#controls.openWaits().children.addChildren(step, jobs)
  readonly waitForChildren = <R>(step: string): Promise<FinishedChildren<R>> =>
    this.#controls.openWaits().children.waitForChildren(step) as Promise<FinishedChildren<R>>
  readonly precondition = (): Precondition => this.#controls.precondition()
  /** A `#private` field, so that it does not appear when the application logs the job. */
  readonly #controls: JobControls

  constructor(controls: JobControls, { attempt, addedAt, spec }: Assignment) {
    this.#controls = controls
    this.id = controls.id
    this.name = optionalText(spec.name)
    this.key = optionalText(spec.key)
    this.group = optionalText(spec.group)
    this.priority = spec.priority
    this.maxAttempts = publicLimit(spec.maxAttempts)
    this.addedAt = addedAt
    this.schedule = occurrenceOf(spec)
    this.traceContext = optionalText(spec.traceContext)
    this.attempt = attempt
    this.token = controls.token
  }

  get signal(): AbortSignal {
    return this.#controls.signal
  }
}
