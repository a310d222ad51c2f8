// For `@copycat/cli`, which reads the same variables as `openCopycat`. Not covered by semver: it may change in any release.
export { createTransport } from './environment/create-transport.ts'
export { checkDirectoryMember } from './environment/directory-member.ts'
export { issueJoinToken, noTokenWithoutAddress } from './environment/issue-token.ts'
export {
  ensureLocalCluster,
  findLocalDirectory,
  localMember,
  readLocalCluster,
  unreachableReason,
} from './environment/local-cluster.ts'
export { LocalClusterTransport } from './environment/local-cluster-transport.ts'
export { MemberFileUpdater } from './environment/member-file.ts'
export { placementOf } from './environment/placement.ts'
export type { Placement } from './environment/placement.ts'
export { memberSecretsOf, readSettings, secretsOf, withGeneratedSecret, withSource } from './environment/settings.ts'
export type { Environment, GivenSettings, Settings } from './environment/settings.ts'
export { SharedDirectory } from './environment/shared-directory.ts'
export { clientSettings, environmentFor, memberSettings } from './environment/stored-settings.ts'
// For `@copycat/all`, which supplies the built-in resources.
export { openWithResources } from './open/open-copycat.ts'
