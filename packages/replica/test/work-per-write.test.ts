// @module-tag heavy
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { type File, MemoryFileSystem, Storage } from '@copycat/storage'
import type { Address, Connection, ConnectOptions, TransportServer } from '@copycat/transport'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CopycatReplica, type CopycatReplicaOptions } from '../src/index.ts'
import { replicaOptions, time } from './clusters.ts'

/** Counts the messages that it sends. A request counts twice, because it gets a response. */
class CountingTransport extends LocalTransport {
  messages = 0

  override async connect(address: Address, options?: ConnectOptions): Promise<Connection> {
    return this.counted(await super.connect(address, options))
  }

  override listen(address: Address, onConnection: (connection: Connection) => void): Promise<TransportServer> {
    return super.listen(address, (connection) => onConnection(this.counted(connection)))
  }

  private counted(connection: Connection): Connection {
    const send = connection.send.bind(connection)
    const request = connection.request.bind(connection)

    connection.send = (...args) => {
      this.messages += 1
      return send(...args)
    }
    connection.request = (...args) => {
      this.messages += 2
      return request(...args)
    }

    return connection
  }
}

class CountingFileSystem extends MemoryFileSystem {
  syncs = 0
  syncMillis = 0

  override async open(...args: Parameters<MemoryFileSystem['open']>): Promise<File> {
    const file = await super.open(...args)
    const sync = file.sync.bind(file)
    file.sync = () => {
      this.syncs += 1
      return this.syncMillis === 0 ? sync() : time().sleep(this.syncMillis).then(sync)
    }
    return file
  }
}

async function openCountingCluster(changes: Pick<CopycatReplicaOptions, 'electionTimeout'> = {}) {
  const network = new LocalNetwork()
  const transport = new CountingTransport({ network, context: time().context, logger: silentLogger })
  const fileSystem = new CountingFileSystem()
  const members = [1, 2, 3].map((id) => ({ id, host: `member-${id}`, port: 5001 }))
  const resources = [DistributedMap, DistributedLock, DistributedJobQueue]

  const replicas = await Promise.all(
    members.map(({ id }) => {
      const storage = new Storage({ directory: `data-${id}`, fileSystem })
      return CopycatReplica.open({ ...replicaOptions(network, members, id), ...changes, resources, transport, storage })
    }),
  )
  onTestFinished(async () => {
    await Promise.all(replicas.map((replica) => replica.close()))
  })

  return { replicas, members, transport, fileSystem }
}

// These figures decide how fast writes are, and a benchmark is too noisy to show a small change. If one of them has to grow, say
// why in the commit.
it.each([
  { from: 'a client', at: 'leader', inFlight: 1, entries: 1, messages: 6, syncs: 3 },
  { from: 'a client', at: 'leader', inFlight: 64, entries: 64, messages: 6, syncs: 3 },
  { from: 'a client', at: 'follower', inFlight: 1, entries: 1, messages: 8, syncs: 3 },
  { from: 'the application', at: 'leader', inFlight: 1, entries: 1, messages: 4, syncs: 3 },
  { from: 'the application', at: 'leader', inFlight: 64, entries: 64, messages: 4, syncs: 3 },
  { from: 'the application', at: 'follower', inFlight: 1, entries: 1, messages: 6, syncs: 3 },
  { from: 'the application', at: 'follower', inFlight: 64, entries: 64, messages: 6, syncs: 3 },
])(
  'with $inFlight in flight from $from at the $at, each round of writes costs $messages messages and $syncs syncs',
  async ({ from, at, inFlight, ...expected }) => {
    const { replicas, members, transport, fileSystem } = await openCountingCluster()
    const place = replicas.findIndex(({ server }) => (server.state === 'leader') === (at === 'leader'))
    const client = await CopycatClient.open({ members: [members[place]!], transport, context: time().context })
    onTestFinished(() => client.close())

    const map = await (from === 'a client' ? client : replicas[place]!).create('/map', DistributedMap<number, string>)
    const totals = () => ({
      entries: Math.max(...replicas.map(({ server }) => server.status.lastIndex)),
      messages: transport.messages,
      syncs: fileSystem.syncs,
    })

    const rounds = 20
    const write = async (): Promise<void> => {
      for (let round = 0; round < rounds; round++)
        await Promise.all(Array.from({ length: inFlight }, (_, key) => map.set(key, 'value')))
    }

    // A new leader tells all followers about each commit for a second, and it logs a hash of its state after the first write.
    await time().sleep(2_000)
    await write()

    const before = totals()
    await write()
    const after = totals()

    const perRound = (part: keyof typeof before): number => (after[part] - before[part]) / rounds
    expect({ entries: perRound('entries'), messages: perRound('messages'), syncs: perRound('syncs') }).toEqual(expected)
  },
)

describe.each([10, 50, 150])('While time passes on a disk that takes %i ms to sync', (syncMillis) => {
  const rounds = 20

  async function openFollower() {
    const { replicas, fileSystem } = await openCountingCluster({ electionTimeout: 2_000 })
    const copycat = replicas.find(({ server }) => server.state === 'follower')!

    /** Repeats a call, and returns how many syncs each member made for it on average. */
    async function countSyncs(call: () => Promise<unknown>): Promise<number> {
      await time().sleep(2_000)
      fileSystem.syncMillis = syncMillis
      fileSystem.syncs = 0

      for (let round = 0; round < rounds; round++) await call()

      fileSystem.syncMillis = 0
      return fileSystem.syncs / replicas.length / rounds
    }

    return { copycat, countSyncs }
  }

  it('sequential writes take one sync each', async () => {
    const { copycat, countSyncs } = await openFollower()
    const map = await copycat.create('/map', DistributedMap<string, number>)

    const syncs = await countSyncs(() => map.set('key', 1))

    expect(syncs).toBe(1)
  })

  it('a write under a lock takes two syncs, because the release shares one with the next request', async () => {
    const { copycat, countSyncs } = await openFollower()
    const map = await copycat.create('/map', DistributedMap<string, number>)
    const lock = await copycat.create('/lock', DistributedLock)

    const syncs = await countSyncs(() => lock.withLock(() => map.set('key', 1)))

    expect(syncs).toBe(2)
  })

  it('a job takes one sync to be added and one to complete', async () => {
    const { copycat, countSyncs } = await openFollower()
    const queue = await copycat.create('/jobs', DistributedJobQueue<number, number>)
    await queue.work(({ data }) => data)

    const syncs = await countSyncs(async () => {
      const { id } = await queue.add(1)
      await queue.result(id)
    })

    expect(syncs).toBe(2)
  })
})
