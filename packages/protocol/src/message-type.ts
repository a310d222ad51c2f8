/**
 * Types of the messages between clients and servers. Servers use 64 and above among themselves.
 * @experimental
 */
export const MessageType: Readonly<{
  register: 1
  keepAlive: 2
  unregister: 3
  commands: 4
  queries: 5
  events: 6
  sessionEnded: 7
  cluster: 8
  admin: 9
  readSnapshot: 10
  revision: 11
  draining: 12
}> = Object.freeze({
  /** From a client: registers a session. Answered with {@link RegisterResponse}. */
  register: 1,
  /** From a client: renews a session, acknowledges results and events, and may bind the session's events to this connection. */
  keepAlive: 2,
  /** From a client: ends a session. */
  unregister: 3,
  /** From a client: a frame of commands. */
  commands: 4,
  /** From a client: a frame of queries. */
  queries: 5,
  /** From a server, without an answer: events of a session that is bound to this connection. */
  events: 6,
  /** From a server, without an answer: the cluster has ended a session that is bound to this connection. */
  sessionEnded: 7,
  /**
   * From a server, without an answer: the new {@link ClusterView} after a membership change. From a client, with no bytes: asks
   * for that view.
   */
  cluster: 8,
  /** From an operator: an {@link AdminCall}. Needs no session. */
  admin: 9,
  /** From an operator: asks for bytes of a snapshot, as `encodeSnapshotRead` writes it. */
  readSnapshot: 10,
  /** From a server, without an answer: the revision of Copycat that the cluster has switched to, if it is above 1. */
  revision: 11,
  /** From a client, without an answer or bytes: it is finishing its work, and will then end its session. */
  draining: 12,
})
