/** A resource that a command may make larger. The leader checks it against the quota alarms before it logs the command. */
export interface QuotaTarget {
  /** The id of its `MemoryAccount`. Absent: the state machine has no resources. */
  readonly resource?: number
  /** Whether the command may use the small reserve of memory that stays available while a quota alarm is raised. */
  readonly mayUseReserve: boolean
}

/**
 * The memory of one resource on this server. The runtime keeps the object with the resource, and the server writes the numbers.
 * They differ between servers, so they must never decide the effect of a command.
 */
export interface MemoryAccount {
  /** Identifies the resource. It is the same on all servers. */
  readonly id: number
  /** Path of the resource; `''`: the table of resources, including the states of passivated (unloaded) resources. */
  readonly path: string
  /** Whether the resource evicts old entries while it is over quota, and so only gets a small share of the quota. */
  readonly evictsOverQuota?: boolean
  /** Bytes of memory that the resource took at the last measurement. */
  sizeBytes: number
  /** The resource's `sizeBytes` before memory pressure began. Its growth is measured from this baseline. */
  markBytes: number
}

/**
 * Receives the measured size of one resource.
 * @param spareBytes the part of `bytes` that the resource gives up when it is asked to. See `RuntimeAccounting.trimCommand`.
 */
export type AccountVisitor = (account: MemoryAccount, bytes: number, spareBytes?: number) => void
