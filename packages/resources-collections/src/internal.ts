// For Copycat's own packages. Not covered by semver: anything here may change in any release.
export type { MapView } from './map/transaction-views.ts'
