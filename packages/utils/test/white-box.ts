// What the simulator, the fuzzer and other packages' tests need beyond this package's entry points. It is not published.
export { listenerChannel } from '../src/listeners.ts'
export type { ListenerFailure } from '../src/listeners.ts'
