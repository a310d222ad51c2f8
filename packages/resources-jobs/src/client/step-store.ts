import type { Command, ResultOf } from '@copycat/protocol'
import { CopycatError } from '@copycat/utils'
import type { UnrecoverableError } from '../errors.ts'
import { limits } from '../formats/fields.ts'
import type { Step } from '../formats/job-records.ts'
import type { Optional } from '../formats/open-records.ts'
import { type AttemptCounts, RecordSteps, type StepEffects, type TriedStep } from '../formats/step-operations.ts'
import { SaveSteps } from '../formats/worker-operations.ts'
import { hasQueueRule } from '../revisions.ts'
import type { StepKind } from '../workflow-types.ts'
import { isText } from './job-options.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { StepOwner } from './step-owner.ts'
import type { StepReplay } from './step-replay.ts'
import { messageOf } from './thrown-value.ts'
import type { WorkerLog } from './worker-log.ts'

/** Milliseconds between two tries to store a step while the queue is over quota. */
const quotaRetryDelay = 1_000

/** What storing a step does to the job's clean-ups. */
export type CleanupEffects = Pick<StepEffects, 'cleanup'> | Pick<StepEffects, 'withdrawn'>

/** Sends the outcomes of an attempt's steps to the cluster. */
export class StepStore {
  /** Resolves when no step is waiting to be stored any more. The attempt's report is sent only after that. */
  saving: Promise<unknown> | undefined
  private readonly owner: StepOwner
  private readonly queue: QueueConnection
  private readonly log: WorkerLog
  private readonly replay: StepReplay
  /** The steps that have run in this attempt, with their starts by the monotonic clock. */
  private readonly started = new Map<string, { readonly kind: StepKind; readonly at: number }>()
  /** The handler's own steps that have begun, and whose outcomes are not on their way to the cluster. */
  private readonly unsent = new Set<string>()
  /** One resolver for each call of {@link untilInterrupted} that is waiting. */
  private readonly waits = new Set<(value: undefined) => void>()

  constructor(owner: StepOwner, queue: QueueConnection, log: WorkerLog, replay: StepReplay) {
    this.owner = owner
    this.queue = queue
    this.log = log
    this.replay = replay
  }

  /** Whether the cluster counts the failures of steps. */
  get countsFailures(): boolean {
    return hasQueueRule(this.queue.client.revision, 'stepAttempts')
  }

  /** Whether a step that is sent now leaves another one unfinished. Commands omit the field otherwise. */
  get isParallel(): true | undefined {
    return this.unsent.size > 0 || undefined
  }

  delayReportUntil(done: Promise<unknown>): void {
    const earlier = this.saving
    const awaitEarlier = (): unknown => earlier
    this.saving = done.then(awaitEarlier, awaitEarlier)
  }

  /** Waits for a promise that never rejects, but only until the attempt is interrupted. It then returns undefined. */
  untilInterrupted<T>(done: Promise<T>): Promise<T | undefined> {
    return new Promise((resolve) => {
      if (this.owner.interruption !== undefined) return resolve(undefined)

      this.waits.add(resolve)
      void done.then((value) => {
        this.waits.delete(resolve)
        resolve(value)
      })
    })
  }

  /** Lets the calls return that are waiting for the cluster, so that an interrupted handler can finish. Storing continues. */
  onInterrupted(): void {
    for (const end of this.waits) end(undefined)
  }

  onStarted(name: string, kind: StepKind): void {
    this.started.set(name, { kind, at: this.queue.client.monotonic() })
    if (kind === 'step') this.unsent.add(name)
  }

  /** Waits until the steps are stored or the attempt is interrupted, and returns whether they are stored. */
  async store(steps: readonly Step[], effects?: CleanupEffects): Promise<boolean> {
    const saved = this.save(steps, effects)
    this.delayReportUntil(saved)

    const isStored = await this.untilInterrupted(saved)
    if (this.replay.failure !== undefined) throw this.replay.failure
    return isStored === true
  }

