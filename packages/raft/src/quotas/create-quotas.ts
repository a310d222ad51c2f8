import type { WriteGate } from '@copycat/client-service'
import type { MemberId } from '@copycat/utils'
import type { Feature } from '../base/feature.ts'
import type { FeatureDependencies } from '../replication/create-replication.ts'
import type { Snapshotter } from '../snapshots/snapshotter.ts'
import { ServerMessageType } from '../wire/server-message-type.ts'
import { DiskWatch } from './disk-watch.ts'
import { LimitsWarning } from './limits-warning.ts'
import { LoggedAlarms } from './logged-alarms.ts'
import { MemoryQuota } from './memory-quota.ts'
import { SpareMemory } from './spare-memory.ts'

/** Keeps the replicated state within the disks and the memory of the members. */
export interface QuotasFeature extends Feature {
  readonly disk: DiskWatch
  readonly memory: MemoryQuota
  readonly alarms: LoggedAlarms
  readonly limitsWarning: LimitsWarning
  readonly writeGate: WriteGate
}

/** What the quotas need of the other features. */
export interface QuotaPorts {
  readonly snapshotter: Snapshotter
  /** Transfers leadership to a member with more disk space. */
  readonly transferTo: (member: MemberId) => Promise<unknown>
  /** Called after the state's memory was measured, when waiting commands and ticks may proceed. */
  readonly onCounted: () => void
}

export function createQuotas(
  dependencies: FeatureDependencies,
  { snapshotter, transferTo, onCounted }: QuotaPorts,
): QuotasFeature {
  const { core, driver, log, state, storage, peers, options } = dependencies

  const memory: MemoryQuota = new MemoryQuota(state, snapshotter, options, {
    smallest: () => peers.hellos.smallestMemory,
    isLeader: () => alarms.isDeciding,
    onCounted() {
      if (alarms.isDeciding && memory.spareBytes > 0) spare.trim(disk.roomBytes)
      alarms.update()
      onCounted()
    },
  })

  const disk = new DiskWatch({ storage, log, core, peers, snapshotter, memory, transferTo }, options)
  const { spaceQuota, reports } = disk
  const alarms: LoggedAlarms = new LoggedAlarms(state, driver.openBlock, memory, spaceQuota)
  const spare = new SpareMemory(state, driver.openBlock, memory)

  return {
    disk,
    memory,
    alarms,
    limitsWarning: new LimitsWarning(options.givenLimits, options.logger),
    writeGate: {
      checkReserve: () => spaceQuota.checkReserve(),
      growthCheck: (onlyReads) => alarms.growthCheck(onlyReads),
      allowsMore: (loggedBytes) => memory.allowsMore(loggedBytes),
    },
    notifications: { [ServerMessageType.diskPressure]: (from, bytes) => reports.receive(from, bytes) },
    start: () => disk.start(),
    stop() {
      disk.stop()
      memory.stop()
    },
    leadershipStarted: () => alarms.start(),
    leadershipEnded: () => alarms.stop(),
    roleChanged: () => reports.reportNow(),
    configurationChanged: () => memory.check(),
    peerConnected() {
      memory.check()
      reports.reportNow()
    },
    everySecond() {
      memory.check()
      alarms.update()
    },
    problems: () => [...spaceQuota.problems(), ...alarms.problems()],
  }
}
