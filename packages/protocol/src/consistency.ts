/**
 * The weakest consistency that the caller of a query accepts. A server may give more.
 * - `LINEARIZABLE`: the query sees every write that was acknowledged to any client before the query was submitted.
 * - `LINEARIZABLE_LEASE`: the same, but the leader answers based on its leader lease, without asking the other servers. Leader
 *   leases must be enabled in the cluster, and the servers' clocks must keep the promised accuracy.
 * - `SERIALIZABLE`: the query sees at least what this client has seen before. Any server that is in contact with the leader may
 *   answer.
 */
export const Consistency: Readonly<{
  LINEARIZABLE: 'LINEARIZABLE'
  LINEARIZABLE_LEASE: 'LINEARIZABLE_LEASE'
  SERIALIZABLE: 'SERIALIZABLE'
}> = Object.freeze({
  LINEARIZABLE: 'LINEARIZABLE',
  LINEARIZABLE_LEASE: 'LINEARIZABLE_LEASE',
  SERIALIZABLE: 'SERIALIZABLE',
})
export type Consistency = (typeof Consistency)[keyof typeof Consistency]

const levels: readonly Consistency[] = ['LINEARIZABLE', 'LINEARIZABLE_LEASE', 'SERIALIZABLE']

/** Encodes a consistency level as its byte in a frame of queries. */
export function consistencyToByte(level: Consistency): number {
  return levels.indexOf(level)
}

/** Decodes a consistency level from its byte. Returns undefined for an unknown byte. */
export function consistencyFromByte(byte: number): Consistency | undefined {
  return levels[byte]
}
