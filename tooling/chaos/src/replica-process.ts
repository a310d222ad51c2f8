import { monitorEventLoopDelay } from 'node:perf_hooks'
import { RaftServer } from '@copycat/raft'
import { CopycatReplica } from '@copycat/replica'
import { BullMQQueues } from '@copycat/bullmq/resource'
import { DistributedMap } from '@copycat/resources-collections'
import {
  DistributedLeaderElection,
  DistributedLock,
  DistributedRateLimiter,
  DistributedTopic,
} from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import type { StateMachine } from '@copycat/state-machine'
import { Storage } from '@copycat/storage'
import type { Logger } from '@copycat/utils'
import { AnswerMachine } from './answer-machine.ts'
import { AppendMachine } from './append-machine.ts'
import { DetourTransport } from './detour-transport.ts'
import { Notebook } from './notebook.ts'
import { recordedMap, type TimeRecord } from './recorded-map.ts'
import type { FromReplica, ReplicaConfiguration, ReplicaReport, ToReplica } from './replica-messages.ts'

/** The program of one replica process. Whoever starts it owns it: it ends when the channel to its parent closes. */
async function main(configuration: ReplicaConfiguration): Promise<void> {
  const { directory, storage = {}, stateMachine = 'resources', thread, recordsMaps = false, ...rest } = configuration
  const { secrets, detours = {}, ...options } = rest
  const records: TimeRecord[] = []

  const loopDelay = monitorEventLoopDelay({ resolution: 10 })
  const resources = [
    recordsMaps ? recordedMap(records) : DistributedMap,
    DistributedLock,
    DistributedLeaderElection,
    DistributedTopic,
    DistributedJobQueue,
    DistributedRateLimiter,
    BullMQQueues,
    Notebook,
  ]

  const logger = { trace() {}, debug() {}, info() {}, warn: log, error: log }
  const transport = new DetourTransport(detours, secrets === undefined ? {} : { secrets })
  const here = { bootstrap: 'all' as const, ...options, transport, storage: new Storage({ directory, ...storage }), logger }

  const replica =
    stateMachine === 'resources'
      ? await (thread === 'worker' ? openInWorker(configuration, logger) : CopycatReplica.open({ ...here, resources }))
      : undefined
  const raftServer = replica === undefined ? await RaftServer.open({ ...here, stateMachine: machineOf(stateMachine) }) : undefined
  const server = (replica?.server ?? raftServer)!

  const states: string[] = []
  replica?.session.onStateChange((state) => states.push(state))
  process.on('message', (message: ToReplica) => {
    switch (message.type) {
      case 'report': {
        const session = replica === undefined ? {} : { session: { id: replica.session.id, states } }
        const loop = { maxLoopDelay: loopDelay.max / 1e6, loopDelayP99: loopDelay.percentile(99) / 1e6 }
        loopDelay.reset()
        send({ type: 'report', request: message.request, report: { ...reportOf(server), ...session, ...loop } })
        break
      }
      case 'records':
        send({ type: 'records', request: message.request, records })
        break
      case 'watchLoop':
        loopDelay.enable()
        break
      case 'block':
        // Its own session was renewed just before: how long that lasts does not depend on chance.
        void renewSession(replica).then(() => {
          for (const end = performance.now() + message.milliseconds; performance.now() < end;);
        })
        break
      case 'backup':
        server.cluster.backup(message.file).then(
          ({ size }) => send({ type: 'backup', request: message.request, size }),
          (error: unknown) => send({ type: 'refused', request: message.request, reason: String(error) }),
        )
        break
      case 'remove':
        void server.cluster.remove(message.member).then(() => send({ type: 'removed', request: message.request }))
        break
      case 'health':
        void Promise.resolve(replica?.health() ?? raftServer!.health).then(({ isReady }) =>
          send({ type: 'health', request: message.request, isReady }),
        )
        break
      case 'close':
        void (replica ?? raftServer)!.close().finally(() => process.exit(0))
    }
  })

  server.onStateChange((state) => {
    // A member that must not go on takes its process with it: whoever watches it starts it anew or repairs it.
    if (state === 'failed') process.exit(3)
  })
  send({ type: 'ready' })
}

function machineOf(kind: ReplicaConfiguration['stateMachine']): StateMachine {
  return kind === 'answer' ? new AnswerMachine() : new AppendMachine()
}

async function renewSession(replica: CopycatReplica | undefined): Promise<void> {
  const map = await replica?.create('/own', DistributedMap<string, boolean>)
  await map?.set('key', true)
}

function openInWorker(
  {
    directory,
    storage = {},
    stateMachine: _stateMachine,
    thread: _thread,
    recordsMaps: _recordsMaps,
    ...options
  }: ReplicaConfiguration,
  logger: Logger,
): Promise<CopycatReplica> {
  return CopycatReplica.open({
    bootstrap: 'all',
    ...options,
    logger,
    thread: 'worker',
    transport: { module: import.meta.resolve('@copycat/transport-tcp'), export: 'TcpTransport' },
    storage: { module: import.meta.resolve('@copycat/storage'), export: 'Storage', options: { directory, ...storage } },
    resources: [{ module: import.meta.resolve('@copycat/resources-collections'), export: 'DistributedMap' }],
    // What runs there is built: it needs no loader for TypeScript.
    threadOptions: { execArgv: [] },
  })
}

function reportOf(server: Pick<RaftServer, 'status'>): Omit<ReplicaReport, 'maxLoopDelay' | 'loopDelayP99'> {
  const { state, term, leader, lastIndex, commitIndex, lastApplied, mayVote, bytesOnDisk, snapshotIndex } = server.status
  const { user, system } = process.cpuUsage()
  return {
    state,
    term,
    leader,
    firstIndex: server.status.firstIndex,
    lastIndex,
    commitIndex,
    lastApplied,
    mayVote,
    bytesOnDisk,
    memory: server.status.memory,
    snapshotIndex,
    cpuMicros: user + system,
    rssBytes: process.memoryUsage.rss(),
  }
}

function send(message: FromReplica): void {
  process.send?.(message)
}

function log(message: string, details?: unknown): void {
  console.error(`${message}${details instanceof Error ? `: ${details.message}` : ''}`)
}

process.on('disconnect', () => process.exit(0))
// Ctrl-C reaches the whole group: the parent decides.
process.on('SIGINT', () => {})

main(JSON.parse(process.argv[2] ?? '{}') as ReplicaConfiguration).catch((error: unknown) => {
  const { name, message, code } = error as Error & { code?: string }
  send({ type: 'failed', name, code, message })
  console.error(`${name}: ${message}`)
  process.exitCode = 1
  setImmediate(() => process.exit(1))
})
