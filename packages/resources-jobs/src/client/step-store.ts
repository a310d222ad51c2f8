import type { Command, ResultOf } from '@copycat/protocol'
import { CopycatError } from '@copycat/utils'
import type { UnrecoverableError } from '../errors.ts'
import type { Step } from '../formats/job-records.ts'
import { type AttemptCounts, RecordSteps } from '../formats/step-operations.ts'
import { SaveSteps } from '../formats/worker-operations.ts'
import { hasQueueRule } from '../revisions.ts'
import type { StepOwner } from './attempt-steps.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { StepReplay } from './step-replay.ts'
import { messageOf } from './thrown-value.ts'
import type { WorkerLog } from './worker-log.ts'

/** Milliseconds between two tries to store a step while the queue is over quota. */
const quotaRetryDelay = 1_000

/** Sends the outcomes of an attempt's steps to the cluster. */
export class StepStore {
  /** Resolves when no step is waiting to be stored any more. The attempt's report is sent only after that. */
  saving: Promise<unknown> | undefined
  private readonly owner: StepOwner
  private readonly queue: QueueConnection
  private readonly log: WorkerLog
  private readonly replay: StepReplay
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

  delayReportUntil(done: Promise<unknown>): void {
    this.saving = Promise.allSettled([this.saving, done]).then(() => undefined)
  }

  /** Waits for a promise that never rejects, but only until the attempt is interrupted. It then returns undefined. */
  untilInterrupted<T>(done: Promise<T>): Promise<T | undefined> {
    return new Promise((resolve) => {
      if (this.owner.interruption !== undefined) return resolve(undefined)

      this.waits.add(resolve)
      void done.finally(() => this.waits.delete(resolve)).then(resolve)
    })
  }

  /** Lets the calls return that are waiting for the cluster, so that an interrupted handler can finish. Storing continues. */
  onInterrupted(): void {
    for (const end of this.waits) end(undefined)
  }

  /** Waits until the steps are stored or the attempt is interrupted, and returns whether they are stored. */
  async store(steps: readonly Step[]): Promise<boolean> {
    const saved = this.save(steps)
    this.delayReportUntil(saved)

    const isStored = await this.untilInterrupted(saved)
    if (this.replay.failure !== undefined) throw this.replay.failure
    return isStored === true
  }

  /** Returns whether the steps are stored. Never rejects. */
  async save(steps: readonly Step[]): Promise<boolean> {
    const { id, token } = this.owner
    const { name } = steps[0]!
    if (!this.countsFailures) return (await this.send(name, new SaveSteps({ id, token, steps }))) === true

    const counts = await this.send(name, this.recordOf(steps, []))
    if (counts !== undefined) this.owner.onCounted(counts)
    return counts !== undefined
  }

  /** Returns undefined if the failure could not be counted, which ends the attempt. Never rejects. */
  countFailure(name: string): Promise<AttemptCounts | undefined> {
    return this.send(name, this.recordOf([], [name]))
  }

  /** Tells the cluster which steps have made this attempt fail. If that is lost, the count restarts once less. */
  noteFailures(names: readonly string[]): void {
    if (names.length > 0 && this.countsFailures) this.queue.submit(this.recordOf([], names)).catch(() => undefined)
  }

  failAsNotStorable(name: string, cause: unknown): UnrecoverableError {
    const problem = `ran but could not be stored (${messageOf(cause)}). Return only the plain data that the job needs`
    return this.replay.fail(name, problem, { cause })
  }

  private recordOf(steps: readonly Step[], failed: readonly string[]): InstanceType<typeof RecordSteps> {
    const { id, token, hasReadCount } = this.owner
    return new RecordSteps({ id, token, steps, failed, dependsOnCount: hasReadCount })
  }

  /** Sends a command until it is answered. A quota is waited out, because giving up would run the step again. Never rejects. */
  private async send<C extends Command<unknown>>(name: string, command: C): Promise<ResultOf<C> | undefined> {
    const { owner, queue, log } = this
    const subject = `step '${name}' of ${owner.description}`

    for (let tries = 1; ; tries++) {
      try {
        const answer = await queue.submitWithRetry(command, true)
        if (answer === false || answer === undefined) owner.onLost()
        return answer
      } catch (error) {
        if (owner.interruption !== undefined || owner.isReleased) {
          log.warn(`${subject} was not stored before the attempt was interrupted, so it may run again`, error)
          return undefined
        }
        if (!CopycatError.is(error, 'COPYCAT_QUOTA')) {
          this.failAsNotStorable(name, error)
          return undefined
        }

        if (tries === 1) log.warn(`${subject} cannot be stored yet, so the job is waiting: ${messageOf(error)}`)
        await new Promise<void>((resolve) => queue.context.after(quotaRetryDelay, resolve))
      }
    }
  }
}
