// @module-tag heavy
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { type File, MemoryFileSystem, Storage } from '@copycat/storage'
import type { Address, Connection, ConnectOptions, TransportServer } from '@copycat/transport'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { CopycatReplica } from '../src/index.ts'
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

  override async open(...args: Parameters<MemoryFileSystem['open']>): Promise<File> {
    const file = await super.open(...args)
    const sync = file.sync.bind(file)
    file.sync = () => {
      this.syncs += 1
      return sync()
    }
    return file
  }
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
    const { context } = time()
    const network = new LocalNetwork()
    const transport = new CountingTransport({ network, context, logger: silentLogger })

    const fileSystem = new CountingFileSystem()
    const members = [1, 2, 3].map((id) => ({ id, host: `member-${id}`, port: 5001 }))
    const replicas = await Promise.all(
      members.map(({ id }) => {
        const storage = new Storage({ directory: `data-${id}`, fileSystem })
        return CopycatReplica.open({ ...replicaOptions(network, members, id), transport, storage })
      }),
    )

    const place = replicas.findIndex(({ server }) => (server.state === 'leader') === (at === 'leader'))
    const client = await CopycatClient.open({ members: [members[place]!], transport, context })
    onTestFinished(async () => {
      await client.close()
      await Promise.all(replicas.map((replica) => replica.close()))
    })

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
