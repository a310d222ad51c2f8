import type { Alarm } from '@copycat/client-service'
import { OverloadedError } from '@copycat/protocol'
import { bytesText } from '@copycat/utils/internal'
import { cover } from '@copycat/utils/instruments'
import type { DiskSpaceReports, MemberDisk } from './disk-space-reports.ts'

/**
 * Decides whether the disks have space for commands that can grow the replicated state, like etcd's space quota. Unlike there,
 * the refusal ends by itself when space is freed.
 */
export class SpaceQuota {
  private readonly reports: DiskSpaceReports

  constructor(reports: DiskSpaceReports) {
    this.reports = reports
  }

  /** Whether the disks of a majority are short of space, as this leader knows. */
  get isShort(): boolean {
    return this.reports.ofMajority !== 'none'
  }

  /**
   * Checks whether anything may be logged at all. Even a command that deletes takes space in the log. When the disks run out of
   * their reserve, nothing is logged for clients until a snapshot has freed the log.
   * @throws {OverloadedError} if the disks are full. The client retries later.
   */
  checkReserve(): void {
    if (this.reports.ofMajority !== 'full') return

    cover('space-quota.reserve-runs-low')
    throw new OverloadedError(
      `${describeDisks(this.reports.lacking)}; commands will be accepted again once a snapshot has freed up log space`,
    )
  }

  /** Why commands that can grow the state are refused, or undefined if they are accepted. */
  get shortage(): string | undefined {
    if (!this.isShort) return undefined

    cover('space-quota.disk-is-short')
    return `${describeDisks(this.reports.lacking)}: delete something, or add disk space`
  }

  problems(): Alarm[] {
    const found = [
      { key: 'disks of a majority', message: this.majorityShortage, refusesWrites: true },
      { key: 'disks of a minority', message: this.minorityShortage, refusesWrites: false },
    ]
    return found.flatMap(({ message, ...alarm }) => (message === undefined ? [] : [{ code: 'COPYCAT_QUOTA', message, ...alarm }]))
  }

  /** For the health report: describes the low disks that make the cluster refuse commands. Undefined if there are none. */
  private get majorityShortage(): string | undefined {
    const { ofCluster, lacking } = this.reports
    if (ofCluster === 'none') return undefined

    const refused =
      ofCluster === 'low-space' ? 'commands that could grow the state are rejected' : 'all commands are rejected for now'
    return `${describeDisks(lacking)}, so ${refused}: delete something, or add disk space`
  }

  /** For the health report: the disks that are low on space while a majority still has enough, if there are any. */
  private get minorityShortage(): string | undefined {
    const { ofCluster, lacking } = this.reports
    if (ofCluster !== 'none' || lacking.length === 0) return undefined
    return `${describeDisks(lacking)}: add disk space; the other members have enough`
  }
}

/** Describes the disks that are low on space, with the free and the needed bytes of each. */
export function describeDisks(disks: readonly MemberDisk[]): string {
  if (disks.length === 0) return 'the disks of a majority are nearly full'

  const ids = disks.map(({ id }) => id)
  const last = ids.pop()
  const subject = ids.length === 0 ? `the disk of member ${last} is` : `the disks of members ${ids.join(', ')} and ${last} are`

  const sizes = disks.map(({ freeBytes, neededBytes }) =>
    freeBytes < neededBytes
      ? `${bytesText(freeBytes)} free, ${bytesText(neededBytes)} needed`
      : 'no file can be created; check the quota of the file system',
  )
  const details = new Set(sizes).size === 1 ? sizes[0]! : sizes.join('; ')
  return `${subject} nearly full (${details})`
}
