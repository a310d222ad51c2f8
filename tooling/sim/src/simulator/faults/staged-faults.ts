import { defaultLatency, SeededRandom } from '../../env/index.ts'
import { dataDirectory, type SimServer } from '../cluster/sim-server.ts'
import { DrainAll } from './drain-all.ts'
import { EditedDeploy } from './edited-deploy.ts'
import { type FaultClass, type PlannedFault, type StagedFaultClass, transferCutsLeader } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import { FullDisks } from './full-disks.ts'
import { LateReads } from './late-reads.ts'
import { LibraryUpdate } from './library-update.ts'
import type { NemesisWorld } from './nemesis-world.ts'
import { bothWays, type NetworkFaults } from './network-faults.ts'
import { Operator } from './operator.ts'
import { RollingUpdate } from './rolling-update.ts'
import { SnapshotFaults } from './snapshot-faults.ts'

/** The kinds of crashes that are triggered by a specific disk write: of a log truncation, or of term and vote. */
type CrashPoint = 'crashAtTruncation' | 'crashAtVote'

/** Longest delay between the triggering disk write and the crash, in microseconds. */
const maxWait: Readonly<Record<CrashPoint, number>> = { crashAtTruncation: 300_000, crashAtVote: 50_000 }

/**
 * Faults at the most difficult moments: against a leader, or while a server does something rare. Random faults would need
 * thousands of runs to find what these find in a few.
 */
export class StagedFaults {
  readonly update: RollingUpdate
  readonly deploy: EditedDeploy
  readonly drainAll: DrainAll
  private readonly world: NemesisWorld
  private readonly windows: FaultWindows
  private readonly network: NetworkFaults
  private readonly leader: () => SimServer | undefined
  private readonly random: SeededRandom
  private readonly operator: Operator
  private readonly library: LibraryUpdate
  private readonly snapshots: SnapshotFaults
  private readonly lateReads: LateReads
  private readonly fullDisks: FullDisks
  /** Pending crashes: the virtual time in microseconds at which each expires, and how long the server then stays down. */
  private readonly crashes = new Map<CrashPoint, { readonly until: number; readonly duration: number }>()
  private isWatching = false
  private lastDrift = 0

  constructor(world: NemesisWorld, windows: FaultWindows, network: NetworkFaults, leader: () => SimServer | undefined) {
    this.world = world
    this.windows = windows
    this.network = network
    this.leader = leader
    this.random = SeededRandom.of(world.seed, 'staged')

    this.operator = new Operator(world, windows, leader)
    this.update = new RollingUpdate(world, windows, this.operator)
    this.library = new LibraryUpdate(world, windows, this.operator)
    this.deploy = new EditedDeploy(world, windows)
    this.drainAll = new DrainAll(world, windows)
    this.snapshots = new SnapshotFaults(world, windows, network, leader)
    this.lateReads = new LateReads(world, windows, network, this.operator, leader)
    this.fullDisks = new FullDisks(world, windows, leader)
  }

  inject(fault: StagedFaultClass, planned: PlannedFault): void {
    const { duration, strength } = planned
    switch (fault) {
      case 'deposedLeader':
        return this.cutLeader(fault, duration, { isReset: true })
      case 'mutedLeader':
        return this.cutLeader(fault, duration, { isReset: false })
      case 'hungLeader':
        return this.hangLeader(fault, duration)
      case 'slowHandover':
        return this.replaceLeader(fault, duration)
      case 'lateAnswers':
        return this.delayAnswers(fault, duration)
      case 'crashAtTruncation':
      case 'crashAtVote':
        return this.armCrash(fault, duration)
      case 'driftedLeader':
        return this.drift(fault, duration)
      case 'unreadableLog':
        return this.hideLog(fault, planned)
      case 'laggard':
        return this.snapshots.leaveBehind(planned)
      case 'crashAtSnapshot':
        return this.snapshots.armCrash(planned)
      case 'corruptSnapshot':
        return this.snapshots.corruptReceived()
      case 'lateReads':
        return this.lateReads.begin(planned)
      case 'fullDisks':
        return this.fullDisks.fill(planned)
      case 'fullLeaderDisk':
        return this.fullDisks.fillLeader(planned)
      case 'transfer':
        return this.transferLeadership(fault, planned)
      case 'backup':
        return this.operator.backup(planned)
      case 'restore':
        // The run handles this fault itself, because it ends the whole cluster.
        return
      case 'leaseSwitch':
        return this.operator.setLeaseReads(strength % 4 !== 0)
      case 'endSession':
        return this.operator.endSession(planned)
      case 'release':
        return this.update.step(planned)
      case 'libraryUpdate':
        return this.library.step(planned)
      case 'edit':
        return this.deploy.update(planned)
      case 'handover':
        return this.deploy.handOver(this.leader(), planned)
      case 'drainAll':
        return this.drainAll.begin(planned)
      case 'memberChange':
        return this.operator.changeMembers(planned)
    }
  }

