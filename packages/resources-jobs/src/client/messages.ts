import type { ResourceContext } from '@copycat/core'
import type { Command } from '@copycat/protocol'
import { checkOptions, ConfigurationError, type Duration, type OptionRules, toMilliseconds } from '@copycat/utils'
import { DeliverMessage, type Delivery, type MessageRequest, SendMessage } from '../formats/workflow-operations.ts'
import { workflowLimits } from '../formats/workflow-records.ts'
import type { AddedJob, JobReference } from '../job-types.ts'
import { hasQueueRule } from '../revisions.ts'
import type { MessageOptions, MessageWaitOptions } from '../workflow-types.ts'
import { checkDelay, checkName, selectorOf } from './job-options.ts'
import { encodeValue } from './job-values.ts'
import { storable } from './tracing.ts'

export const messageRules: OptionRules<MessageOptions> = { key: checkName, step: checkName }

/**
 * Checks and encodes a message.
 * @param options checked by {@link messageRules}.
 * @throws {ConfigurationError} {TooLargeError} {SerializationError}
 */
export function deliveryOf(
  context: ResourceContext,
  job: JobReference,
  { name, value }: { name: string; value: unknown },
  { key = '', step = '' }: MessageOptions,
): Delivery & { readonly step: string } {
  const selector = selectorOf('send', job)
  checkName('send(name)', name)

  const body = encodeValue(context, { name, value }, 'the message', workflowLimits.messageBytes)
  return { job: selector, message: { name, body }, key, step }
}

/**
 * The command that sends a message. Before revision 4, the cluster refuses one that addresses a wait, and takes no trace context.
 * @param dueAt of the definition's timer that sends it, which has one only from that revision on.
 */
export function sendCommandOf(
  { client }: ResourceContext,
  { step, ...delivery }: ReturnType<typeof deliveryOf>,
  givenContext: string | undefined,
  dueAt: number = 0,
): Command<AddedJob> {
  const traceContext = hasQueueRule(client.revision, 'tracedMessages') ? storable(givenContext) : undefined
  const isPlain = step === '' && dueAt === 0 && traceContext === undefined
  return isPlain ? new SendMessage(delivery) : new DeliverMessage({ ...delivery, step, dueAt, traceContext })
}

/** @throws {ConfigurationError} */
export function messageRequestOf(names: unknown, options: MessageWaitOptions): Pick<MessageRequest, 'names' | 'timeout'> {
  const list: unknown[] = Array.isArray(names) ? [...(names as unknown[])] : [names]
  if (list.length === 0 || list.length > workflowLimits.names)
    throw new ConfigurationError(
      'waitForMessage(names)',
      names,
      `must be a name, or a list of 1 to ${workflowLimits.names} names`,
    )
  for (const name of list) checkName('waitForMessage(names)', name)

  checkOptions(options, { timeout: true }, 'waitForMessage(options)')
  return { names: list as string[], timeout: waitTimeoutOf(options.timeout) }
}

/** Whole milliseconds, or undefined for a wait without end. @throws {ConfigurationError} */
export function waitTimeoutOf(timeout: Duration | undefined): number | undefined {
  const hasTimeout = toMilliseconds('timeout', timeout ?? Infinity) !== Infinity
  return hasTimeout ? Math.max(0, Math.ceil(checkDelay('timeout', timeout))) : undefined
}
