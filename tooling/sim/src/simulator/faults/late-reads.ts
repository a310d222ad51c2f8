import { dataDirectory, type SimServer } from '../cluster/sim-server.ts'
import type { PlannedFault } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import type { NemesisWorld } from './nemesis-world.ts'
import type { NetworkFaults } from './network-faults.ts'
import type { Operator } from './operator.ts'

/** Milliseconds between two checks of the servers. */
const pollMillis = 5

const logFolder = `${dataDirectory}/log`
const snapshotFolder = `${dataDirectory}/snapshots`

/**
 * A fault scenario in which the disks of two followers stall some reads for seconds. The first follower cannot read its log, so
 * it cannot apply its entries. The second follower cannot read back its next snapshot, so it keeps its log. The leader then sends
 * the first follower a snapshot. During the install, the second becomes leader and sends the same entries.
 */
export class LateReads {
  private readonly world: NemesisWorld
  private readonly windows: FaultWindows
  private readonly network: NetworkFaults
  private readonly operator: Operator
  private readonly leader: () => SimServer | undefined
  private isBusy = false

  constructor(
    world: NemesisWorld,
    windows: FaultWindows,
    network: NetworkFaults,
    operator: Operator,
    leader: () => SimServer | undefined,
  ) {
    this.world = world
    this.windows = windows
    this.network = network
    this.operator = operator
    this.leader = leader
  }

  begin({ target, duration }: PlannedFault): void {
    const leader = this.leader()
    const followers = this.world.servers.filter((server) => server !== leader && server.server !== undefined)
    const first = followers[target % Math.max(1, followers.length)]
    const second = followers.find((server) => server !== first)
    if (this.isBusy || leader === undefined || first === undefined || second === undefined) return

    this.isBusy = true
    this.windows.count('lateReads')

    const lives = [first, second].map(({ process }) => process.life)
    const until = this.world.scheduler.now + 1_000 * duration
    const course = this.course(first, second)
    let isReached = (): boolean => true

    const look = (): void => {
      const haveEnded = [first, second].some(({ process }, at) => !process.isUp || process.life !== lives[at])
      if (haveEnded || this.world.scheduler.now > until) {
        course.return()
        return
      }

      if (isReached()) {
        const next = course.next()
        if (next.done === true) return
        isReached = next.value
      }

      this.windows.later(pollMillis, look)
    }

    look()
  }

  /** The steps of the scenario. Each yields the condition that the next one waits for. */
  private *course(first: SimServer, second: SimServer): Generator<() => boolean, void, void> {
    let connect: (() => void) | undefined
    try {
      const ofLog = first.disk.holdReads(logFolder)
      second.disk.holdReads(snapshotFolder)
      yield () => ofLog.count > 0
      connect = this.network.isolate(first)
      yield () => (this.leader()?.server?.status.firstIndex ?? 0) > lastIndexOf(first) + 1

      const ofSnapshot = first.disk.holdReads(snapshotFolder)
      const lastIndex = lastIndexOf(first)
      connect()
      connect = undefined

      yield () => ofSnapshot.count > 0
      this.operator.transferLeadership(second.id)
      yield () => lastIndexOf(first) > lastIndex
      ofSnapshot.release()
      yield () => (first.server?.status.lastApplied ?? 0) > lastIndex
    } finally {
      connect?.()
      for (const { disk } of [first, second]) disk.releaseReads()
      this.isBusy = false
    }
  }
}

function lastIndexOf({ server }: SimServer): number {
  return server?.status.lastIndex ?? 0
}