  /** Returns whether the steps are stored. Never rejects. */
  async save(steps: readonly Step[], effects?: CleanupEffects): Promise<boolean> {
    const { id, token } = this.owner
    const { name } = steps[0]!
    for (const step of steps) this.unsent.delete(step.name)
    if (!this.countsFailures) return (await this.send(name, new SaveSteps({ id, token, steps }))) === true

    const counts = await this.send(name, this.recordOf(steps, [], effects))
    if (counts !== undefined) this.owner.count.update(counts)
    return counts !== undefined
  }

  /** Returns undefined if the failure could not be counted, which ends the attempt. Never rejects. */
  countFailure(name: string): Promise<AttemptCounts | undefined> {
    return this.send(name, this.recordOf([], [name]))
  }

  /**
   * Tells the cluster which steps have made this attempt fail. If that is lost, the count restarts once less.
   * @param culprit the one whose error has ended the handler. A step that was refused may have an invalid name.
   * @param backoff of a step with attempts of its own, unless the report has it.
   */
  noteFailures(names: readonly string[], culprit: string | undefined, backoff: number | undefined): void {
    const effects = { culprit: isText(culprit, limits.nameBytes) ? culprit : undefined, backoff }
    if ((names.length > 0 || effects.culprit !== undefined || backoff !== undefined) && this.countsFailures)
      this.queue.submit(this.recordOf([], names, effects)).catch(() => undefined)
  }

  failAsNotStorable(name: string, cause: unknown): UnrecoverableError {
    const problem =
      this.started.get(name)?.kind === 'step'
        ? `ran but could not be stored (${messageOf(cause)}). Return only the plain data that the job needs`
        : `was refused: ${messageOf(cause)}`
    return this.replay.fail(name, problem, { cause })
  }

  /** Sends a command until it is answered. A quota is waited out, unless the attempt is interrupted. */
  private async submitWhenThereIsRoom<C extends Command<unknown>>(name: string, command: C): Promise<ResultOf<C>> {
    const { owner, queue, log } = this
    for (let tries = 1; ; tries++) {
      try {
        return await queue.submitWithRetry(command, true)
      } catch (error) {
        if (owner.interruption !== undefined || owner.isReleased || !CopycatError.is(error, 'COPYCAT_QUOTA')) throw error

        if (tries === 1) log.warn(`${this.subjectOf(name)} cannot be stored yet, so the job is waiting: ${messageOf(error)}`)
        await new Promise<void>((resolve) => queue.context.after(quotaRetryDelay, resolve))
      }
    }
  }

  private recordOf(
    steps: readonly Step[],
    failed: readonly string[],
    effects?: Optional<StepEffects>,
  ): InstanceType<typeof RecordSteps> {
    const { id, token, count } = this.owner
    const { seenCount, believesLast } = count
    const now = this.queue.client.monotonic()
    const tried = (name: string): TriedStep => ({ name, duration: Math.round(now - (this.started.get(name)?.at ?? now)) })
    const ended = steps.map(({ name, value, next }) => {
      return { name, value, next, duration: tried(name).duration, kind: this.started.get(name)?.kind ?? 'step' }
    })

    const isParallel = steps.length > 0 ? this.isParallel : undefined
    return new RecordSteps({
      id,
      token,
      steps: ended,
      failed: failed.map(tried),
      seenCount,
      believesLast,
      isParallel,
      ...effects,
    })
  }

  /** Giving up on a quota would run the step again. Never rejects. */
  private async send<C extends Command<unknown>>(name: string, command: C): Promise<ResultOf<C> | undefined> {
    const { owner, log } = this
    try {
      const answer = await this.submitWhenThereIsRoom(name, command)
      if (answer === false || answer === undefined) owner.onLost()
      return answer
    } catch (error) {
      if (owner.interruption === undefined && !owner.isReleased) this.failAsNotStorable(name, error)
      else log.warn(`${this.subjectOf(name)} was not stored before the attempt was interrupted, so it may run again`, error)
      return undefined
    }
  }

  private subjectOf(name: string): string {
    return `step '${name}' of ${this.owner.description}`
  }
}
