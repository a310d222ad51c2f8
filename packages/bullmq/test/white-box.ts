// What the simulator, the fuzzer and other packages' tests need beyond this package's entry points. It is not published.
export { CopycatBackend } from '../src/client/copycat-backend.ts'
export { Host } from '../src/client/host.ts'
