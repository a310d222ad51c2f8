import { RaftServer, type RaftServerOptions } from '@copycat/raft'
import { tuned } from '@copycat/utils/flow'
import { copycatCode, type StateMachineRuntime } from '@copycat/state-machine/runtime'
import { SimContext, type SimDisk, type SimProcess } from '../../env/index.ts'
import type { StateMachine } from '@copycat/state-machine'
import { Storage } from '@copycat/storage'
import type { Transport } from '@copycat/transport'
import { CopycatError, type Logger, type MemberId } from '@copycat/utils'
import { withOldLibrary } from './old-library.ts'

/** The server's data folder on its disk. */
export const dataDirectory = 'data'

/** The port of every server. The host has the name of the server's process. */
export const serverPort = 5001

/**
 * The servers' `upgradeAfter` delay in milliseconds: short enough for an upgrade within a run, long enough for a rollback first.
 */
export const upgradeAfter = 2_000

/** Options that all servers of a run share. */
export interface SimServerSettings {
  /** The ids of all members, including those that join later. */
  readonly memberIds: readonly MemberId[]
  /** The members with which the cluster is bootstrapped: all of `memberIds`, or a prefix of them. */
  readonly initialIds: readonly MemberId[]
  /** Absent if an operator creates the cluster with `copycat init`. */
  readonly bootstrap?: 'all'
  readonly electionTimeout: number
  readonly heartbeatInterval: number
  readonly sessionTimeout: number
  readonly maxEventsPerSession: number
  readonly maxSegmentSize: number
  readonly cacheBytes: number
  readonly maxPendingCommands: number
  readonly maxMemoryBytes: number
  readonly snapshotThresholdBytes?: number
  readonly openTimeout: number
}

/** What a server needs from the run and reports to it. */
export interface SimServerEvents {
  transport(context: SimContext): Transport
  machine(server: SimServer): StateMachine | StateMachineRuntime
  /** Called when the server has stopped by itself or could not open. */
  stopped(server: SimServer, error: unknown): void
  logger(server: SimServer): Logger
  /** The id of the cluster, once a server has opened. */
  clusterId(): string | undefined
}

/** A machine with a disk. It runs a real server, which may be started again after it has ended. */
export class SimServer {
  readonly id: MemberId
  readonly process: SimProcess
  readonly disk: SimDisk
  server: RaftServer | undefined
  machine: StateMachine | StateMachineRuntime | undefined
  /** The id of the cluster that the server belonged to when it last opened. */
  clusterId: string | undefined
  /** True while the power of the machine is cut, not only its process killed. */
  isLosingPower = false
  /** Called when the fault `killInside` (a crash in the middle of a callback) has ended the process. */
  killedInside: (() => void) | undefined
  /** Whether the server kept its disk when it was last removed from the cluster. */
  private hasKeptDisk = false
  /** Whether the server starts with `join: true`, as it must after its removal. */
  isJoining = false
  /** Which of the two code releases the server starts with. The faults `release` and `edit` change it. */
  release: 1 | 2 = 1
  /** Whether the server was ever started with code release 2. */
  wasUpdated = false
  /** The highest revision of Copycat's own types that the server starts with. The fault `libraryUpdate` changes it. */
  library: number = copycatCode.revision
  /** Whether the server was ever started with revision 2 of them. */
  hadNewLibrary = false
  /** Path of the backup on the server's disk from which the cluster is restored, if any. */
  restore: string | undefined
  private readonly settings: SimServerSettings
  private readonly events: SimServerEvents

  constructor(id: MemberId, process: SimProcess, disk: SimDisk, settings: SimServerSettings, events: SimServerEvents) {
    this.id = id
    this.process = process
    this.disk = disk
    this.settings = settings
    this.events = events
  }

