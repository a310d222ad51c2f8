/**
 * The types that the Raft algorithm, its storage and its server share: log blocks, votes and configurations.
 *
 * This module is experimental, except for the names that stable modules re-export or use in their signatures.
 *
 * @packageDocumentation
 */
export type {
  ClusterLimits,
  ClusterSettings,
  Configuration,
  LimitedClient,
  LoggedConfiguration,
  Server,
} from './configuration.ts'
export type { HardState } from './hard-state.ts'
export type { AcknowledgedEntry, Block, BlockKind, LogPosition, TermRun } from './log-entries.ts'
export type { Incarnation } from './incarnation.ts'
