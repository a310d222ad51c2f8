// What the simulator, the fuzzer and other packages' tests need beyond this package's entry points. It is not published.
export type { RaftEvent } from '../src/base/diagnostics.ts'
export { smallLogBytes } from '../src/snapshots/snapshot-policy.ts'
export { decodeHello, encodeHello } from '../src/wire/hello.ts'
export { decodeRaftMessage, encodeRaftMessage } from '../src/wire/raft-message.ts'
