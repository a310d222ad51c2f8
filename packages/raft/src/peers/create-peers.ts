import type { RaftCore } from '@copycat/consensus'
import type { Feature } from '../base/feature.ts'
import type { Peers } from './peers.ts'

/**
 * The feature that keeps `Peers` up to date with the leader and the configuration. `Peers` itself is created before the features,
 * because the bootstrap needs it.
 */
export function createPeers(peers: Peers, core: RaftCore): Feature {
  return {
    roleChanged: ({ leader }) => peers.handleLeaderChange(leader),
    configurationChanged(configuration) {
      // A committed entry may have been compacted, so the term of the last committed one stands in for its own.
      const index = core.configurationIndex
      peers.setConfiguration(configuration, { index, term: core.term(Math.max(index, core.commitIndex)) })
    },
    problems: () => peers.otherClusters,
  }
}
