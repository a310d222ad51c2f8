import type { Context, Logger, LogIndex } from '@copycat/utils'
import { bytesText } from '@copycat/utils/internal'
import type { MemberStorage } from '../member/member-storage.ts'

/** Milliseconds for which appends may wait without a warning, because a pass frees its files shortly after it ends. */
const warningDelay = 3_000

/** The least number of milliseconds between two warnings. */
const warningInterval = 600_000

/** Tells the user why appends are waiting. That isn't obvious, because half of the disk may still be free. */
export class SpaceWarning {
  private readonly member: MemberStorage
  private readonly context: Context
  private readonly logger: Logger
  /** Since when the log has been stuck, and after which entry. */
  private wait: { readonly since: number; readonly syncedIndex: LogIndex } | undefined
  private warnedAt = -Infinity

  constructor(member: MemberStorage, context: Context, logger: Logger) {
    this.member = member
    this.context = context
    this.logger = logger
  }

  /** Call this after each measurement of the disk. */
  check({ syncedIndex, isFreeingSpace }: { syncedIndex: LogIndex; isFreeingSpace: boolean }): void {
    const { pressure, unwrittenBytes, freeBytes, neededBytes } = this.member.disk
    if (pressure !== 'full' || unwrittenBytes === 0 || isFreeingSpace) {
      this.wait = undefined
      return
    }

    const now = this.context.monotonic()
    if (this.wait?.syncedIndex !== syncedIndex) this.wait = { since: now, syncedIndex }
    if (now < this.wait.since + warningDelay || now < this.warnedAt + warningInterval) return

    const sizes = `${bytesText(freeBytes)} free, ${bytesText(neededBytes)} needed`
    const advice = 'The log keeps room for a copy of its data. Free some space, or call reclaim() or compact()'
    this.warnedAt = now
    this.logger.warn(`appends to ${this.member.location} are waiting for disk space (${sizes}). ${advice}`)
  }
}
