import { checkInteger, type ClientLimits, type OptionRule, type OptionRules } from '@copycat/utils'
import type { ClusterLimits } from '@copycat/raft-types'

// Decides replicated state.
const mebibyte = 1024 * 1024

/** The limits of a cluster whose initial members specify no others in their options. */
// Decides replicated state.
export const defaultLimits: ClusterLimits = Object.freeze({
  maxEntrySize: 8 * mebibyte,
  maxSessions: 100_000,
  maxEventsPerSession: 16_384,
  maxUnacknowledgedBytes: 512 * mebibyte,
  maxStateBytes: 2048 * mebibyte,
})

const atLeastOne: OptionRule = (option, value) => checkInteger(option, value, 1)

/** The rule for `maxEntrySize`: at most 15 MiB, because a command or an event must fit into one message. */
const fitsMessage: OptionRule = (option, value) => checkInteger(option, value, 1, 15 * mebibyte)

/** The validation rule of each cluster limit. The order of the keys is the order of the fields in a configuration entry. */
export const clusterLimitRules: OptionRules<ClusterLimits> = Object.freeze({
  maxEntrySize: fitsMessage,
  maxSessions: atLeastOne,
  maxEventsPerSession: atLeastOne,
  maxUnacknowledgedBytes: atLeastOne,
  maxStateBytes: atLeastOne,
})

/** The validation rule of each per-client limit, in the order in which they are encoded. `null` removes a limit. */
export const clientLimitRules: OptionRules<ClientLimits> = Object.freeze({
  maxSessions: (option, value) => checkInteger(option, value ?? 0, 0),
  maxUnacknowledgedBytes: (option, value) => checkInteger(option, value ?? 1, 1),
  maxOperationsPerSecond: (option, value) => checkInteger(option, value ?? 1, 1),
} satisfies OptionRules<ClientLimits>)

/** The names of the cluster limits, in the order in which a configuration entry encodes them. */
export const clusterLimitNames: readonly (keyof ClusterLimits)[] = Object.freeze(
  Object.keys(clusterLimitRules) as (keyof ClusterLimits)[],
)

/** Picks the cluster limits from a server's options. */
export function limitsOf(options: ClusterLimits): ClusterLimits {
  return Object.fromEntries(clusterLimitNames.map((name) => [name, options[name]])) as unknown as ClusterLimits
}
