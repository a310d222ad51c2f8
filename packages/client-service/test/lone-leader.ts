import { VirtualTime } from '@copycat-tooling/virtual-time'
import { RaftClient, type RaftClientOptions } from '@copycat/client'
import { StateMachineExecutor } from '@copycat/executor'
import { Command, Query } from '@copycat/protocol'
import { decodeResponse } from '@copycat/protocol/wire'
import { ReplicatedState } from '@copycat/replicated-state'
import { type Executor, StateMachine } from '@copycat/state-machine'
import type { Connection } from '@copycat/transport'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { joinBytes, silentLogger } from '@copycat/utils'
import { onTestFinished } from 'vitest'
import { memberCaller } from '../src/auth/permissions.ts'
import type { ClientRequests } from '../src/client-requests.ts'
import { ClientService, type ClientServiceOptions } from '../src/client-service.ts'
import { guarded } from '../src/flow-control/guarded.ts'
import type { LeaderLink, ServiceRequest } from '../src/interfaces/leader-link.ts'
import type { ReadBarrier, ReplicatedLog } from '../src/interfaces/replicated-log.ts'
import { fake } from './fake.ts'

export class Increment extends Command<number> {
  static readonly operation = 'increment'
}

export class Get extends Query<number> {
  static readonly operation = 'get'
}

/** Publishes the count to every session. */
export class Announce extends Command {
  static readonly operation = 'announce'
}

class Counter extends StateMachine {
  state = { count: 0 }

  configure(executor: Executor): void {
    executor.register(Increment, () => ++this.state.count)
    executor.register(Get, () => this.state.count)
    executor.register(Announce, () => executor.context.sessions.forEach((session) => session.publish(this.state.count)))
  }
}

export const address = { id: 1, host: 'leader', port: 1 }

/** A client service on a log without consensus. The test decides when entries commit, and when reads are confirmed. */
export class LoneLeader {
  readonly time: VirtualTime = VirtualTime.ofTest()
  readonly transport: LocalTransport
  readonly state: ReplicatedState
  readonly service: ClientService
  readonly requests: ClientRequests
  readonly connections: Connection[] = []
  /** The calls that append deferred entries. They wait here while `appendsDeferred` is false. */
  readonly deferred: (() => void)[] = []
  appendsDeferred = true
  commits = true
  confirmsReads = true
  private readonly uncommitted: Parameters<ReplicatedState['apply']>[0][] = []
  private readonly reads: Parameters<ReadBarrier['add']>[0][] = []

  private constructor(changes: Partial<ClientServiceOptions>) {
    const base = { context: this.time.context, logger: silentLogger }
    const timing = { heartbeatInterval: 100, electionTimeout: 500, sessionTimeout: 3_000, maxSessionTimeout: 6_000 }
    const permissions = [{ access: ['write'] }] as const

    this.transport = new LocalTransport({ ...base, network: new LocalNetwork() })
    this.state = new ReplicatedState(new StateMachineExecutor(new Counter()), { ...base, memberId: 1 })
    this.service = new ClientService({ ...base, ...timing, memberId: 1, maxPendingCommands: 1_000, permissions, ...changes })
    this.requests = this.service.attach({
      state: this.state,
      log: this.createLog(),
      leader: fake<LeaderLink>({
        clusterView: { leader: 1, members: [address] },
        isServing: () => true,
        serveAsLeader: (request, ...rest) => {
          this.requests.requests[request](...rest)
          return true
        },
        reportConnections() {},
      }),
      writeGate: { checkReserve() {}, growthCheck: () => undefined, allowsMore: () => true },
      observe: (respond) => respond,
      failed: (error) => {
        throw error
      },
    })
    this.requests.leadershipStarted()
  }

  static async open(changes: Partial<ClientServiceOptions> = {}): Promise<LoneLeader> {
    const leader = new LoneLeader(changes)
    await leader.transport.listen(address, (connection) => {
      const accepted = leader.service.accept(connection, { role: 'client', name: 'web' })
      connection.onClose(() => accepted.closed())
      leader.connections.push(connection)
    })

    onTestFinished(() => leader.requests.leadershipEnded())
    return leader
  }

  async client(options: Partial<RaftClientOptions> = {}): Promise<RaftClient> {
    const { transport, time } = this
    const client = await RaftClient.open({
      members: [address],
      transport,
      context: time.context,
      logger: silentLogger,
      recovery: 'close',
      ...options,
    })
    onTestFinished(() => client.close())

    return client
  }

  /** Makes a request as another member would. */
  async ask(request: ServiceRequest, bytes: Uint8Array): Promise<Uint8Array> {
    const serve = guarded((sent, respond) => this.requests.requests[request](sent, respond, memberCaller))
    return decodeResponse(joinBytes(await new Promise<readonly Uint8Array[]>((respond) => serve(bytes, respond))))
  }

  /** Applies the entries and confirms the reads that wait, as far as `commits` and `confirmsReads` allow. */
  proceed(): void {
    const { state, requests } = this
    for (const block of this.commits ? this.uncommitted.splice(0) : []) {
      state.turn.begin()
      state.apply(block)
      requests.deliverEvents()
      requests.answerAsLeader(state.lastApplied)
      requests.resume()
    }
    for (const read of this.confirmsReads ? this.reads.splice(0) : []) read.ready()
  }

  private createLog(): ReplicatedLog {
    const proceedSoon = (): void => this.time.context.nextTurn(() => this.proceed())
    let lastIndex = 0
    return {
      core: fake({
        id: 1,
        leaseUntil: -Infinity,
        freshAt: Infinity,
        commitIndex: 0,
        configuration: fake({ settings: { leases: false } }),
      }),
      maxBlockBytes: 1 << 20,
      timeOfDay: () => 0,
      openBlock: {
        get lastPlaced() {
          return lastIndex
        },
        add: (kind, body, count, placed) => {
          this.uncommitted.push({ kind, body, count, firstIndex: lastIndex + 1, term: 1, time: 1, bodyCrc: 0 })
          placed((lastIndex += count) - count + 1)
          proceedSoon()
        },
        deferred: { add: (append) => (this.appendsDeferred ? append() : void this.deferred.push(append)) },
        whenPlaced: (done) => done(true),
        close() {},
      },
      reads: {
        add: (read) => {
          this.reads.push(read)
          return proceedSoon()
        },
        failAll: (error) => this.reads.splice(0).forEach((read) => read.failed(error)),
      },
    }
  }
}
