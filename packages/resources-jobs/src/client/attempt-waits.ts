import { AwaitMessage, EndWait, type MessageAnswer, type MessageRequest } from '../formats/workflow-operations.ts'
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
      const { status, body, traceContext } = await this.ask(request)
      checkDone(owner, status)

      const message = steps.validate(() => decodeValue<JobMessage | undefined>(queue.context, body))
      owner.trace?.onWaitEnd(
        message === undefined ? { outcome: 'timedOut' } : { outcome: 'completed', message: { name: message.name, traceContext } },
      )
      return message
    }

    owner.trace?.onWait({ kind: 'message', step, names })
    return owner.runAlone(step, receive, 'message')
  }

  /** The commands differ in when a quota refuses them, so both are tried. Only `EndWait` returns a trace context. */
  private ask(request: MessageRequest): Promise<MessageAnswer> {
    const { owner, steps, queue } = this
    const begin = new AwaitMessage(request)
    if (!hasQueueRule(queue.client.revision, 'handlersEndWaits')) return steps.submit(request.step, begin)

    const end = new EndWait(request)
    return owner.trace === undefined ? steps.submit(request.step, begin, end) : steps.submit(request.step, end, begin)
  }
}
