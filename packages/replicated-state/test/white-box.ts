// What the simulator, the fuzzer and other packages' tests need beyond this package's entry points. It is not published.
export { noAlarms } from '../src/entries/quota-alarms.ts'
export { decodeControlRecord } from '../src/entries/control-record.ts'
export { decodeSessionRecord } from '../src/entries/session-record.ts'
