// For the simulator and the fuzzer of this repository. Not covered by semantic versioning.
export { frameHeaderBytes } from './framing/frame.ts'
export type { Checksum } from './framing/frame.ts'
export { negotiateVersion, prefaceBytes, PrefaceReader } from './handshake/preface.ts'
export type { Preface } from './handshake/preface.ts'
export { Heartbeat } from './heartbeat.ts'
export { StreamConnection } from './stream-connection.ts'
export { closeTimeout, resolveStreamLimits } from './stream-options.ts'
export type { StreamConnectionOptions } from './stream-options.ts'
