import { clusterLimitNames, defaultLimits } from '@copycat/replicated-state'
import type { ClusterLimits } from '@copycat/raft-types'
import type { Logger } from '@copycat/utils'

/**
 * Warns when the limits in a member's options differ from the cluster's replicated limits, because those options have no effect.
 */
export class LimitsWarning {
  private readonly given: Partial<ClusterLimits>
  private readonly logger: Pick<Logger, 'warn'>
  /** The cluster limits at the last check, so that each change causes at most one warning. */
  private compared: ClusterLimits = defaultLimits

  /** @param given the limits that are set explicitly in the member's options, without defaults. */
  constructor(given: Partial<ClusterLimits>, logger: Pick<Logger, 'warn'>) {
    this.given = given
    this.logger = logger
  }

  /**
   * Compares the options with the cluster's current limits, if those have changed.
   * @param isCurrent false while the member replays its log, where it comes across outdated limits.
   */
  check(limits: ClusterLimits, isCurrent: boolean): void {
    if (limits === this.compared || !isCurrent) return
    this.compared = limits

    const different = clusterLimitNames.filter((name) => (this.given[name] ?? limits[name]) !== limits[name])
    if (different.length === 0) return

    const list = different.map((name) => `${name} is ${limits[name]}, not ${this.given[name]}`).join('; ')
    this.logger.warn(
      `the cluster's limits differ from this member's options: ${list}; to change them, call cluster.setLimits on the leader`,
    )
  }
}