  /**
   * Cuts a leader off from the other servers, but not from its clients. With `isReset`, its connections are reset first: the
   * others then elect a leader immediately, while the old one still believes that it leads. The entries that it appends must be
   * removed later.
   */
  private cutLeader(fault: FaultClass, duration: number, { isReset }: { readonly isReset: boolean }): void {
    const leader = this.leader()
    if (leader === undefined) return

    const { name } = leader.process
    const others = this.others(leader)
    const links = others.flatMap((other) => bothWays(name, other))
    const cut = (): void => this.network.cutLinks(fault, links, duration)
    if (!isReset) return cut()

    for (const other of others) this.world.network.breakConnections(name, other, 'reset')
    this.windows.later(1, cut)
  }

  /** Cuts a leader off while its disk hangs, which lasts up to twice as long. */
  private hangLeader(fault: FaultClass, duration: number): void {
    const { scheduler } = this.world
    this.leader()?.disk.hangUntil(scheduler.now + (duration + this.random.integer(duration)) * 1_000)
    this.cutLeader(fault, duration, { isReset: true })
  }

  /**
   * Makes the clock of a leader as slow as allowed and the other clocks as fast as allowed. After a while, the leader is cut off,
   * but not from its clients.
   */
  private drift(fault: FaultClass, duration: number): void {
    const leader = this.leader()
    if (leader === undefined) return

    const { servers } = this.world
    for (const server of servers) server.process.clock.setRate(server === leader ? slowest : fastest)

    const drift = ++this.lastDrift
    this.windows.later(duration, () => this.cutLeader(fault, 2 * duration, { isReset: false }))
    this.windows.later(3 * duration, () => {
      if (drift !== this.lastDrift) return
      for (const { process } of servers) process.clock.setRate(1)
    })
  }

  /**
   * Cuts a follower off for a while. The leader must then read the missed entries from its disk, unless they are still in memory,
   * and these reads often fail.
   */
  private hideLog(fault: FaultClass, { duration, target }: PlannedFault): void {
    const leader = this.leader()
    if (leader === undefined) return

    const { disk } = leader
    const { name } = leader.process

    const others = this.others(leader)
    const other = others[target % Math.max(1, others.length)]
    this.network.cutLinks(fault, other === undefined ? [] : [{ from: name, to: other }], duration / 2)
    disk.change({ readError: 500_000 })
    this.windows.later(duration, () => disk.change({ readError: 0 }))
  }

  /**
   * Transfers the leadership. One in three leaders is cut off just after it has asked its successor to campaign, so that it does
   * not notice the election.
   */
  private transferLeadership(fault: FaultClass, { strength, target, duration }: PlannedFault): void {
    const { servers } = this.world
    const letsClusterChoose = strength % 2 === 0
    this.operator.transferLeadership(letsClusterChoose ? undefined : servers[target % servers.length]!.id)

    if (!transferCutsLeader(strength)) return

    const delayMillis = 0.5 + this.random.integer(40) / 10
    this.windows.later(delayMillis, () => this.cutLeader(fault, duration, { isReset: false }))
  }

