import type { Precondition } from '@copycat/core'
import type { Duration } from '@copycat/utils'
import type { Assignment } from '../formats/job-records.ts'
import type { ChildJob, CleanupJob, Job } from '../job-types.ts'
import type { ChildWaitOptions, MessageWaitOptions } from '../workflow-types.ts'
import type { AttemptFlow } from './attempt-flow.ts'
import type { AttemptWaits } from './attempt-waits.ts'
import { occurrenceOf, optionalText } from './job-values.ts'

/** The part of an attempt that its handler can use. */
export interface JobControls extends Pick<
  Job<unknown>,
  'id' | 'token' | 'signal' | 'updateProgress' | 'suspended' | 'snooze' | 'sleep' | 'precondition'
> {
  readCount(name: 'attempt' | 'maxAttempts'): number
  askIfReplaying(): boolean
  restart(data: unknown): void
  openFlow(): AttemptFlow
  openWaits(): AttemptWaits
}

// These belong to the job itself, so that spreading it or turning it into JSON keeps them.
const countAccessor = /* @__PURE__ */ accessorOf('attempt')
const limitAccessor = /* @__PURE__ */ accessorOf('maxAttempts')

function accessorOf(name: 'attempt' | 'maxAttempts'): PropertyDescriptor {
  return {
    enumerable: true,
    configurable: true,
    get(this: ActiveJob<unknown>): number {
      return this['~controls'].readCount(name)
    },
  }
}

/** The argument of a handler. Its methods are bound, so that a handler can destructure it. */
export class ActiveJob<T> implements Job<T> {
  readonly id: number
  readonly name: string | undefined
  readonly key: string | undefined
  readonly group: string | undefined
  readonly priority: number
  declare readonly maxAttempts: number
  readonly addedAt: number
  readonly schedule: Job<T>['schedule']
  readonly traceContext: string | undefined
  declare readonly attempt: number
  readonly token: number
  /** Set once the job's data is decoded. If decoding fails, it stays undefined, and `onFailed` still gets the job. */
  data = undefined as T
  readonly updateProgress = (value: unknown): void => this['~controls'].updateProgress(value)
  readonly snooze = (delay: Duration): never => this['~controls'].snooze(delay)
  readonly step = ((...call: Parameters<AttemptFlow['step']>) => this['~controls'].openFlow().step(...call)) as Job<T>['step']
  readonly sleep = (name: string, delay: Duration): Promise<void> => this.#wait(name, () => this['~controls'].sleep(name, delay))
  readonly waitForMessage = ((step: string, names: unknown, options?: MessageWaitOptions) =>
    this.#wait(
      step,
      () => this['~controls'].openWaits().waitForMessage(step, names, options),
      options?.timeout === 0,
    )) as Job<T>['waitForMessage']
  readonly addChildren = (step: string, jobs: Iterable<ChildJob<unknown>>): Promise<void> =>
    this['~controls'].openWaits().children.addChildren(step, jobs)
  readonly waitForChildren = ((step: string, options?: ChildWaitOptions) =>
    this.#wait(step, () => this['~controls'].openWaits().children.waitForChildren(step, options))) as Job<T>['waitForChildren']
  readonly addCleanup = (step: string, job: CleanupJob<unknown>): Promise<void> =>
    this['~controls'].openFlow().addCleanup(step, job)
  readonly withdrawCleanup = (step: string): Promise<void> => this['~controls'].openFlow().withdrawCleanup(step)
  readonly restart = ((data: unknown) => this['~controls'].restart(data)) as Job<T>['restart']
  readonly precondition = (): Precondition => this['~controls'].precondition()
  /** It isn't enumerable, so logs don't show it. A `#private` field would fail for a proxy of the job. */
  declare readonly '~controls': JobControls

  constructor(controls: JobControls, { addedAt, spec }: Assignment) {
    Object.defineProperty(this, '~controls', { value: controls })
    this.id = controls.id
    this.name = optionalText(spec.name)
    this.key = optionalText(spec.key)
    this.group = optionalText(spec.group)
    this.priority = spec.priority
    Object.defineProperty(this, 'maxAttempts', limitAccessor)
    this.addedAt = addedAt
    this.schedule = occurrenceOf(spec)
    this.traceContext = optionalText(spec.traceContext)
    Object.defineProperty(this, 'attempt', countAccessor)
    this.token = controls.token
  }

  get signal(): AbortSignal {
    return this['~controls'].signal
  }

  get isReplaying(): boolean {
    return this['~controls'].askIfReplaying()
  }

  get suspended(): Promise<never> {
    return this['~controls'].suspended
  }

  #wait<V>(name: string, start: () => Promise<V>, onlyLooks: boolean = false): Promise<V> {
    return this['~controls'].openFlow().wait(name, start, onlyLooks)
  }
}
