import type { Alarm } from '@copycat/client-service'
import type { Server } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { Feature } from '../base/feature.ts'
import type { FeatureDependencies } from './create-replication.ts'

/** The fewest milliseconds between two resignations. If no member can read, they would otherwise pass the leadership around. */
const resignInterval = 60_000

/**
 * Makes a leader step down if it cannot read its log or its snapshot, since a follower that is behind would never catch up. It
 * does so only if another voter can take over. Otherwise it keeps serving, which needs no reads.
 */
export class UnreadableLeader implements Feature {
  private readonly dependencies: FeatureDependencies
  private roleChangedAt = -Infinity
  private resignedAt = -Infinity

  constructor(dependencies: FeatureDependencies) {
    this.dependencies = dependencies
  }

  roleChanged(): void {
    this.roleChangedAt = this.dependencies.options.context.monotonic()
  }

  problems(): readonly Alarm[] {
    return this.dependencies.driver.diskReads.problems
  }

  everySecond(): void {
    const { core, driver, storage, options } = this.dependencies
    if (storage.shortage !== undefined) driver.diskReads.excuseDelay()

    const problem = driver.diskReads.problemSince(this.roleChangedAt)
    if (problem === undefined || core.role !== 'leader') return

    const now = options.context.monotonic()
    if (now - this.resignedAt < resignInterval) return
    if (!core.configuration.servers.some((server) => this.canTakeOver(server))) return

    cover('unreadable-leader.steps-down')
    this.resignedAt = now
    options.logger.warn(`this server is stepping down as leader, because ${problem}. Check its disk`)
    driver.step({ type: 'unfit' })
  }

  private canTakeOver({ incarnation, role, targetRole = role }: Server): boolean {
    const { core, peers } = this.dependencies
    if (role !== 'voter' || targetRole !== 'voter' || !peers.isReached(incarnation)) return false

    // A new leader's commit index may be far too low, so the voter must also have an entry of this term.
    const matchIndex = core.matchIndex(incarnation)
    return matchIndex >= core.commitIndex && core.term(matchIndex) === core.currentTerm
  }
}
