import { EventType } from './event-type.ts'

/**
 * Published when a resource is deleted: requests to it are not answered any more, and its locks are lost. No event of an
 * application can have this name.
 * @experimental
 */
export const deletion: EventType<null> = new EventType<null>('\0deletion')
