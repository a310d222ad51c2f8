import { subscribe } from 'node:diagnostics_channel'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { setTimeout as delay } from 'node:timers/promises'
import type { Member } from '@copycat/protocol'
import { CopycatReplica } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLeaderElection, DistributedLock, DistributedTopic } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { type File, NodeFileSystem, Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { raftChannel } from '@copycat/utils/internal'
import { Notebook } from './notebook.ts'

// A replica that falls behind while its client holds a lock: its disk hangs until the parent says otherwise.

/** What the process is started with. */
export interface LaggingOptions {
  readonly memberId: number
  readonly members: readonly Member[]
  readonly directory: string
}

/** The parent's requests. Each gets one answer: `hang` the last index of the log, and `resume` an {@link InstallReport}. */
export type LaggingRequest = 'hang' | 'resume'

/** What happened from the moment at which the disk went on until the leader's snapshot was installed. */
export interface InstallReport {
  readonly snapshotIndex: number
  readonly installMillis: number
  /** The longest pause of the event loop, also while the file was received and verified. */
  readonly maxPauseMillis: number
  readonly isLockLost: boolean
  /** Each change of its session's state since the disk began to hang, with what the member was doing. */
  readonly sessionStates: readonly string[]
}

class HangingFileSystem extends NodeFileSystem {
  resumed: Promise<unknown> | undefined

  override async open(...parameters: Parameters<NodeFileSystem['open']>): Promise<File> {
    const file = await super.open(...parameters)
    const sync = file.sync.bind(file)
    file.sync = async () => {
      await this.resumed
      await sync()
    }
    return file
  }
}

function waitForRequest(request: LaggingRequest): Promise<void> {
  return new Promise((resolve) => process.on('message', (message) => message === request && resolve()))
}

function published(type: 'installing' | 'installed'): Promise<number> {
  return new Promise((resolve) =>
    subscribe(raftChannel, (event) => (event as { type: string }).type === type && resolve(performance.now())),
  )
}

async function main({ directory, ...options }: LaggingOptions): Promise<void> {
  const fileSystem = new HangingFileSystem()
  const replica = await CopycatReplica.open({
    bootstrap: 'all',
    ...options,
    transport: new TcpTransport(),
    storage: new Storage({ directory, fileSystem }),
    resources: [DistributedMap, DistributedLock, DistributedLeaderElection, DistributedTopic, DistributedJobQueue, Notebook],
    logger: silentLogger,
  })

  process.send!('ready')
  await waitForRequest('hang')
  const { server } = replica
  if (server.state === 'leader') await server.cluster.transferLeadership()

  const lock = await replica.create('/lock', DistributedLock)
  const hold = await lock.lock()
  let phase = 'falls behind'

  const sessionStates: string[] = []
  replica.session.onStateChange((state) => sessionStates.push(`${state} while it ${phase}`))
  fileSystem.resumed = waitForRequest('resume')
  process.send!(server.status.lastIndex)
  await fileSystem.resumed

  phase = 'receives the snapshot'
  void published('installing').then(() => (phase = 'installs the snapshot'))
  const loopDelay = monitorEventLoopDelay({ resolution: 1 })
  loopDelay.enable()
  const [start, end] = await Promise.all([published('installing'), published('installed')])

  // The monitor learns of a pause only after it.
  await delay(10)

  const report: InstallReport = {
    snapshotIndex: server.status.snapshotIndex,
    installMillis: end - start,
    maxPauseMillis: loopDelay.max / 1e6,
    isLockLost: hold.signal.aborted,
    sessionStates,
  }
  process.send!(report)
}

process.on('disconnect', () => process.exit(0))
await main(JSON.parse(process.argv[2]!) as LaggingOptions)
