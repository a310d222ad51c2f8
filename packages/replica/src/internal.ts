// For `@copycat/all`, whose `openCopycat` handles signals by the same rules. Not covered by semver: it may change in any release.
export type { AnyReplicaOptions } from './options.ts'
export { handleStopSignals } from './stop-signals.ts'
export { loadResources } from './thread/load-resources.ts'
export { load as loadReference } from './thread/module-reference.ts'
