import {
  type CopycatClient,
  type CopycatReplica,
  drainOnSignals,
  LocalNetwork,
  LocalTransport,
  openCopycat,
  TcpTransport,
} from '@copycat/all'
import { AdminClient, leaderFirst } from '@copycat/client'
import type { ClientCore } from '@copycat/client/internal'
import { writeOperation } from '@copycat/protocol'
import type { RaftServer } from '@copycat/raft'
import type { Transport } from '@copycat/transport'
import { ThreadTransport } from '@copycat/transport-local'
import { WebSocketTransport } from '@copycat/transport-ws'
import { silentLogger } from '@copycat/utils'
import { vi } from 'vitest'
import { Halt, OwnResource, Ping, type Scenario, type Trial } from './trial.ts'

/** The owner registers on what `open` returns, and then a stranger acts on it. */
function using<T>(open: (trial: Trial) => Promise<T>) {
  return (register: (opened: T, trial: Trial) => unknown, act?: (opened: T, trial: Trial) => unknown): Scenario =>
    async (trial) => {
      const opened = await open(trial)
      await trial.asOwner(() => register(opened, trial))
      await act?.(opened, trial)
    }
}

const client = using((t) => t.client())
const replica = using((t) => t.replica())
const oneOfThree = using((t) => t.replica(3))
const raftClient = using(async (t) => (await t.create(OwnResource))['~context'].client as ClientCore)
const bareClient = using((t) => t.raftServer().then(() => t.raftClient()))

const endSession = (copycat: Pick<CopycatClient, 'session'>, t: Trial): unknown => t.endSession(copycat)
const close = (opened: { close(): unknown }): unknown => opened.close()
const ping = (raft: ClientCore): unknown => raft.submit(new Ping())
const serverOf = ({ server }: CopycatReplica): RaftServer => server as unknown as RaftServer

async function halt(copycat: CopycatReplica): Promise<void> {
  const context = (await copycat.create('/own', OwnResource))['~context']
  await context.submitCommand((out) => writeOperation(new Halt(), out, context.serializer), ignore).catch(ignore)
}

/** The listener and the dialer are different requests. */
function accepting(make: () => readonly [listening: Transport, dialing?: Transport]): Scenario {
  return async (t) => {
    const [listening, dialing = listening] = make().map((transport) => t.closing(transport!))
    const { address } = await t.asOwner(() => listening!.listen({ host: '127.0.0.1', port: 0 }, t.callback))
    await dialing!.connect(address)
  }
}

function ignore(): void {}

