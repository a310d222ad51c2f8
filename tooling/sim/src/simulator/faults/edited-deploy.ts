import { CopycatError } from '@copycat/utils'
import { SeededRandom } from '../../env/index.ts'
import type { SimServer } from '../cluster/sim-server.ts'
import type { PlannedFault } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import type { NemesisWorld } from './nemesis-world.ts'

/**
 * The phases of a run with an edited class, in milliseconds. Crashes and partitions end before the deploy, because the commands
 * that a leader acknowledges just before it is lost are the documented exception to the guarantee.
 */
export const editPhases: Readonly<Record<'faultsUntil' | 'calmFrom' | 'deployFrom' | 'deployedBy', number>> = Object.freeze({
  faultsUntil: 5_000,
  calmFrom: 14_000,
  deployFrom: 15_000,
  deployedBy: 24_000,
})

/** What the seed decides about a deploy. Any six consecutive seeds have every combination. */
export interface EditScenario {
  readonly updated: 'minority' | 'majority' | 'all'
  /** When clients send the commands that the edit affects: before the deploy, so that they are replayed, or after it. */
  readonly affected: 'before' | 'after'
}

export function editScenario(seed: number): EditScenario {
  return { updated: (['minority', 'majority', 'all'] as const)[seed % 3]!, affected: seed % 2 === 0 ? 'before' : 'after' }
}

/** Plans the deploy, all at once or one server after the other, and then a handover of the leadership. */
export function drawEditPlan(seed: number, servers: number): PlannedFault[] {
  const random = SeededRandom.of(seed, 'plan', 'edits')
  const minority = Math.floor(servers / 2)
  const count = { minority, majority: minority + 1, all: servers }[editScenario(seed).updated]
  const first = random.integer(servers)
  const gap = random.pick([0, 1_500])

  const draw = (): Pick<PlannedFault, 'strength' | 'duration'> => ({
    strength: random.integer(1_000),
    duration: random.logBetween(20, 400),
  })

  const deploy = Array.from({ length: count }, (_, at): PlannedFault => {
    return { at: editPhases.deployFrom + gap * at, fault: 'edit', target: first + at, ...draw() }
  })

  // The handover comes so soon after the first affected command that only the leader's last hash may cover it.
  return [...deploy, { at: editPhases.deployedBy + random.between(5, 120), fault: 'handover', target: 0, ...draw() }]
}

/** Deploys release 2, which has an edit without a new revision, and acts on the errors of members as the manual says. */
export class EditedDeploy {
  private readonly world: NemesisWorld
  private readonly windows: FaultWindows
  private hasBegun = false
  /** The release that all servers get once one of them has stopped. */
  private rightRelease: 1 | 2 | undefined

  constructor(world: NemesisWorld, windows: FaultWindows) {
    this.world = world
    this.windows = windows
  }

  /** Restarts a server with the edited release. */
  update({ target, strength, duration }: PlannedFault): void {
    if (this.rightRelease !== undefined) return

    const server = this.world.servers[target % this.world.servers.length]!
    this.hasBegun = true
    this.windows.count('edit')
    this.restart(server, (['kill', 'close', 'drain'] as const)[strength % 3]!, duration, 2)
  }

  /** Restarts the leader in an orderly way, with the release that it has. */
  handOver(leader: SimServer | undefined, { strength, duration }: PlannedFault): void {
    if (leader === undefined) return
    this.windows.count('handover')
    this.restart(leader, strength % 2 === 0 ? 'close' : 'drain', duration, leader.release)
  }

  /**
   * Called when a server has stopped by itself. If it has diverged, the leader that logged the hash must have had the other
   * release, so all servers get that one. `edited-code-recovery`: after that, none of them stops again.
   * @returns whether the deploy explains the error.
   */
  stopped(server: SimServer, error: unknown): boolean {
    if (!this.hasBegun || !CopycatError.is(error, 'COPYCAT_DIVERGED')) return false
    if (this.rightRelease !== undefined) {
      this.world.fail('edited-code-recovery', `${server.process.name} stops with the release of the leader: ${error.message}`)
      return true
    }

    const right = (this.rightRelease = server.release === 1 ? 2 : 1)
    for (const other of this.world.servers) if (other.release !== right) this.restart(other, 'kill', 300, right)
    return true
  }

  private restart(server: SimServer, how: 'kill' | 'close' | 'drain', downMillis: number, release: 1 | 2): void {
    const { process, server: running } = server
    const { life } = process
    const end = (): void => {
      if (process.life !== life) return

      server.kill()
      server.release = this.rightRelease ?? release
      this.world.revive(server, downMillis)
    }

    if (how === 'kill' || running === undefined) end()
    else process.after(0, 'timer', () => void running[how]().then(end))
  }
}
