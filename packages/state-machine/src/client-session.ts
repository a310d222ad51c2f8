import type { SessionId } from '@copycat/utils'

/** A client's session, as a state machine sees it. It is the same object from registration until it ends. */
export interface ClientSession {
  readonly id: SessionId
  /** Whether the session is open. It is already false when `onUnregister`, `onExpire` and `onClose` run. */
  readonly isOpen: boolean
  /**
   * Sends an event to the client of this session, once, in the order of publishing. Only commands, timers and session hooks may
   * publish. If the handler throws, none of its events are sent.
   * @param event a value that the serializer takes, or a `SharedEvent` of such a value.
   * @returns false when the session has ended; then nothing is sent.
   * @throws {TypeError} in a query, and outside of handlers.
   */
  publish(event: unknown): boolean
}
