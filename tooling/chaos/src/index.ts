/**
 * Clusters of real processes on loopback ports, to be killed and stopped at will.
 *
 * @packageDocumentation
 */
export { CuttableTransport } from './cuttable-transport.ts'
export { DetourTransport } from './detour-transport.ts'
export type { Detours } from './detour-transport.ts'
export { freePorts } from '@copycat-tooling/vitest-config/free-ports'
export { Network } from './network.ts'
export { ProcessCluster } from './process-cluster.ts'
export type { ProcessClusterOptions } from './process-cluster.ts'
export type { TimeRecord } from './recorded-map.ts'
export type { ReplicaConfiguration, ReplicaReport } from './replica-messages.ts'
export { startProgram } from './program.ts'
export type { Program } from './program.ts'
