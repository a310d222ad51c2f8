import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import type { AdminClientOptions } from '@copycat/client'
import { CopycatReplica } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock, DistributedReadWriteLock, DistributedSemaphore } from '@copycat/resources-coordination'
import { DistributedJobQueue, UnrecoverableError } from '@copycat/resources-jobs'
import { Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { onTestFinished } from 'vitest'

type Access = Pick<AdminClientOptions, 'members' | 'transport'>

const members = [1, 2, 3].map((id) => ({ id, host: `member-${id}`, port: 5001 }))

function memberOptions(id: number, directory: string | undefined) {
  return {
    memberId: id,
    members,
    storage: new Storage(directory === undefined ? { level: 'MEMORY' } : { directory: path.join(directory, String(id)) }),
    resources: [DistributedMap, DistributedLock, DistributedReadWriteLock, DistributedSemaphore, DistributedJobQueue],
    electionTimeout: 300,
    heartbeatInterval: 60,
    logger: silentLogger,
  }
}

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
    const transports = [...members, undefined].map(() => new LocalTransport({ network, logger: silentLogger }))
    const replicas = await Promise.all(
      members.map(({ id }) =>
        CopycatReplica.open({ ...memberOptions(id, directory), transport: transports[id - 1]!, bootstrap: 'all' }),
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

export function temporaryDirectory(): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'copycat-console-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

/** How to reach all members, or only member 2, as through a port forward. */
interface WaitingMembers {
  readonly access: Access
  readonly portForward: Access
}

/** Starts three members as in production, without `bootstrap`, and doesn't wait for them to form a cluster. */
export function startMembers(directory: string, ids: readonly number[] = [1, 2, 3]): WaitingMembers {
  const network = new LocalNetwork()
  const newTransport = (host?: string): LocalTransport =>
    new LocalTransport({ network, ...(host !== undefined && { host }), logger: silentLogger })

  const stop = new AbortController()
  const openings = ids.map((id) =>
    CopycatReplica.open({ ...memberOptions(id, directory), transport: newTransport(), signal: stop.signal }).catch(
      () => undefined,
    ),
  )
  onTestFinished(async () => {
    stop.abort()
    for (const replica of await Promise.all(openings)) await replica?.close()
  })

  network.partition(['laptop'], ['member-1', 'member-3'])
  return {
    access: { members, transport: newTransport() },
    portForward: { members: [members[1]!], transport: newTransport('laptop') },
  }
}

/** A cluster with the queue `/mails` that was stopped, and started again after members 2 and 3 had lost their volumes. */
export async function loseTwoVolumes(): Promise<WaitingMembers> {
  return startMembers(await directoryWithout(['2', '3']))
}

/** Like {@link loseTwoVolumes}, but only member 2 has lost its volume, and member 3 stays down. */
export async function loseVolumeAndMember(): Promise<WaitingMembers> {
  return startMembers(await directoryWithout(['2']), [1, 2])
}

async function directoryWithout(lostIds: readonly string[]): Promise<string> {
  const directory = temporaryDirectory()
  {
    await using cluster = await Cluster.open(directory)
    await failJobs(cluster, 1)
  }

  for (const id of lostIds) rmSync(path.join(directory, id), { recursive: true })
  return directory
}
