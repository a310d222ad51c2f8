import { decodeClusterView, decodeResponse, MessageType } from '@copycat/protocol/wire'
import type { Connection } from '@copycat/transport'
import { ConfigurationError } from '@copycat/utils'

/**
 * Asks a server for its cluster, before the client tells it anything. Another cluster would answer that the session has ended, or
 * would register a new one and serve other data.
 * @returns false if the server does not know its cluster yet.
 * @throws (rejects) {ConfigurationError} if it belongs to another cluster.
 */
export async function checkCluster(connection: Connection, clusterId: string, timeout: number): Promise<boolean> {
  const response = await connection.request(MessageType.cluster, [], { timeout })
  const view = decodeClusterView(decodeResponse(response))
  if (view.clusterId === undefined || view.clusterId === clusterId) return view.clusterId === clusterId

  const rule = `must be the id of the server's cluster, ${view.clusterId}`
  const message =
    `option clusterId (COPYCAT_CLUSTER_ID) ${rule}, but is ${clusterId}, so the server at ${connection.remoteAddress} was `
    + 'rejected. If the id is right, there is a second cluster'
  throw new ConfigurationError('clusterId', clusterId, rule, message)
}
