import { LockLostError } from '@copycat/core'
import { AwaitMessage, EndWait, type WaitStatus } from '../formats/workflow-operations.ts'
import { hasQueueRule } from '../revisions.ts'
import type { JobMessage, MessageWaitOptions, StepKind } from '../workflow-types.ts'
import { AttemptChildren } from './attempt-children.ts'
import type { AttemptSteps, StepOwner } from './attempt-steps.ts'
import { checkName } from './job-options.ts'
import { decodeValue } from './job-values.ts'
import { messageRequestOf } from './messages.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { Tracing } from './tracing.ts'
import { StillWaiting } from './unsettled.ts'

/** What the waits use of their attempt. */
export interface WaitOwner extends StepOwner {
  /** Runs one of Copycat's own steps. For a message or for new children, a command that `fn` sends stores it. */
  runStep<V>(name: string, fn: () => Promise<V>, kind: StepKind): Promise<V>
  /** Runs a step that may pause the job, and so must not overlap another. */
  runAlone<V>(name: string, fn: () => Promise<V>, kind: StepKind): Promise<V>
  /** Lengthens a delay by as much as this process's clock is ahead. */
  byBothClocks(delay: number): number
}

/** The steps of one attempt that wait for a message, add children, or wait for them. */
export class AttemptWaits {
  readonly children: AttemptChildren
  private readonly owner: WaitOwner
  private readonly steps: AttemptSteps
  private readonly queue: QueueConnection

  constructor(owner: WaitOwner, steps: AttemptSteps, queue: QueueConnection, tracing: Tracing) {
    this.owner = owner
    this.steps = steps
    this.queue = queue
    this.children = new AttemptChildren(owner, steps, this, queue, tracing)
  }

  async waitForMessage(step: string, messageNames: unknown, options: MessageWaitOptions = {}): Promise<JobMessage | undefined> {
    const { owner, steps, queue } = this
    const { names, timeout } = steps.validate(() => {
      checkName('waitForMessage(step)', step)
      return messageRequestOf(messageNames, options)
    })

    const receive = async (): Promise<JobMessage | undefined> => {
      const lengthened = timeout === undefined ? undefined : owner.byBothClocks(timeout)
      const request = { id: owner.id, token: owner.token, step, names, timeout: lengthened }
      const canEnd = hasQueueRule(queue.client.revision, 'handlersEndWaits')
      const { status, body } = await steps.submit(step, new AwaitMessage(request), canEnd ? new EndWait(request) : undefined)
      this.checkDone(status)
      return steps.validate(() => decodeValue(queue.context, body))
    }
    return owner.runAlone(step, receive, 'message')
  }

  checkDone(status: WaitStatus): void {
    if (status === 'pending') throw new StillWaiting()
    if (status === 'lost') throw this.lost()
  }

  lost(): Error {
    const { owner } = this
    owner.onLost()
    return owner.interruption ?? new LockLostError(`this attempt of ${owner.description} is over`)
  }
}
