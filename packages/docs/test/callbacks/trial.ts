import { AsyncLocalStorage } from 'node:async_hooks'
import {
  allResources,
  Command,
  type CopycatClient,
  CopycatReplica,
  type CopycatReplicaOptions,
  EventType,
  type Executor,
  LocalNetwork,
  LocalTransport,
  Query,
  type RaftClientOptions,
  Resource,
  type ResourceType,
  StateMachine,
  Storage,
  Subscribers,
  type TransactionParts,
} from '@copycat/all'
import { ClientCore, resolveRaftClientOptions } from '@copycat/client/internal'
import { RaftServer } from '@copycat/raft'
import { type TestClientOptions, TestCluster } from '@copycat/testing'
import { silentLogger } from '@copycat/utils'
import { onTestFinished } from 'vitest'

/** Names the request that runs. */
export const request: AsyncLocalStorage<string> = new AsyncLocalStorage()

/** Registers a callback as the request `owner`, and then makes Copycat call it. All else runs as the request `stranger`. */
export type Scenario = (trial: Trial) => Promise<unknown>

export const pinged: EventType<{ request: number }> = new EventType('pinged')

/** Publishes {@link pinged} to its own session, and to the subscribers. */
export class Ping extends Command {
  static readonly operation = 'ping'
  readonly request = 1
}

export class Ask extends Query<void> {
  static readonly operation = 'ask'
}

/** Stops the server, because its handler reads the clock. */
export class Halt extends Command {
  static readonly operation = 'halt'
}

class PingMachine extends StateMachine {
  readonly state = null

  configure(executor: Executor): void {
    executor.register(Ping, ({ session, operation }) => void session.publish(pinged.of({ request: operation.request })))
    executor.register(Ask, () => undefined)
    executor.register(Halt, () => void Date.now())
  }
}

/** A resource of the application, whose protected methods a test may call. */
export class OwnResource extends Resource {
  static readonly type: string = 'own'

  static stateMachine(): StateMachine {
    return new PingMachine()
  }

  ping(): Promise<void> {
    return this.submit(new Ping())
  }

  '~inTransaction'(parts: TransactionParts): TransactionParts {
    return parts
  }
}

/** A resource whose state machine the test configures. */
export function resourceWith(configure: (executor: Executor, subscribers: Subscribers) => void): typeof OwnResource {
  return class extends OwnResource {
    static override readonly type = 'configured'

    static override stateMachine(): StateMachine {
      return new (class extends StateMachine {
        readonly state = { subscribers: new Subscribers() }

        configure(executor: Executor): void {
          configure(executor, this.state.subscribers)
        }
      })()
    }
  }
}

/** What a {@link Scenario} works with. Everything that it opens is closed after the test. */
export class Trial {
  /** The request in which each call of {@link callback} ran. */
  readonly seen: (string | undefined)[] = []
  private opened: { readonly cluster: TestCluster; readonly client: CopycatClient } | undefined
  private readonly network = new LocalNetwork()

  readonly callback = (): undefined => void this.seen.push(request.getStore())

  returning<T>(value: T): () => T {
    return () => this.callback() ?? value
  }

  asOwner<T>(register: () => T): T {
    return request.run('owner', register)
  }

  get cluster(): TestCluster {
    return this.opened!.cluster
  }

  /** A client of a cluster on virtual time. The first call opens both. */
  async client(options: TestClientOptions = {}, size = 1, more: readonly ResourceType[] = []): Promise<CopycatClient> {
    if (this.opened !== undefined) return this.opened.client

    const cluster = this.closing(await TestCluster.open({ size, resources: [...allResources, OwnResource, ...more] }))
    this.opened = { cluster, client: await cluster.client(options) }
    return this.opened.client
  }

  async replica(size = 1): Promise<CopycatReplica> {
    await this.client({}, size)
    return this.cluster.replica(1)
  }

  async create<R extends Resource>(type: ResourceType<R>): Promise<R> {
    return (await this.client({}, 1, type.type === 'configured' ? [type] : [])).create('/resource', type)
  }

  /** Ends a session, and waits until its client has noticed that. */
  async endSession({ session }: Pick<CopycatClient, 'session'> = this.opened!.client): Promise<void> {
    await this.cluster.until(this.cluster.replica(1).server.cluster.endSession(session.id))
    await this.cluster.advance(3_000)
  }

  /** Blocks the event loop of the client, or of a member, for two seconds. */
  async stall(participant: CopycatClient | number = this.opened!.client): Promise<void> {
    this.cluster.pause(participant)
    await this.cluster.advance(2_000)
    this.cluster.resume(participant)
    await this.cluster.advance(2_000)
  }

  /** A server of {@link Ping} on real time. */
  async raftServer(begun?: () => void): Promise<RaftServer> {
    return this.closing(await RaftServer.open({ ...this.memberOptions, stateMachine: new PingMachine() }, begun))
  }

  /** A client of {@link raftServer}. */
  async raftClient(options: Partial<RaftClientOptions> = {}): Promise<ClientCore> {
    const resolved = resolveRaftClientOptions({ ...this.clientOptions, logger: silentLogger, ...options })
    return this.closing(await ClientCore.open(resolved))
  }

  async realReplica(options: Partial<CopycatReplicaOptions>, begun?: () => void): Promise<CopycatReplica> {
    return this.closing(await new CopycatReplica({ ...this.memberOptions, resources: allResources, ...options }).open(begun))
  }

  get clientOptions(): Pick<RaftClientOptions, 'members' | 'transport'> {
    return { members: ['member:5001'], transport: new LocalTransport({ network: this.network, logger: silentLogger }) }
  }

  closing<T extends { close(): unknown }>(opened: T): T {
    onTestFinished(async () => void (await opened.close()))
    return opened
  }

  private get memberOptions(): Pick<CopycatReplicaOptions, 'memberId' | 'members' | 'transport' | 'storage' | 'logger'> {
    return {
      memberId: 1,
      members: [{ id: 1, host: 'member', port: 5001 }],
      transport: this.clientOptions.transport,
      storage: new Storage({ level: 'MEMORY' }),
      logger: silentLogger,
    }
  }
}
