import type { Duration } from '@copycat/utils'
import type { CallOptions } from './operation-client.ts'

/** Whether a stored value outlives the client session that stored it. */
export const PersistenceMode: Readonly<{ PERSISTENT: 'PERSISTENT'; EPHEMERAL: 'EPHEMERAL' }> = Object.freeze({
  /** The value stays until it is removed or its time to live has run out. */
  PERSISTENT: 'PERSISTENT',
  /** The value is also removed when the session that stored it ends. */
  EPHEMERAL: 'EPHEMERAL',
} as const)
export type PersistenceMode = (typeof PersistenceMode)[keyof typeof PersistenceMode]

/**
 * Options for storing a value. The last successful write decides: overwriting a value replaces its time to live, its persistence
 * and its owner. A write whose condition fails changes nothing. The methods that call a function with the current value, such as
 * `update` and `updateIfPresent`, keep any of these that the options don't set.
 */
export interface WriteOptions extends CallOptions {
  /**
   * Time to live in milliseconds, rounded up. It also passes while the cluster is off.
   * @default `Infinity`: the value does not expire
   */
  readonly ttl?: Duration | undefined
  /** @default PERSISTENT */
  readonly persistence?: PersistenceMode | undefined
}

/** The options that say how long a value is kept. A write in a transaction accepts only these. */
export type RetentionOptions = Pick<WriteOptions, 'ttl' | 'persistence'>
