// @module-tag heavy
import { type ConnectionStrategy, leaderFirst } from '@copycat/client'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { type Copycat, CopycatClient } from '@copycat/core'
import type { Member } from '@copycat/protocol'
import { CopycatReplica } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { openCopycat } from '../src/index.ts'
import type { Instance } from '../src/open/instance.ts'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'

/** Opens Copycat, and returns it with the client that handles its calls. */
type Open = (members: readonly Member[]) => Promise<{ copycat: Copycat; client: CopycatClient }>

function newTransport(): TcpTransport {
  const transport = new TcpTransport({ logger: silentLogger, heartbeatInterval: Infinity, handshakeTimeout: 20_000 })
  onTestFinished(() => transport.close())
  return transport
}

function clientWith(options: { readonly strategy?: ConnectionStrategy }): Open {
  return async (members) => {
    const client = await CopycatClient.open({ members, transport: newTransport(), logger: silentLogger, ...options })
    return { copycat: client, client }
  }
}

const instance: Open = async (members) => {
  const copycat = await openCopycat({ members, role: 'client', logger: silentLogger, handleSignals: false })
  return { copycat, client: (copycat as Instance)['opened'] as CopycatClient }
}

describe('A client whose server is not the leader', () => {
  it.each<[string, Open]>([
    ['CopycatClient', clientWith({})],
    ['CopycatClient with leaderFirst', clientWith({ strategy: leaderFirst })],
    ['openCopycat', instance],
  ])('moves to the leader: %s', { timeout: 60_000 }, async (_, open) => {
    const members = (await freePorts(3)).map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
    const common = { members, resources: [DistributedMap], logger: silentLogger, electionTimeout: 1_000 }
    const replicas = await Promise.all(
      members.map(({ id }) =>
        CopycatReplica.open({ ...common, memberId: id, transport: newTransport(), storage: new Storage({ level: 'MEMORY' }) }),
      ),
    )
    onTestFinished(async () => void (await Promise.all(replicas.map((replica) => replica.close()))))

    const { copycat, client } = await open(members)
    onTestFinished(() => copycat.close())

    const serverOfClient = (): number | undefined =>
      members.find(({ host, port }) => client['client'].connectedTo === `${host}:${port}`)?.id
    const target = members.find(({ id }) => id !== serverOfClient())!.id

    await vi.waitFor(
      async () => {
        const leader = replicas.find(({ server }) => server.state === 'leader')!.server

        if (leader.memberId !== target) await leader.cluster.transferLeadership(target)
        await copycat.exists('/anything')

        expect(serverOfClient()).toBe(target)
      },
      { timeout: 20_000 },
    )
  })
})
