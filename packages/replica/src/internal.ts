// For `@copycat/all`, whose `openCopycat` handles signals by the same rules. Not covered by semver: it may change in any release.
export { handleStopSignals } from './stop-signals.ts'
