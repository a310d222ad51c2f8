import { BullMQQueues } from '@copycat/bullmq/resource'
import { CopycatReplica } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import type { MemberOptions, MemberStatus } from './messages.ts'
import { secrets } from './secrets.ts'
import type { Store } from './store.ts'
import { mapOn } from './stores/copycat-store.ts'

/** A member of a Copycat cluster that runs in this process. */
export interface Member {
  status(): Promise<MemberStatus>
  lastIndex(): number
  /** The map as the application in this process uses it, without a connection. */
  openStore(): Promise<Store>
}

/** Opens a replica with a secret and otherwise default options. Resolves when it knows a leader. */
export async function openMember({ directory, ...options }: MemberOptions): Promise<Member> {
  const replica = await CopycatReplica.open({
    bootstrap: 'all',
    ...options,
    transport: new TcpTransport({ secrets }),
    storage: new Storage({ directory }),
    resources: [DistributedMap, DistributedLock, DistributedJobQueue, BullMQQueues],
  })
  return {
    async status() {
      const { state, mayVote } = replica.server.status
      const { user, system } = process.cpuUsage()
      return { isLeader: state === 'leader', isReady: mayVote && (await replica.health()).isReady, cpu: (user + system) / 1e6 }
    },
    lastIndex: () => replica.server.status.lastIndex,
    openStore: async () => ({ ...(await mapOn(replica)), close: () => Promise.resolve() }),
  }
}
