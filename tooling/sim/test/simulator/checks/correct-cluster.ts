import type { Block } from '@copycat/raft-types'
import { commands, WatchedCluster } from './watched-cluster.ts'

export const first: Block = commands(1, 1, 'a')
export const second: Block = commands(2, 1, 'b', 'c')

/** Member 1 leads term 1; three entries are committed at members 1 and 2 and applied there. */
export function correctCluster(): WatchedCluster {
  const cluster = new WatchedCluster()
  cluster.elect(1).replicate(first).replicate(second)
  for (const id of [1, 2]) cluster.server(id).applies(first, 11).applies(second, 12).is({})
  return cluster
}

/** The first violation that the checks report when this happens on a correct cluster. */
export function violationAfter(bad: (cluster: WatchedCluster) => void): string | undefined {
  const cluster = correctCluster()
  bad(cluster)
  return cluster.broken[0]
}
