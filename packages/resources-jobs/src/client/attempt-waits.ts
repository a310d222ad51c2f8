import { AwaitMessage, EndWait } from '../formats/workflow-operations.ts'
import { hasQueueRule } from '../revisions.ts'
import type { JobMessage, MessageWaitOptions } from '../workflow-types.ts'
import { AttemptChildren } from './attempt-children.ts'
import type { AttemptSteps } from './attempt-steps.ts'
import { checkName } from './job-options.ts'
import { decodeValue } from './job-values.ts'
import { messageRequestOf } from './messages.ts'
import type { QueueConnection } from './queue-connection.ts'
import { checkDone, type WaitOwner } from './step-owner.ts'
import type { Tracing } from './tracing.ts'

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
    this.children = new AttemptChildren(owner, steps, queue, tracing)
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
      checkDone(owner, status)
      return steps.validate(() => decodeValue(queue.context, body))
    }
    return owner.runAlone(step, receive, 'message')
  }
}
