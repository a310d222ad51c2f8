import type { QuotaAlarms } from '@copycat/replicated-state'
import type { AccountVisitor, MemoryAccount, QuotaTarget } from '@copycat/state-machine/runtime'

/** Thresholds of the memory alarms, as fractions of the memory quota. */
export const thresholds = {
  /** Memory is low: growth is measured from here on, health reports it, and read-only clients may use only a reserve. */
  short: 0.8,
  /** From here on, read-only clients cannot use the reserve, and memory is measured most often. */
  tight: 0.9,
  /** Below this usage, the cluster-wide memory alarm is cleared. */
  recovered: 0.93,
  /** At this usage, the cluster-wide memory alarm is raised. */
  full: 0.95,
  /** A resource that has grown by less than this fraction of the quota gets no alarm of its own. */
  minGrowth: 0.01,
  /** How much the state may still grow during an alarm, through commands that may use the reserve (`mayUseReserve`). */
  reserve: 0.02,
  /** What all evicting resources (rate limiters) may take together before the ones above an equal part of it get an alarm. */
  evictingShare: 0.1,
  /** Beyond this total, every evicting resource gets an alarm, however small it is. */
  maxEvictingShare: 0.15,
  /** What the spare memory of all resources may take together. It also makes snapshots larger and restarts slower. */
  spareShare: 0.25,
  /** Spare memory is given up as far as it brings the whole state above this. */
  spareLimit: 0.7,
  /** How much spare memory the alarms overlook while it is being given up. More would endanger the process. */
  maxOverlooked: 0.5,
} as const

/** An evicting resource keeps its alarm down to this fraction of the thresholds, so that the alarm doesn't flap. */
const evictingHysteresis = 0.8

/** The memory of the whole state, in bytes. */
export interface MemoryUsage {
  readonly usedBytes: number
  readonly quotaBytes: number
}

/** Collects the sizes of the resources during one memory measurement. */
export interface SizeCount {
  readonly visit: AccountVisitor
  /**
   * Called when all resources have been measured.
   * @param usedBytes bytes of memory that the whole state uses.
   */
  finish(usedBytes: number): void
}

/**
 * Tracks the memory size of each resource on this member, and derives the quota alarms. A resource gets an alarm for its growth,
 * not for its size, so that a large, idle resource is not blocked because another one is flooded.
 *
 * Growth is measured from a resource's *mark*: its size at the last measurement at which memory was not low. Only a leader can
 * limit the growth between two measurements; another member may apply hours of the log between them. So non-leaders use the first
 * measurement at which memory is low.
 *
 * An alarm's *level* is the size at the first measurement after the alarm's entry is applied. By then, all commands that were
 * admitted before the alarm are applied too.
 *
 * Resources that evict over quota are the exception: strangers choose their keys, so they get an alarm for their size, long
 * before memory is low. Until then, that alarm only makes them evict, and none of their commands is refused.
 */
export class ResourceSizes {
  /** The resources that were large enough for an alarm at the last memory measurement: about a hundred at most. */
  large: readonly MemoryAccount[] = []
  private readonly accountOf: (id: number) => MemoryAccount | undefined
  /** The resources that evict over quota, as of the last memory measurement. */
  private evicting: readonly MemoryAccount[] = []
  private levels = new Map<number, number>()
  /** Bytes of the whole state at the first measurement after the cluster-wide alarm was applied. The reserve starts there. */
  private totalLevel: number | undefined
  /** Whether memory was low at the last measurement, and whether this member was the leader then. */
  private last = { wasShort: false, wasLeader: false }

  constructor(accountOf: (id: number) => MemoryAccount | undefined) {
    this.accountOf = accountOf
  }

  /** Whether the last memory measurement began while this member led and had applied all entries of earlier leaders. */
  get isCountOfLeader(): boolean {
    return this.last.wasLeader
  }

  handleLeadershipEnd(): void {
    this.last = { ...this.last, wasLeader: false }
  }

  /** Forgets all measured sizes, because a snapshot replaces the state. */
  reset(): void {
    this.large = []
    this.evicting = []
    this.levels = new Map()
    this.totalLevel = undefined
    this.last = { wasShort: false, wasLeader: false }
  }

