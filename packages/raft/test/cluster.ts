import { VirtualTime } from '@copycat-tooling/virtual-time'
import { RaftClient, type RaftClientOptions } from '@copycat/client'
import { RaftServer, type RaftServerOptions } from '@copycat/raft'
import type { Member } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import { type FileSystem, MemoryFileSystem, Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport, type LocalTransportOptions } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { Counter } from './counter.ts'

/** Servers in this process on a local network and on virtual time, each with a file system of its own. */
export class Cluster {
  readonly time: VirtualTime = VirtualTime.ofTest()
  readonly network: LocalNetwork = new LocalNetwork()
  /** The initial members. */
  readonly members: readonly Member[]
  readonly servers: Map<number, RaftServer> = new Map()
  private readonly fileSystems: Map<number, FileSystem>
  private readonly clients: RaftClient[] = []
  private readonly machine: () => StateMachine
  private readonly options: Partial<RaftServerOptions>

  constructor(
    fileSystems: readonly FileSystem[],
    machine: () => StateMachine = () => new Counter(),
    options: Partial<RaftServerOptions> = {},
  ) {
    this.machine = machine
    this.options = options
    this.members = fileSystems.map((_, at) => memberOf(at + 1))
    this.fileSystems = new Map(fileSystems.map((fileSystem, at) => [at + 1, fileSystem]))
  }

  /** Another transport on the network of the cluster. */
  transport(options: LocalTransportOptions = {}): LocalTransport {
    return new LocalTransport({ network: this.network, context: this.time.context, logger: silentLogger, ...options })
  }

  /** The latest server of each member that was opened, even if it has closed since. */
  get allServers(): RaftServer[] {
    return [...this.servers.values()]
  }

  server(id: number): RaftServer {
    return this.servers.get(id)!
  }

  async open(id: number, options: Partial<RaftServerOptions> = {}): Promise<RaftServer> {
    const server = await RaftServer.open({
      memberId: id,
      members: this.members,
      transport: this.transport(),
      context: this.time.context,
      logger: silentLogger,
      openTimeout: 10_000,
      bootstrap: 'all',
      storage: new Storage({ directory: 'data', fileSystem: this.fileSystems.get(id)!, maxSegmentSize: 64 * 1024 }),
      stateMachine: this.machine(),
      ...this.options,
      ...options,
    })
    this.servers.set(id, server)
    return server
  }

  /** Opens a server that is not an initial member, or opens it again. It only knows the address of the member `contact`. */
  join(id: number, contact: number, options: Partial<RaftServerOptions> = {}): Promise<RaftServer> {
    if (!this.fileSystems.has(id)) this.fileSystems.set(id, new MemoryFileSystem())
    return this.open(id, { join: true, members: [memberOf(id), memberOf(contact)], ...options })
  }

  async openAll(): Promise<void> {
    await Promise.all(this.members.map(({ id }) => this.open(id)))
  }

  /** Closes the servers, but not their clients. */
  async closeServers(): Promise<void> {
    await Promise.all(this.allServers.map((server) => server.close()))
  }

  async client(
    options: Partial<
      Pick<RaftClientOptions, 'name' | 'sessionTimeout' | 'strategy' | 'transport' | 'recovery' | 'openTimeout' | 'serializer'>
    > = {},
  ): Promise<RaftClient> {
    const client = await RaftClient.open({
      members: this.members,
      transport: this.transport(),
      context: this.time.context,
      logger: silentLogger,
      ...options,
    })
    this.clients.push(client)
    return client
  }

  /** A client that only ever talks to the leader of this moment, or only to one that follows it. */
  async clientAt(
    role: 'leader' | 'follower',
    options: Partial<Pick<RaftClientOptions, 'name' | 'sessionTimeout' | 'recovery'>> = {},
  ): Promise<RaftClient> {
    const { memberId } = await this.leader()
    const member = this.members.find(({ id }) => (id === memberId) === (role === 'leader'))!
    return this.client({ ...options, strategy: () => [member] })
  }

  /** The server that leads, as soon as one does. */
  async leader(): Promise<RaftServer> {
    for (;;) {
      const leader = this.allServers.find((server) => server.state === 'leader')
      if (leader !== undefined) return leader
      await this.time.sleep(5)
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.close()))
    await Promise.all(this.allServers.map((server) => server.close().catch(() => undefined)))
  }
}

export function memoryDisks(count: number): MemoryFileSystem[] {
  return Array.from({ length: count }, () => new MemoryFileSystem())
}

function memberOf(id: number): Member {
  return { id, host: `host${id}`, port: 5001 }
}
