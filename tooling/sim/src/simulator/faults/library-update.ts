import { copycatCode } from '@copycat/state-machine/runtime'
import type { PlannedFault } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import type { NemesisWorld } from './nemesis-world.ts'
import type { Operator } from './operator.ts'

/** Updates Copycat itself on one server after the other, sometimes rolls one back, and then switches to the newest revision. */
export class LibraryUpdate {
  private readonly world: NemesisWorld
  private readonly windows: FaultWindows
  private readonly operator: Operator
  /** The revision that the servers had at first, and that a rollback returns to. */
  private oldLibrary = Infinity

  constructor(world: NemesisWorld, windows: FaultWindows, operator: Operator) {
    this.world = world
    this.windows = windows
    this.operator = operator
  }

  step({ target, strength, duration }: PlannedFault): void {
    const { servers } = this.world
    // A cluster that doesn't exist yet would begin at the newest revision.
    if (!servers.some(({ clusterId }) => clusterId !== undefined)) return

    const old = servers.filter(({ library }) => library < copycatCode.revision)
    this.oldLibrary = Math.min(this.oldLibrary, ...servers.map(({ library }) => library))
    const isRollback = strength % 10 === 0
    const server = isRollback ? servers[target % servers.length] : old[target % old.length]

    // Under faults, the members may never be connected for long enough to switch by themselves.
    if (server === undefined) return this.operator.upgrade()

    server.kill()
    server.library = isRollback ? this.oldLibrary : copycatCode.revision
    this.world.revive(server, duration)
    this.windows.count('libraryUpdate')
  }
}
