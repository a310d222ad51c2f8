import { type CommandType, countField, defineCommand, noResult, textField } from '@copycat/protocol/codecs'
import { EventType } from './event-type.ts'

/** Published to the session when its subscription of this id begins. Only later events belong to the subscription. */
export const subscribed: EventType<number> = new EventType<number>('\0subscribed')

/**
 * Adds a subscription: the session receives events on the topic (`''`: on all topics) from now on. `Subscribers` handles it. The
 * client chooses the `id`, which is unique within its session.
 */
export const Subscribe: CommandType<{ readonly id: number; readonly topic: string }> = defineCommand(
  'subscribe',
  { id: countField, topic: textField },
  noResult,
  { needsOnlyRead: true, allowedOverQuota: 'reserve' },
)

/** Ends the session's subscription with this id, if there is one. */
export const Unsubscribe: CommandType<number> = defineCommand('unsubscribe', countField, noResult, {
  needsOnlyRead: true,
  allowedOverQuota: true,
})
