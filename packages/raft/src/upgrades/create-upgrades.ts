import type { Feature } from '../base/feature.ts'
import type { FeatureDependencies } from '../replication/create-replication.ts'
import { ServerMessageType } from '../wire/server-message-type.ts'
import { decodeStopNotification } from '../wire/stop-notification.ts'
import { MemberCapabilities } from './member-capabilities.ts'
import { Upgrades } from './upgrades.ts'

/** Tracks which code the members run, and on the leader activates the code revisions that all members have. */
export interface UpgradesFeature extends Feature {
  readonly memberCapabilities: MemberCapabilities
  readonly upgrades: Upgrades
}

export function createUpgrades({ core, driver, state, peers, options }: FeatureDependencies): UpgradesFeature {
  const memberCapabilities = new MemberCapabilities(core, state, peers, options)
  const upgrades = new Upgrades(driver, memberCapabilities, options.logger)

  return {
    memberCapabilities,
    upgrades,
    notifications: {
      [ServerMessageType.stopped](from, bytes) {
        peers.hellos.recordStop(from, decodeStopNotification(bytes))
        upgrades.check()
      },
    },
    leadershipStarted: () => upgrades.start(),
    leadershipEnded: () => upgrades.stop(),
    configurationChanged: () => upgrades.check(),
    peerConnected: () => upgrades.check(),
    everySecond: () => upgrades.check(),
    problems: () => memberCapabilities.problems,
  }
}
