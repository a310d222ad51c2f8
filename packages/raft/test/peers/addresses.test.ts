// @module-tag heavy
import type { Address, Connection, ConnectOptions } from '@copycat/transport'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { afterEach, describe, expect, it } from 'vitest'
import { RaftServer } from '@copycat/raft'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { Counter } from '../counter.ts'

const publishedPort = 5001
const containerPort = 6001

/**
 * Ports are published, as those of containers: others reach a member at the published port only, which leads to the one inside.
 */
class PortMappingTransport extends LocalTransport {
  readonly dialed: Connection[] = []

  override async connect(address: Address, options?: ConnectOptions): Promise<Connection> {
    if (address.port !== publishedPort) throw new Error(`no route to ${address.host}:${address.port}`)

    const connection = await super.connect({ host: address.host, port: containerPort }, options)
    this.dialed.push(connection)
    return connection
  }
}

const servers: RaftServer[] = []
const transports: PortMappingTransport[] = []

/** @param ownPort the port in each member's own entry. */
async function openAll(ownPort: number, listen: { port?: number }): Promise<void> {
  const network = new LocalNetwork()
  const ids = [1, 2, 3]
  const opened = ids.map((memberId) => {
    const transport = new PortMappingTransport({ network, logger: silentLogger })
    transports.push(transport)
    return RaftServer.open({
      memberId,
      members: ids.map((id) => ({ id, host: `host${id}`, port: id === memberId ? ownPort : publishedPort })),
      listen,
      transport,
      bootstrap: 'all',
      storage: new Storage({ directory: 'data', fileSystem: new MemoryFileSystem(), maxSegmentSize: 64 * 1024 }),
      stateMachine: new Counter(),
      logger: silentLogger,
    })
  })
  servers.push(...(await Promise.all(opened)))
}

afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.close()))
  transports.length = 0
})

describe('Addresses of members', () => {
  it('a server listens elsewhere than others reach it, and advertises that address to clients', async () => {
    await openAll(publishedPort, { port: containerPort })

    expect(servers.map(({ address }) => address.port)).toEqual([publishedPort, publishedPort, publishedPort])
    expect(servers[0]!.cluster.members.map(({ port }) => port)).toEqual([publishedPort, publishedPort, publishedPort])
  })

  it('members reconnect even if each advertises an address that only it can use', async () => {
    await openAll(containerPort, {})

    for (const { dialed } of transports) for (const connection of dialed.splice(0)) connection.close()

    await commitAnEntry()
  })
})

/** Resolves when a leader has committed a new entry: it reaches a majority. */
async function commitAnEntry(): Promise<void> {
  for (;;) {
    const leader = servers.find(({ state }) => state === 'leader')
    const isCommitted = await leader?.cluster.setLeaseReads(true).then(
      () => true,
      () => false,
    )
    if (isCommitted === true) return

    await new Promise((resolve) => setTimeout(resolve, 5))
  }
}

describe('a member that comes back elsewhere', () => {
  const fileSystems = [1, 2, 3].map(() => new MemoryFileSystem())
  const network = new LocalNetwork()

  async function open(memberId: number, hosts: readonly string[]): Promise<RaftServer> {
    const server = await RaftServer.open({
      memberId,
      members: hosts.map((host, at) => ({ id: at + 1, host, port: 5001 })),
      transport: new LocalTransport({ network, logger: silentLogger }),
      bootstrap: 'all',
      storage: new Storage({ directory: 'data', fileSystem: fileSystems[memberId - 1]!, maxSegmentSize: 64 * 1024 }),
      stateMachine: new Counter(),
      logger: silentLogger,
    })
    servers.push(server)
    return server
  }

  it('logs its new address, so that members that it never contacted can find it', { tags: 'heavy' }, async () => {
    const initialMembers = ['host1', 'host2', 'host3']
    const [first, second, third] = await Promise.all([1, 2, 3].map((id) => open(id, initialMembers)))
    const logged = new Promise<void>((resolve) => {
      second!.cluster.onMemberChange(({ type, member }) => {
        if (type === 'moved' && member.host === 'elsewhere') resolve()
      })
    })

    await third!.close()
    const moved = await open(3, ['host1', 'host2', 'elsewhere'])

    await logged
    await moved.close()
    await first!.close()
    const addressAt = (server: RaftServer): string | undefined => server.cluster.members.find(({ id }) => id === 3)?.host

    // It has met nobody since it has started anew, except the second member.
    expect(addressAt(await open(1, initialMembers))).toBe('elsewhere')
  })
})