  /**
   * Starts to collect the sizes of one memory measurement.
   * @param applied the alarms as of the last applied entry.
   */
  beginCount(quotaBytes: number, applied: QuotaAlarms, isLeader: boolean): SizeCount {
    const { wasShort, wasLeader } = this.last
    const large: MemoryAccount[] = []
    const evicting: MemoryAccount[] = []
    const levels = new Map<number, number>()

    return {
      visit: (account, bytes) => {
        // Whether memory is low is known only when a measurement ends. So the next one updates `markBytes`, which saves a pass.
        if (!wasShort) account.markBytes = wasLeader ? account.sizeBytes : bytes
        account.sizeBytes = bytes

        if (bytes >= thresholds.minGrowth * quotaBytes) large.push(account)
        if (account.evictsOverQuota === true) evicting.push(account)
        if (applied.resources.has(account.id)) {
          const previousLevel = wasShort ? this.levels.get(account.id) : undefined
          levels.set(account.id, previousLevel ?? bytes)
        }
      },
      finish: (usedBytes) => {
        this.large = large
        this.evicting = evicting
        this.levels = levels

        this.totalLevel = applied.isMemoryFull || applied.isDiskFull ? (this.totalLevel ?? usedBytes) : undefined
        this.last = { wasShort: usedBytes >= thresholds.short * quotaBytes, wasLeader: isLeader }
      },
    }
  }

  /**
   * Computes the quota alarms from the last memory measurement.
   * @param before the leader's previous alarms.
   */
  evaluate(before: QuotaAlarms, { usedBytes, quotaBytes }: MemoryUsage, isDiskFull: boolean): QuotaAlarms {
    const resources = this.beyondEvictingShare(before, quotaBytes)
    if (usedBytes < thresholds.short * quotaBytes) return { isMemoryFull: false, isDiskFull, resources }

    for (const id of before.resources) {
      const account = this.accountOf(id)
      if (account !== undefined && account.sizeBytes >= (this.levels.get(id) ?? 0) / 2) resources.add(id)
    }

    const maxGrowth = Math.max(thresholds.full * quotaBytes - usedBytes, thresholds.minGrowth * quotaBytes)
    for (const { id, sizeBytes, markBytes } of this.large) {
      if (sizeBytes - markBytes > maxGrowth && this.accountOf(id) !== undefined) resources.add(id)
    }

    const threshold = before.isMemoryFull ? thresholds.recovered : thresholds.full
    const isMemoryFull = usedBytes >= threshold * quotaBytes
    return { isMemoryFull, isDiskFull, resources }
  }

  /** Whether a command may grow a resource that is over quota, by using the small reserve (`thresholds.reserve`). */
  hasOwnReserve({ resource, mayUseReserve }: Required<QuotaTarget>, { usedBytes, quotaBytes }: MemoryUsage): boolean {
    const { sizeBytes = 0, evictsOverQuota = false } = this.accountOf(resource) ?? {}
    if (evictsOverQuota && usedBytes < thresholds.short * quotaBytes) return mayUseReserve
    return mayUseReserve && sizeBytes <= (this.levels.get(resource) ?? Infinity) + thresholds.reserve * quotaBytes
  }

  /** Whether a command may still use the reserve that all resources share during the cluster-wide alarm. */
  hasCommonReserve({ mayUseReserve }: QuotaTarget, { usedBytes, quotaBytes }: MemoryUsage): boolean {
    return mayUseReserve && usedBytes <= (this.totalLevel ?? Infinity) + thresholds.reserve * quotaBytes
  }

  /** Whether a read-only client may send a command while memory is low. It must not cause an alarm that blocks writers. */
  hasReaderReserve({ resource, mayUseReserve }: QuotaTarget, { usedBytes, quotaBytes }: MemoryUsage): boolean {
    const account = resource === undefined ? undefined : this.accountOf(resource)
    const grownBytes = account === undefined ? 0 : account.sizeBytes - account.markBytes
    return mayUseReserve && usedBytes < thresholds.tight * quotaBytes && grownBytes < thresholds.reserve * quotaBytes
  }

  /** The evicting resources that must stop growing. Each keeps an equal part, so that a flood of one spares the others. */
  private beyondEvictingShare(before: QuotaAlarms, quotaBytes: number): Set<number> {
    const accounts = this.evicting.filter(({ id }) => this.accountOf(id) !== undefined)
    const totalBytes = accounts.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)

    const beyond = accounts.filter(({ id, sizeBytes }) => {
      const scale = before.resources.has(id) ? evictingHysteresis * quotaBytes : quotaBytes
      const shareBytes = thresholds.evictingShare * scale
      return (
        totalBytes > thresholds.maxEvictingShare * scale || (totalBytes > shareBytes && sizeBytes > shareBytes / accounts.length)
      )
    })

    return new Set(beyond.map(({ id }) => id))
  }
}
