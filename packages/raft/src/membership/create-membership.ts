import type { Feature } from '../base/feature.ts'
import type { FeatureDependencies } from '../replication/create-replication.ts'
import { ServerMessageType } from '../wire/server-message-type.ts'
import { MembershipChanges, type MembershipView } from './membership-changes.ts'
import { OwnMembership } from './own-membership.ts'
import { SettingsChanges } from './settings-changes.ts'

/** On the leader, changes the members and settings of the cluster. On every server, checks that it is still a member. */
export interface MembershipFeature extends Feature {
  readonly own: OwnMembership
  readonly settings: SettingsChanges
}

export function createMembership(
  { core, driver, state, peers, options, configurations, fail }: FeatureDependencies,
  { disk, upgrades }: Pick<MembershipView, 'disk' | 'upgrades'>,
): MembershipFeature {
  const settings = new SettingsChanges(driver, peers, options)
  const changes = new MembershipChanges(driver, { core, state, disk, peers, upgrades }, options)
  const own = new OwnMembership(core, peers, options, configurations[0].configuration, fail)
  for (const configuration of configurations) own.handleConfiguration(configuration)

  return {
    own,
    settings,
    requests: { membership: (bytes, respond) => changes.receive(bytes, respond) },
    notifications: { [ServerMessageType.removed]: () => own.check() },
    start: () => own.start(),
    stop: () => own.stop(),
    leadershipStarted() {
      settings.start()
      changes.start()
    },
    leadershipEnded() {
      settings.stop()
      changes.stop()
    },
    configurationChanged: (configuration) => own.handleConfiguration({ index: core.configurationIndex, configuration }),
    peerConnected: () => own.handlePeerConnected(),
    settled: () => own.handleSettled(),
    everySecond: () => changes.maintainMembers(),
  }
}
