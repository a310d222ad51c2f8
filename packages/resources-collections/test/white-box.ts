// What the simulator, the fuzzer and other packages' tests need beyond this package's entry points. It is not published.
export type { MapView } from '../src/map/transaction-views.ts'
export { hasCollectionRule } from '../src/revisions.ts'
