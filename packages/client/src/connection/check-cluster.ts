import { decodeClusterView, decodeResponse, MessageType } from '@copycat/protocol/wire'
import type { Connection } from '@copycat/transport'
import { ConfigurationError, CopycatError } from '@copycat/utils'

/**
 * Asks a server for its cluster, before the client tells it anything. Another cluster would answer that the session has ended, or
 * would register a new one and serve other data.
 * @param isConfigured false if the id is that of the first cluster that the client has reached.
 * @returns false if the server does not know its cluster yet.
 * @throws (rejects) {ConfigurationError} if it belongs to another cluster.
 */
export async function checkCluster(
  connection: Connection,
  clusterId: string,
  timeout: number,
  isConfigured: boolean = true,
): Promise<boolean> {
  const response = await connection.request(MessageType.cluster, [], { timeout })
  const view = decodeClusterView(decodeResponse(response))
  if (view.clusterId === undefined || view.clusterId === clusterId) return view.clusterId === clusterId

  if (!isConfigured) {
    const message =
      `this client belongs to cluster ${clusterId}, so it rejected the server at ${connection.remoteAddress}, which belongs to `
      + `${view.clusterId}. If a backup was restored, restart the client. Otherwise run \`copycat status\``
    throw new ConfigurationError('members', connection.remoteAddress, 'must belong to one cluster', message)
  }

  const rule = `must be the id of the server's cluster, ${view.clusterId}`
  const message =
    `option clusterId (COPYCAT_CLUSTER_ID) ${rule}, but is ${clusterId}, so the server at ${connection.remoteAddress} was `
    + 'rejected. If the id is right, there is a second cluster'
  throw new ConfigurationError('clusterId', clusterId, rule, message)
}

/** The error for a cluster with the right id, which has lost entries that the client has seen. */
export function behindClientError({ remoteAddress }: Connection): CopycatError {
  const message =
    `the cluster at ${remoteAddress} lacks writes that this client has seen, so it was rejected. Its data may be an old copy. `
    + 'If that is intended, restart the client'
  return new CopycatError('COPYCAT_LOST_WRITES', message, { outcome: 'not-applied' })
}

/** Whether the client has rejected a server because it has other data. */
export function isOtherData(error: unknown): error is CopycatError {
  return CopycatError.is(error, 'COPYCAT_CONFIGURATION') || CopycatError.is(error, 'COPYCAT_LOST_WRITES')
}
