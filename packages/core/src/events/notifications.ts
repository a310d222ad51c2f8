import { EventType } from './event-type.ts'

/**
 * A server sends this marker in place of a resource's event if the client lacks the permission to read that resource.
 * @experimental
 */
export const redacted: EventType<null> = new EventType<null>('\0withheld')

/** Published to subscribers instead of further events once a log entry has reached its event limit. They see it as a gap. */
export const skipped: EventType<null> = new EventType<null>('\0skipped')
