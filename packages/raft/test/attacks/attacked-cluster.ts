import { RaftClient } from '@copycat/client'
import type { Member } from '@copycat/protocol'
import type { StateMachine } from '@copycat/state-machine'
import { Storage } from '@copycat/storage'
import type { Connection } from '@copycat/transport'
import type { Secrets } from '@copycat/transport-stream'
import { TcpTransport, type TcpTransportOptions } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { onTestFinished } from 'vitest'
import { RaftServer, type RaftServerOptions } from '../../src/index.ts'
import { Add, Counter } from '../counter.ts'

const secrets = {
  members: ['the secret of members'],
  clients: { honest: ['the secret of honest clients'], attacker: ['the secret of the attacker'] },
}

/** With these, a transport connects as the honest client. */
export const honestSecrets: Secrets = { clients: { honest: secrets.clients.honest } }

const quiet = { logger: silentLogger, connectTimeout: 10_000 }

/** Servers with secrets over TCP, an honest client, and an attacker that has the secret of a client, or that of members. */
export class AttackedCluster {
  readonly servers: readonly RaftServer[]
  readonly client: RaftClient
  private sum = 0

  private constructor(servers: readonly RaftServer[], client: RaftClient) {
    this.servers = servers
    this.client = client
  }

  static async open(
    size: number,
    options: Partial<RaftServerOptions> & { readonly machine?: () => StateMachine; readonly tcp?: TcpTransportOptions } = {},
  ): Promise<AttackedCluster> {
    const { machine = () => new Counter(), tcp, ...serverOptions } = options
    const ports = await freePorts(size)
    const members: readonly Member[] = ports.map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
    const servers = await Promise.all(
      members.map(async ({ id }) => {
        const transport = new TcpTransport({ secrets, ...quiet, ...tcp })
        const server = await RaftServer.open({
          memberId: id,
          members,
          transport,
          storage: new Storage({ level: 'MEMORY' }),
          stateMachine: machine(),
          // Other processes may take the processor from this one for a while.
          electionTimeout: 3_000,
          logger: silentLogger,
          ...serverOptions,
        })
        onTestFinished(async () => {
          await server.close()
          await transport.close()
        })

        return server
      }),
    )

    const transport = new TcpTransport({ secrets: honestSecrets, ...quiet })
    const client = await RaftClient.open({ members, transport, logger: silentLogger })
    onTestFinished(async () => {
      await client.close()
      await transport.close()
    })

    return new AttackedCluster(servers, client)
  }

  server(role: 'leader' | 'follower'): RaftServer {
    return this.servers.find(({ state }) => state === role)!
  }

  /** A connection of the attacker. */
  async dial(server: RaftServer, as: 'client' | 'member' = 'client'): Promise<Connection> {
    const own = as === 'member' ? { members: secrets.members } : { clients: { attacker: secrets.clients.attacker } }
    const transport = new TcpTransport({ secrets: own, heartbeatInterval: Infinity, ...quiet })
    onTestFinished(() => transport.close())
    return transport.connect(server.address)
  }

  /** Lets the honest client add one, and checks that nothing was lost or applied twice. */
  async add(): Promise<void> {
    this.sum += 1
    const sum = await this.client.submit(new Add(1))
    if (sum !== this.sum) throw new Error(`the sum is ${sum}, not ${this.sum}`)
  }

  /** Lets the honest client work until the attack is over. @returns milliseconds that the attack and the slowest command took. */
  async workDuring(attack: Promise<unknown>): Promise<{ readonly attack: number; readonly slowest: number }> {
    const start = performance.now()
    let isOver = false
    let took = 0
    const end = (): void => {
      isOver = true
      took = performance.now() - start
    }

    const over = attack.then(end, (error: unknown) => {
      end()
      throw error
    })

    let slowest = 0
    while (!isOver) {
      const before = performance.now()
      await this.add()
      slowest = Math.max(slowest, performance.now() - before)
    }

    await over
    return { attack: took, slowest }
  }
}

async function freePorts(count: number): Promise<number[]> {
  const transport = new TcpTransport(quiet)
  const address = { host: '127.0.0.1', port: 0 }
  const listeners = await Promise.all(Array.from({ length: count }, () => transport.listen(address, () => {})))
  const ports = listeners.map((listener) => listener.address.port)
  await transport.close()

  return ports
}
