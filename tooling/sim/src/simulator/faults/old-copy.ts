import type { DiskSnapshot, SeededRandom } from '../../env/index.ts'
import type { Supervisor } from '../cluster/supervisor.ts'
import { dataDirectory, type SimServer } from '../cluster/sim-server.ts'

/** The parts of the simulation run that an {@link OldCopy} needs. */
export interface OldCopyWorld {
  readonly servers: readonly SimServer[]
  readonly supervisor: Supervisor
  readonly random: SeededRandom
  /** Called when a server's disk has been replaced by an older copy. */
  hasLostWrites(server: SimServer): void
}

/**
 * Which other servers are down when the member restarts with its old disk: the leader, a follower that lacks the acknowledged
 * entries, or everybody for a moment. In the case `follower`, a little later that follower comes back and the leader goes down.
 */
const situations = ['leader', 'follower', 'follower', 'everybody'] as const

/**
 * Replaces a stopped member's disk by an older copy of itself. Only one member is affected, no other fault happens meanwhile, and
 * the copy is older than the last heartbeat, so that some other server knows what the member has lost. If the loss went
 * undetected and another member lacked the same entries, the two could elect a leader without them.
 */
export class OldCopy {
  private readonly world: OldCopyWorld
  private readonly situation: (typeof situations)[number]
  private member: SimServer | undefined
  private copy: DiskSnapshot | undefined

  constructor(world: OldCopyWorld) {
    this.world = world
    this.situation = world.random.pick(situations)
  }

  /** Copies the member's disk. From now on, one follower may be kept down, so that it misses the following entries. */
  prepare(): void {
    const { servers, supervisor, random } = this.world
    const [member, missing] = random.shuffle(servers.filter(({ server }) => server !== undefined && server.state !== 'leader'))
    if (member === undefined || missing === undefined) return

    this.member = member
    this.copy = member.disk.snapshot()
    if (this.situation !== 'leader') supervisor.holdDown(missing)
  }

  /** Restarts the member with the old copy of its disk, or with a recent one that is incomplete. */
  restartWithCopy(): void {
    const { member, copy, situation } = this
    const { servers, supervisor, random, hasLostWrites } = this.world
    if (member === undefined || copy === undefined) return

    const leader = servers.find(({ server }) => server?.state === 'leader')
    member.cutPower()
    member.disk.restore(random.chance(1, 3) ? withoutNewestSegment(member.disk.snapshot()) : copy)

    hasLostWrites(member)
    if (situation === 'leader' && leader !== undefined && leader !== member) supervisor.holdDown(leader)
    if (situation === 'everybody') {
      for (const server of servers) server.kill()
      supervisor.release()
    }

    supervisor.startAll(servers, 100)
  }

  /**
   * By now the member was told which entries it has lost. Stops the leader and restarts the follower that lacks the same entries.
   */
  turn(): void {
    const { servers, supervisor } = this.world
    if (this.member === undefined || this.situation !== 'follower') return

    supervisor.release()
    const leader = servers.find(({ server }) => server?.state === 'leader')
    if (leader !== undefined) supervisor.holdDown(leader)
    supervisor.startAll(servers, 100)
  }
}

function withoutNewestSegment({ files }: DiskSnapshot): DiskSnapshot {
  const newest = [...files.keys()]
    .toSorted()
    .findLast((path) => path.startsWith(`${dataDirectory}/log/`) && path.endsWith('.seg'))
  return { files: new Map(files.entries().filter(([path]) => path !== newest)) }
}
