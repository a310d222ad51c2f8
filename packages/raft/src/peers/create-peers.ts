import type { Feature } from '../base/feature.ts'
import type { Peers } from './peers.ts'

/**
 * The feature that keeps `Peers` up to date with the leader and the configuration. `Peers` itself is created before the features,
 * because the bootstrap needs it.
 */
export function createPeers(peers: Peers): Feature {
  return {
    roleChanged: ({ leader }) => peers.leaderChanged(leader),
    configurationChanged: (configuration) => peers.configured(configuration),
    problems: () => peers.otherClusters,
  }
}