/** The callbacks of clients, replicas, servers and transports. */
export const clientScenarios: Record<string, Scenario | readonly Scenario[]> = {
  'Copycat.transaction(body)': [
    client((copycat, t) => copycat.transaction(t.callback)),
    replica((copycat, t) => copycat.transaction(t.callback)),
  ],
  'CopycatClient.onStateChange(callback)': client((copycat, t) => copycat.onStateChange(t.callback), close),
  'CopycatClient.onRecover(callback)': client((copycat, t) => copycat.onRecover(t.callback), endSession),
  'CopycatClient.onStall(callback)': client(
    (copycat, t) => copycat.onStall(t.callback),
    (_, t) => t.stall(),
  ),
  'CopycatClient.onFailure(callback)': using((t) => t.client({ recovery: 'close' }))(
    (copycat, t) => copycat.onFailure(t.callback),
    endSession,
  ),
  'CopycatReplica.onStateChange(callback)': replica((copycat, t) => copycat.onStateChange(t.callback), close),
  'CopycatReplica.onRecover(callback)': replica((copycat, t) => copycat.onRecover(t.callback), endSession),
  'CopycatReplica.onStall(callback)': replica(
    (copycat, t) => copycat.onStall(t.callback),
    (_, t) => t.stall(1),
  ),
  'CopycatReplica.onFailure(callback)': replica((copycat, t) => copycat.onFailure(t.callback), halt),
  'ReplicaServer.onStateChange(callback)': replica(({ server }, t) => server.onStateChange(t.callback), close),
  'Cluster.onMemberChange(callback)': oneOfThree(
    ({ server }, t) => server.cluster.onMemberChange(t.callback),
    (_, t) => t.cluster.kill(2).then(() => t.cluster.advance(3_000)),
  ),
  'RaftServer.onLeaderElection(callback)': oneOfThree(
    (copycat, t) => serverOf(copycat).onLeaderElection(t.callback),
    async (_, { cluster }) => cluster.until(cluster.replica(await cluster.leader()).server.cluster.transferLeadership()),
  ),
  'RaftServer.onStateChange(callback)': using((t) => t.raftServer())((server, t) => server.onStateChange(t.callback), close),
  'CopycatReplica.open(begun)': (t) => t.asOwner(() => t.realReplica({}, t.callback)),
  'RaftServer.open(begun)': (t) => t.asOwner(() => t.raftServer(t.callback)),
  'RaftClient.onStateChange(callback)': raftClient((raft, t) => raft.onStateChange(t.callback), close),
  'RaftClient.onRecover(callback)': raftClient((raft, t) => raft.onRecover(t.callback), endSession),
  'RaftClient.onStall(callback)': raftClient(
    (raft, t) => raft.onStall(t.callback),
    (_, t) => t.stall(),
  ),
  'OperationClient.onGap(callback)': raftClient((raft, t) => raft.onGap(t.callback), endSession),
  'OperationClient.onEvent(callback)': bareClient((raft, t) => raft.onEvent(t.callback), ping),
  'OperationClient.onEventBatch(callback)': bareClient((raft, t) => raft.onEventBatch(t.callback), ping),
  'OperationClient.after(callback)': raftClient(
    (raft, t) => raft.after(10, t.callback),
    (_, t) => t.cluster.advance(10),
  ),
  'OperationClient.stopping': raftClient((raft, t) => raft.stopping.addEventListener('abort', t.callback), close),
  'OperationClient.closing': raftClient((raft, t) => raft.closing.addEventListener('abort', t.callback), close),
  'RaftSession.onStateChange(callback)': raftClient(({ session }, t) => session.onStateChange(t.callback), close),
  'RaftSession.onGap(callback)': raftClient(({ session }, t) => session.onGap(t.callback), endSession),
  'RaftSession.onReceive(callback)': bareClient(({ session }, t) => session.onReceive(t.callback), ping),
  'SessionLease.signal': raftClient(({ lease }, t) => lease.signal.addEventListener('abort', t.callback), close),
  'RaftClientOptions.recovery': (t) => t.asOwner(() => t.client({ recovery: t.returning('recover') })).then(() => t.endSession()),
  'RaftClientOptions.strategy': (t) => t.asOwner(() => t.client({ strategy: (servers) => t.callback() ?? leaderFirst(servers) })),
  'RaftClientOptions.logger': async (t) => {
    const logger = { trace: t.callback, debug: t.callback, info: t.callback, warn: t.callback, error: t.callback }
    const copycat = await t.asOwner(() => t.client({ logger }))
    t.asOwner(() => copycat.onStateChange(() => Promise.reject(new Error('the listener fails')) as never))
    await t.endSession()
    await copycat.close()
  },
  'CommonOptions.recovery': async (t) => {
    const { server, session } = await t.asOwner(() => t.realReplica({ recovery: t.returning('recover') }))
    await server.cluster.endSession(session.id)
  },
  'AdminClient.backup(write)': async (t) => {
    await t.raftServer()
    const admin = t.closing(new AdminClient(t.clientOptions))
    await admin.reports()
    await t.asOwner(() => admin.backup(t.callback))
  },
  'InitOptions.onWaiting': async (t) => {
    const admin = t.closing(new AdminClient(t.clientOptions))
    await Promise.allSettled([t.asOwner(() => admin.init({ onWaiting: t.callback, timeout: 1_000 }))])
  },
  'SignalDrainOptions.before': async (t) => {
    using listening = vi.spyOn(process, 'prependListener')
    t.closing(t.asOwner(() => drainOnSignals({ drain: async () => undefined }, { before: t.callback, exit: false })))

    // A real signal would reach the test runner too.
    const [signal, signalled]: readonly unknown[] = listening.mock.calls[0]!
    Reflect.apply(signalled as NodeJS.SignalsListener, process, [signal])
  },
  'LocalTransport.listen(onConnection)': accepting(() => [new LocalTransport({ network: new LocalNetwork() })]),
  'StreamTransport.listen(onConnection)': [
    accepting(() => [new TcpTransport({ logger: silentLogger })]),
    accepting(() => [new WebSocketTransport({ logger: silentLogger })]),
    accepting(() => {
      const { port1, port2 } = new MessageChannel()
      return [new ThreadTransport({ port: port1 }), new ThreadTransport({ port: port2 })]
    }),
  ],
  'OpenCopycatOptions.transport': async (t) => {
    const transport = t.returning(new LocalTransport({ network: new LocalNetwork() }))
    t.closing(await t.asOwner(() => openCopycat({ transport, logger: silentLogger, handleSignals: false })))
  },
}
