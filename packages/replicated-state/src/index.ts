/**
 * Everything that the log keeps equal on all members of a cluster: sessions with their results and events, and the
 * state machine. It applies committed entries, and writes and reads snapshots. It uses no network and no disk.
 *
 * @packageDocumentation
 */
export { ReplicatedState } from './replicated-state.ts'
export { decodeConfiguration, encodeConfiguration } from './entries/configuration.ts'
