// What the simulator, the fuzzer and other packages' tests need beyond this package's entry points. It is not published.
export { decodeReadIndex } from '../src/queries/read-index.ts'
export { decodeSessionList, encodeEndSession, encodeSessionListRequest } from '../src/sessions/session-list.ts'