  /**
   * Replaces a leader whose followers learn late about commits. The next leader is elected soon, but all disks then hang for a
   * while, so that its entries do not become durable.
   */
  private replaceLeader(fault: FaultClass, duration: number): void {
    const { scheduler, servers } = this.world
    const oldLeader = this.leader()
    if (oldLeader === undefined) return

    const { name } = oldLeader.process
    const others = this.others(oldLeader)
    for (const to of others) this.delay(name, to, commitDelayMillis)

    const hangDisksOnceReplaced = (until: number): void => {
      if (scheduler.now > until) return

      const hasSuccessor = servers.some((server) => server !== oldLeader && server.server?.state === 'leader')
      if (!hasSuccessor) return this.windows.later(pollMillis, () => hangDisksOnceReplaced(until))

      for (const { disk } of servers) disk.hangUntil(scheduler.now + duration * 1_000)
    }

    this.windows.later(4 * commitDelayMillis, () => {
      this.cutLeader(fault, 2 * duration, { isReset: true })
      for (const to of others) this.delay(name, to, 0)
      hangDisksOnceReplaced(scheduler.now + duration * 1_000)
    })
  }

  /**
   * Delays the answers to a leader more and more, but slowly enough that the leader never steps down. Then nothing from the
   * leader arrives any more: the others elect a new one, while the old leader still receives earlier answers.
   */
  private delayAnswers(fault: FaultClass, duration: number): void {
    const leader = this.leader()
    if (leader === undefined) return

    const { name } = leader.process
    const others = this.others(leader)
    const delay = (millis: number): void => {
      for (const from of others) this.delay(from, name, millis)
    }

    for (let millis = 0; millis < duration; millis += delayStep) this.windows.later(millis, () => delay(millis * delayPerMilli))

    const maxDelay = duration * delayPerMilli
    const outgoing = others.map((to) => ({ from: name, to }))
    this.windows.later(duration, () => this.network.cutLinks(fault, outgoing, maxDelay))
    this.windows.later(duration + maxDelay, () => delay(0))
  }

  private others(than: SimServer): readonly string[] {
    return this.world.servers.filter((server) => server !== than).map(({ process }) => process.name)
  }

  /** Sets the latency of a link to `millis` milliseconds more than usual. */
  private delay(from: string, to: string, millis: number): void {
    this.world.network.change(from, to, {
      latency: { ...defaultLatency, leastMicros: defaultLatency.leastMicros + millis * 1_000 },
    })
  }

  private armCrash(crash: CrashPoint, duration: number): void {
    const until = this.world.scheduler.now + 1_000 * armedMillis
    this.crashes.set(crash, { until, duration })
    if (this.isWatching) return

    this.isWatching = true
    for (const server of this.world.servers) this.watch(server)
  }

  private watch(server: SimServer): void {
    const { hooks } = server.disk
    const { onRenamed, onWritten } = hooks
    hooks.onRenamed = (from, to) => {
      onRenamed?.(from, to)
      if (replacement.test(to)) this.triggerCrash(server, 'crashAtTruncation')
    }
    hooks.onWritten = (path, position, bytes, ticket) => {
      onWritten?.(path, position, bytes, ticket)
      if (path === metaPath) this.triggerCrash(server, 'crashAtVote')
    }
  }

  /** Called at a disk write that can trigger a planned crash. The crash follows shortly, half of the time as a power cut. */
  private triggerCrash(server: SimServer, crash: CrashPoint): void {
    const armed = this.crashes.get(crash)
    const { scheduler } = this.world
    if (armed === undefined || scheduler.now > armed.until || this.windows.isOver) return

    this.crashes.delete(crash)
    const { life } = server.process
    scheduler.at(scheduler.now + this.random.logBetween(1, maxWait[crash]), 'timer', undefined, () => {
      if (this.windows.isOver || !server.process.isUp || server.process.life !== life) return

      this.world.end(server, this.random.chance(1, 2) ? 'kill' : 'power')
      this.world.revive(server, armed.duration)
      this.windows.count(crash)
    })
  }
}

/** Milliseconds between two checks for a new leader: shorter than the time in which its first entry becomes durable. */
const pollMillis = 0.1

/** Additional milliseconds until followers learn about commits. */
const commitDelayMillis = 100

/**
 * Milliseconds by which the delay of responses grows per millisecond of virtual time. It is updated every `delayStep`
 * milliseconds.
 */
const delayPerMilli = 1.5
const delayStep = 20

/** The slowest and the fastest rate of a clock that are allowed. */
const slowest = 0.95
const fastest = 1.05

/** Milliseconds for which a planned crash waits for its triggering disk write before it is dropped. */
const armedMillis = 5_000

const metaPath = `${dataDirectory}/meta`

/** Matches the file name of a segment that replaces an older generation. */
const replacement = /-([2-9]|\d{2,})\.seg$/
