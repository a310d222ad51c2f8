import type { PlannedFault } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import type { NemesisWorld } from './nemesis-world.ts'
import type { Operator } from './operator.ts'

/**
 * Simulates a rolling update: restarts one server after the other with the second release, without waiting, and sometimes rolls
 * one back.
 */
export class RollingUpdate {
  private readonly world: NemesisWorld
  private readonly windows: FaultWindows
  private readonly operator: Operator
  private hasBegun = false

  constructor(world: NemesisWorld, windows: FaultWindows, operator: Operator) {
    this.operator = operator
    this.world = world
    this.windows = windows
  }

  step({ target, strength, duration }: PlannedFault): void {
    const { servers } = this.world

    // Wait until the cluster has a session: a cluster that has served no client yet would start with the new code revision right
    // away.
    this.hasBegun ||= servers.some(({ server }) => server !== undefined && server.status.sessions > 0)
    if (!this.hasBegun) return

    // A third of the runs have a learner, which is updated only at the end. Seeds that are divisible by 3 restore backups instead
    // of updating.
    const learner = this.world.seed % 3 === 1 && servers.length > 1 ? servers.at(-1) : undefined
    if (learner !== undefined) this.operator.demote(learner.id)

    const old = servers.filter((server) => server.release === 1 && server !== learner)
    const isRollback = strength % 6 === 0
    const server = isRollback ? servers[target % servers.length] : old[target % old.length]
    if (server === undefined) return

    server.kill()
    server.release = isRollback ? 1 : 2
    this.world.revive(server, duration)
    this.windows.count('release')
  }

  /** Kills the servers that still run code release 1. The run restarts them with release 2. */
  finish(): void {
    if (!this.hasBegun) return
    for (const server of this.world.servers) {
      if (server.release === 1) server.kill()
      server.release = 2
    }
  }
}
