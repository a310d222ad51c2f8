import { VirtualTime } from '@copycat-tooling/virtual-time'
import type { ResourceType } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { type Context, silentLogger } from '@copycat/utils'
import { onTestFinished } from 'vitest'
import { CopycatReplica, type CopycatReplicaOptions } from '../src/index.ts'

/** Replicas of one cluster in this process, on a network of their own. They are closed when the test ends. */
export interface Cluster {
  readonly network: LocalNetwork
  readonly members: CopycatReplicaOptions['members']
  readonly replicas: readonly CopycatReplica[]
}

/** The clock of the test that runs now. */
export const time = (): VirtualTime => VirtualTime.ofTest()

/** A transport on the network, by default on virtual time. */
export function transportOn(network: LocalNetwork, context: Context = time().context): LocalTransport {
  return new LocalTransport({ network, context, logger: silentLogger })
}

/**
 * Options of the member `memberId`, with timeouts as short as a busy machine allows.
 * @param context a test that uses real sockets or files passes a `SystemContext`.
 */
export function replicaOptions(
  network: LocalNetwork,
  members: CopycatReplicaOptions['members'],
  memberId: number,
  context: Context = time().context,
): CopycatReplicaOptions {
  return {
    memberId,
    members,
    context,
    transport: transportOn(network, context),
    bootstrap: 'all',
    storage: new Storage({ level: 'MEMORY' }),
    resources: [DistributedMap],
    electionTimeout: 300,
    heartbeatInterval: 60,
    openTimeout: 15_000,
    logger: silentLogger,
  }
}

export async function openCluster(
  size: number,
  resources: (memberId: number) => readonly ResourceType[] = () => [DistributedMap],
  changes: Pick<CopycatReplicaOptions, 'checkDeterminism' | 'context' | 'recovery' | 'sessionTimeout'> = {},
): Promise<Cluster> {
  const network = new LocalNetwork()
  const members = Array.from({ length: size }, (_, at) => ({ id: at + 1, host: `member-${at + 1}`, port: 5001 }))
  const replicas = await Promise.all(
    members.map(({ id }) =>
      CopycatReplica.open({
        ...replicaOptions(network, members, id, changes.context),
        resources: resources(id),
        ...changes,
      }),
    ),
  )
  onTestFinished(async () => {
    await Promise.all(replicas.map((replica) => replica.close()))
  })

  return { network, members, replicas }
}
