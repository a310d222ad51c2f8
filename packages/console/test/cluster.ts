import path from 'node:path'
import type { AdminClientOptions } from '@copycat/client'
import { CopycatReplica } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue, UnrecoverableError } from '@copycat/resources-jobs'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'

/** Three replicas in this process, on a network of their own. */
export class Cluster implements AsyncDisposable {
  readonly replicas: readonly CopycatReplica[]
  /** With these options a console finds the cluster. */
  readonly access: Pick<AdminClientOptions, 'members' | 'transport'>
  private readonly transports: readonly LocalTransport[]
  private readonly network: LocalNetwork

  private constructor(
    replicas: readonly CopycatReplica[],
    transports: readonly LocalTransport[],
    network: LocalNetwork,
    access: Pick<AdminClientOptions, 'members' | 'transport'>,
  ) {
    this.replicas = replicas
    this.transports = transports
    this.network = network
    this.access = access
  }

  /** @param directory for the logs. Without it, they are in memory, which each member reports as a problem. */
  static async open(directory?: string): Promise<Cluster> {
    const network = new LocalNetwork()
    const members = [1, 2, 3].map((id) => ({ id, host: `member-${id}`, port: 5001 }))
    const transports = [...members, undefined].map(() => new LocalTransport({ network, logger: silentLogger }))
    const replicas = await Promise.all(
      members.map(({ id }) =>
        CopycatReplica.open({
          memberId: id,
          members,
          transport: transports[id - 1]!,
          bootstrap: 'all',
          storage: new Storage(directory === undefined ? { level: 'MEMORY' } : { directory: path.join(directory, String(id)) }),
          resources: [DistributedMap, DistributedLock, DistributedJobQueue],
          electionTimeout: 300,
          heartbeatInterval: 60,
          logger: silentLogger,
        }),
      ),
    )

    return new Cluster(replicas, transports, network, { members: [members[0]!], transport: transports[3]! })
  }

  get leader(): CopycatReplica {
    return this.replicas.find(({ server }) => server.state === 'leader')!
  }

  /** Access to one replica only, as through a port forward. Dialing the others takes until the timeout. */
  accessThrough({ server }: CopycatReplica): Pick<AdminClientOptions, 'members' | 'transport'> {
    const others = this.replicas.filter((replica) => replica.server !== server).map((replica) => replica.server.address.host)
    this.network.partition(['laptop'], others)

    return {
      members: [server.address],
      transport: new LocalTransport({ network: this.network, host: 'laptop', logger: silentLogger }),
    }
  }

  /** Cuts all connections of a replica at once, as the end of its process does. */
  async kill(replica: CopycatReplica): Promise<void> {
    await this.transports[replica.server.memberId - 1]!.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.replicas.map((replica) => replica.close()))
  }
}

/** Creates the queue `/mails` with failed jobs and no worker. */
export async function failJobs(
  cluster: Cluster,
  count: number,
  groupOf?: (data: number) => string,
): Promise<DistributedJobQueue<number>> {
  const mails = await cluster.leader.create('/mails', DistributedJobQueue<number>)
  const worker = await mails.work(() => Promise.reject(new UnrecoverableError('no mailbox')))
  const added = await mails.addBulk(Array.from({ length: count }, (_, data) => ({ data, group: groupOf?.(data) })))

  await Promise.allSettled(added.map(({ id }) => mails.result(id)))
  await worker.close()
  return mails
}
