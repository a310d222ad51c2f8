import type { RaftCore } from '@copycat/consensus'
import type { Feature } from '../base/feature.ts'
import { OldCopyCheck } from './old-copy-check.ts'
import type { Peers } from './peers.ts'

/**
 * The feature that keeps `Peers` up to date with the leader and the configuration. `Peers` itself is created before the features,
 * because the bootstrap needs it.
 */
export function createPeers(peers: Peers, core: RaftCore): Feature {
  const oldCopyCheck = new OldCopyCheck(core)
  peers.hellos.oldCopyCheck = oldCopyCheck

  return {
    roleChanged: ({ leader }) => peers.handleLeaderChange(leader),
    configurationChanged(configuration) {
      oldCopyCheck.recordConfiguration()
      peers.setConfiguration(configuration)
    },
    problems: () => peers.otherClusters,
  }
}
