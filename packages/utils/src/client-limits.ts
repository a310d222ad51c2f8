/** Limits that an operator has given to one client. */
export interface ClientLimits {
  /** Maximum sessions of this client, instead of its fair share. Open sessions stay. 0: it gets no new ones. */
  readonly maxSessions?: number
  /** Maximum bytes of this client's unacknowledged results and events, half for each. Replaces its fair share. */
  readonly maxUnacknowledgedBytes?: number
  /** Commands and queries that it may send to each member in a second. More are refused with `OverloadedError`. */
  readonly maxOperationsPerSecond?: number
}