  /** Starts the server with the files that are on the disk. */
  start(): void {
    const { process, settings, disk } = this
    const logger = this.events.logger(this)
    const context = SimContext.start(process, logger)
    const { life } = context

    this.server = undefined
    this.killedInside = undefined
    this.wasUpdated ||= this.release === 2
    this.hadNewLibrary ||= this.library === copycatCode.revision
    this.machine = this.events.machine(this)

    const { memberIds: _all, initialIds: _initial, maxSegmentSize, cacheBytes: _cache, ...rest } = settings
    const { maxPendingCommands: _pending, ...timing } = rest
    RaftServer.open({
      ...timing,
      // Scaled with the run's timing, so that no slack between lease and promise hides a fault.
      ...tuned({ ...settings, leaseTimeout: settings.electionTimeout }),
      memberId: this.id,
      ...this.membership,
      join: this.isJoining,
      upgradeAfter,
      ...(this.restore === undefined ? {} : { restore: this.restore }),
      context,
      logger,
      transport: this.events.transport(context),
      stateMachine: this.library < copycatCode.revision ? withOldLibrary(this.machine, this.library, logger) : this.machine,
      storage: new Storage({
        directory: dataDirectory,
        fileSystem: disk.fileSystem(process, life),
        maxSegmentSize,
        ...tuned(settings),
      }),
    }).then(
      (server) => {
        if (process.life !== life || !process.isUp) return

        this.server = server
        this.clusterId = server.status.clusterId
        server.onStateChange((state) => {
          if (state === 'failed') this.stop(life, server.status.failure)
        })
        if (server.state === 'failed') this.stop(life, server.status.failure)
      },
      (error: unknown) => this.stop(life, error),
    )
  }

  /** A server on another machine, with a copy of this one's disk. The run is not told when it stops. */
  clone(process: SimProcess, disk: SimDisk, machine: SimServerEvents['machine']): SimServer {
    disk.restore(this.disk.snapshot())

    const clone = new SimServer(this.id, process, disk, this.settings, { ...this.events, machine, stopped() {} })
    clone.library = this.library
    return clone
  }

  /** The same server after its volume has failed to mount. The run is not told when it stops. */
  withoutVolume(disk: SimDisk): SimServer {
    const server = new SimServer(this.id, this.process, disk, this.settings, { ...this.events, stopped() {} })
    server.library = this.library
    return server
  }

  /** Kills the process, like SIGKILL. Unsynced writes survive in the cache of the system. */
  kill(): void {
    // An ordinary kill must not be counted as a pending `killInside` fault.
    this.killedInside = undefined
    this.process.kill()
  }

  /** Cuts the power of the machine. Unsynced writes may be lost. */
  cutPower(): void {
    this.isLosingPower = true
    this.kill()
    this.disk.powerLoss()
    this.isLosingPower = false
  }

  /** Called when the cluster has removed this member. It joins again, alternately with an empty disk and with its old one. */
  removed(): void {
    this.hasKeptDisk = this.isJoining && !this.hasKeptDisk
    if (!this.hasKeptDisk) this.disk.renew()
    this.restore = undefined
    this.isJoining = true
  }

  /** Called by the run when the server's process has ended, for any reason. */
  ended(): void {
    this.server = undefined
    const { killedInside } = this
    this.killedInside = undefined
    killedInside?.()
  }

  /**
   * The `members` and `clusterId` options for the next start. In a growing cluster, the initial members get the full member list
   * only once the cluster exists. From then on, servers with odd ids also get the cluster id.
   */
  private get membership(): Pick<RaftServerOptions, 'members' | 'clusterId'> {
    const { memberIds, initialIds } = this.settings
    const clusterId = initialIds.length < memberIds.length ? this.events.clusterId() : undefined
    const ids = clusterId === undefined && initialIds.includes(this.id) ? initialIds : memberIds
    const members = ids.map((id) => ({ id, host: id === this.id ? this.process.name : hostOf(id), port: serverPort }))
    return clusterId !== undefined && this.id % 2 === 1 ? { members, clusterId } : { members }
  }

  private stop(life: number, error: unknown): void {
    if (this.process.life !== life || !this.process.isUp) return
    this.kill()
    this.events.stopped(this, error)
  }
}

/** Whether a server may stop with this error after a disk fault. It may then be started again. */
export function isStorageError(error: unknown): boolean {
  return CopycatError.is(error) && error.code.startsWith('COPYCAT_STORAGE')
}

export function hostOf(id: MemberId): string {
  return `server-${id}`
}
