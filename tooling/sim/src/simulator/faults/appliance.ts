import type { SeededRandom } from '../../env/index.ts'
import type { SimServer } from '../cluster/sim-server.ts'
import type { Supervisor } from '../cluster/supervisor.ts'
import type { Invariant } from '../invariants.ts'

/** The parts of a healed simulation run that the scenarios of small sites need. */
export interface ApplianceWorld {
  readonly servers: readonly SimServer[]
  readonly supervisor: Supervisor
  readonly random: SeededRandom
  /** Lets this many milliseconds pass. */
  pass(millis: number): Promise<void>
  /** The number of operations that clients have had acknowledged. */
  acknowledged(): number
  highestTerm(): number
  /** Another machine with a copy of the server's disk, which the checks do not watch. */
  cloneOf(server: SimServer): SimServer
  fail(invariant: Invariant, text: string): void
}

/** All disks become equally slow. The leader must stay, a dead one must be replaced, and writes must go on. */
export async function slowDownAllDisks(world: ApplianceWorld): Promise<void> {
  const { servers, supervisor, random } = world
  const millis = random.pick([200, 300, 600, 1_200])
  for (const { disk } of servers) disk.change({ syncLatency: { least: millis * 800, most: millis * 1_000 } })
  await world.pass(3_000)
  await expectProgress(world, 'slow-disk-progress', `with syncs of ${millis} ms`)

  for (const server of servers) if (server.server?.state === 'leader') supervisor.holdDown(server)
  await world.pass(20_000)
  await expectProgress(world, 'slow-disk-progress', `with syncs of ${millis} ms, 20 s after the leader died`)
}

/** A clone of a member runs at another address. It must neither get in nor disturb the cluster. */
export async function runClone(world: ApplianceWorld): Promise<void> {
  const { servers, random } = world
  const clone = world.cloneOf(random.pick(servers))
  clone.start()
  await expectProgress(world, 'clone-rejected', `beside a clone of member ${clone.id}`)

  const hosts = servers.flatMap(({ server }) => server?.cluster.members ?? []).map(({ host }) => host)
  if (clone.server !== undefined || hosts.includes(clone.process.name))
    world.fail('clone-rejected', `a clone has taken the place of member ${clone.id}, which is running`)
  clone.kill()
}

/** Checks for 15 seconds that clients are served, and that no election takes place. */
export async function expectProgress(world: ApplianceWorld, invariant: Invariant, situation: string): Promise<void> {
  const committed = (): number => Math.max(...world.servers.map(({ server }) => server?.status.commitIndex ?? 0))
  const term = world.highestTerm()
  const acknowledged = world.acknowledged()
  const index = committed()
  await world.pass(15_000)

  if (world.highestTerm() > term) world.fail(invariant, `the term grew from ${term} to ${world.highestTerm()} ${situation}`)
  if (world.acknowledged() === acknowledged || committed() === index)
    world.fail(invariant, `clients made no progress ${situation}`)
}
