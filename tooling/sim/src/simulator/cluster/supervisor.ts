import type { Role } from '@copycat/consensus'
import { copycatCode, OutdatedCodeError } from '@copycat/state-machine/runtime'
import type { Scheduler, SeededRandom, FaultAtlas } from '../../env/index.ts'
import { CopycatError } from '@copycat/utils'
import { errorText } from '../error-text.ts'
import type { Invariant } from '../invariants.ts'
import type { SimClient } from './sim-client.ts'
import { isStorageError, type SimServer } from './sim-server.ts'

/** The callbacks through which a {@link Supervisor} queries the simulation run and reports to it. */
export interface SupervisorPorts {
  /** Whether there is enough time left to start clients again and to repair disks. */
  mayStart(): boolean
  /** Whether the run is over. */
  isOver(): boolean
  /** Whether any server has run with revision 2 of Copycat's own types. */
  hasNewLibrary(): boolean
  fail(invariant: Invariant, text: string): void
  /** Adds a line to the log of the run. */
  note(line: string): void
  /** A leader has stopped because its disk is corrupt, so there will be another leader. */
  leaderFenced(): void
}

/** Starts servers and clients, and restarts them after they have ended, like an operator or an init system. */
export class Supervisor {
  private readonly scheduler: Scheduler
  private readonly random: SeededRandom
  private readonly atlas: FaultAtlas
  private readonly ports: SupervisorPorts
  /** Servers that stay down until {@link release}. */
  private readonly heldDown = new Set<SimServer>()
  private lastToEnd: { readonly server: SimServer | undefined; readonly role: Role | undefined } = {
    server: undefined,
    role: undefined,
  }

  constructor(scheduler: Scheduler, random: SeededRandom, atlas: FaultAtlas, ports: SupervisorPorts) {
    this.scheduler = scheduler
    this.random = random
    this.atlas = atlas
    this.ports = ports
  }

  /** Starts all processes that are down, each within `withinMillis` milliseconds. */
  startAll(processes: readonly (SimServer | SimClient)[], withinMillis: number): void {
    for (const process of processes) {
      if (process.process.isUp) continue
      const millis = this.random.integer(withinMillis)
      if ('disk' in process) this.start(process, millis)
      else this.startClient(process, millis)
    }
  }

  /**
   * Starts a server after `millis` milliseconds.
   * @param isRepaired whether to repair the server's disk from a copy before, if that is possible.
   */
  start(server: SimServer, millis: number, isRepaired = false): void {
    const { life } = server.process
    this.scheduler.at(this.scheduler.now + millis * 1_000, 'timer', undefined, () => {
      if (server.process.isUp || server.process.life !== life || this.heldDown.has(server) || this.ports.isOver()) return
      if (isRepaired && this.ports.mayStart() && server.disk.repair())
        this.ports.note(`the disk of ${server.process.name} was repaired`)
      server.start()
    })
  }

  startClient(client: SimClient, millis: number): void {
    this.scheduler.at(this.scheduler.now + millis * 1_000, 'timer', undefined, () => {
      if (!client.process.isUp && this.ports.mayStart() && !this.ports.isOver()) client.start()
    })
  }

  /** Ends a server and keeps it down until {@link release}. */
  holdDown(server: SimServer): void {
    this.heldDown.add(server)
    server.kill()
  }

  /** Allows the servers that {@link holdDown} keeps down to start again. */
  release(): void {
    this.heldDown.clear()
  }

  /** Called when a process has ended, for any reason. @param role the role that the server had then. */
  ended(server: SimServer | undefined, role: Role | undefined): void {
    this.lastToEnd = { server, role }
  }

  /**
   * The cluster has already enabled a new revision, so a rollback has failed. Like an operator, gives the server the code for it.
   * @returns false if the server has the newest code that the cluster can have used.
   */
  private update(server: SimServer): boolean {
    if (server.library < copycatCode.revision && this.ports.hasNewLibrary()) server.library = copycatCode.revision
    else if (server.release === 1) server.release = 2
    else return false

    return true
  }

  /** Called when a server has stopped by itself. Starts it again if a fault explains the error, and fails the run otherwise. */
  gaveUp(server: SimServer, error: unknown): void {
    this.ports.note(`${server.process.name} stopped: ${errorText(error)}`)
    if (CopycatError.is(error, 'COPYCAT_REMOVED')) {
      server.removed()
      this.start(server, 500 + this.random.integer(3_000))
      return
    }

    if (error instanceof OutdatedCodeError && this.update(server)) {
      this.start(server, 200 + this.random.integer(1_000))
      return
    }

    const isCorrupt = this.atlas.corruptMembers.has(server.id)
    const wasLeader = this.lastToEnd.server === server && this.lastToEnd.role === 'leader'
    const isFenced =
      isCorrupt
      && CopycatError.is(error)
      && ['COPYCAT_STORAGE_CORRUPTION', 'COPYCAT_STORAGE_MISMATCH', 'COPYCAT_IDENTITY'].includes(error.code)

    // `crash-recovery`: after any crash, a server must not report corruption of an intact disk.
    if (!isCorrupt && CopycatError.is(error, 'COPYCAT_STORAGE_CORRUPTION'))
      this.ports.fail(
        'crash-recovery',
        `${server.process.name} reports a corrupt disk, but the disk is intact: ${errorText(error)}`,
      )

    const isFine = isFenced || isCorrupt || CopycatError.is(error, 'COPYCAT_TIMEOUT') || hadDiskFault(server, error)
    if (!isFine) this.ports.fail('assertion', `${server.process.name} stopped: ${errorText(error)}`)
    else if (!isFenced) this.start(server, 50 + this.random.integer(1_000))
    else {
      if (wasLeader) this.ports.leaderFenced()
      this.start(server, 2_000 + this.random.integer(4_000), this.random.chance(1, 2))
    }
  }
}

function hadDiskFault({ disk: { faultCounts } }: SimServer, error: unknown): boolean {
  const errors =
    faultCounts.readError + faultCounts.writeError + faultCounts.shortWrite + faultCounts.syncError + faultCounts.noSpace
  if (errors === 0) return false
  return (
    isStorageError(error)
    && !CopycatError.is(error, 'COPYCAT_STORAGE_CORRUPTION')
    && !CopycatError.is(error, 'COPYCAT_STORAGE_MISMATCH')
  )
}
