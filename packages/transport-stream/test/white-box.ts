// What the simulator and the fuzzer need beyond this package's entry points. It is not published.
export { frameHeaderBytes } from '../src/framing/frame.ts'
export type { Checksum } from '../src/framing/frame.ts'
export { negotiateVersion, prefaceBytes, PrefaceReader } from '../src/handshake/preface.ts'
export type { Preface } from '../src/handshake/preface.ts'
export { Heartbeat } from '../src/heartbeat.ts'
export { StreamConnection } from '../src/stream-connection.ts'
export { closeTimeout, resolveStreamLimits } from '../src/stream-options.ts'
export type { StreamConnectionOptions } from '../src/stream-options.ts'
