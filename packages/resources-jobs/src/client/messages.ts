import type { ResourceContext } from '@copycat/core'
import type { Command } from '@copycat/protocol'
import { checkOptions, ConfigurationError, type Duration, type OptionRules, toMilliseconds } from '@copycat/utils'
import { DeliverMessage, type MessageRequest, SendMessage } from '../formats/workflow-operations.ts'
import { workflowLimits } from '../formats/workflow-records.ts'
import type { AddedJob, JobReference } from '../job-types.ts'
import type { MessageOptions, MessageWaitOptions } from '../workflow-types.ts'
import { checkDelay, checkName, selectorOf } from './job-options.ts'
import { encodeValue } from './job-values.ts'

export const messageRules: OptionRules<MessageOptions> = { key: checkName, step: checkName }

/**
 * The command that sends a message. Before revision 4, the cluster refuses one that addresses a wait.
 * @param options checked by {@link messageRules}.
 * @param dueAt of the definition's timer that sends it, which has one only from that revision on.
 * @throws {ConfigurationError} {TooLargeError} {SerializationError}
 */
export function sendCommandOf(
  context: ResourceContext,
  job: JobReference,
  { name, value }: { name: string; value: unknown },
  { key = '', step = '' }: MessageOptions,
  dueAt: number = 0,
): Command<AddedJob> {
  const selector = selectorOf('send', job)
  checkName('send(name)', name)

  const body = encodeValue(context, { name, value }, 'the message', workflowLimits.messageBytes)
  const delivery = { job: selector, message: { name, body }, key }
  return step === '' && dueAt === 0 ? new SendMessage(delivery) : new DeliverMessage({ ...delivery, step, dueAt })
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
