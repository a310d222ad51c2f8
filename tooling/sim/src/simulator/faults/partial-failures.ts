import {
  type DirectedLink,
  type SeededRandom,
  type SimNetwork,
  bridge,
  isolateOne,
  majoritiesRing,
  oneWayIsolation,
  simDiskDefaults,
} from '../../env/index.ts'
import type { SimClient } from '../cluster/sim-client.ts'
import type { SimServer } from '../cluster/sim-server.ts'

/** The parts of the simulation run that a {@link PartialFailure} acts on. */
export interface PartialWorld {
  readonly servers: readonly SimServer[]
  readonly clients: readonly SimClient[]
  readonly network: SimNetwork
  readonly random: SeededRandom
}

/**
 * Breaks a part of the cluster for a long time, but leaves a working majority. That majority must elect one leader, keep it, and
 * serve clients (`majority-available`).
 * @returns the follower whose disk is now slow, if there is one.
 */
export type PartialFailure = (world: PartialWorld) => SimServer | void

const cutTopology: PartialFailure = ({ servers, network, random }) =>
  network.partition(
    random.pick([bridge, isolateOne, majoritiesRing, oneWayIsolation])(
      servers.map(({ process }) => process.name),
      random,
    ),
  )

/** No client reaches the leader, but the other servers do. */
const hideLeader: PartialFailure = (world) => {
  const leader = leaderOf(world)
  if (leader === undefined) return cutTopology(world)
  world.network.partition(world.clients.flatMap((client) => bothWays(client.process.name, leader.process.name)))
}

/** The disk of one follower takes 200 to 300 ms for each sync. This must not slow down the rest of the cluster. */
const slowFollower: PartialFailure = (world) => {
  const leader = leaderOf(world)

  // Only slow down a known follower: a slow leader would transfer its leadership, and the check would count that as a failure.
  if (leader === undefined) return cutTopology(world)

  return slowDownFollowerOf(leader, world)
}

/** The partial failures to draw from. `cutTopology` (cut links between servers) is listed twice to make it more likely. */
export const partialFailures: readonly PartialFailure[] = Object.freeze([cutTopology, cutTopology, hideLeader, slowFollower])

/** Gives a leader's slow disk to one of its followers, and returns that follower. */
export function passOnSlowDisk(leader: SimServer, world: PartialWorld): SimServer {
  leader.disk.change({ syncLatency: simDiskDefaults.syncLatency })
  return slowDownFollowerOf(leader, world)
}

function slowDownFollowerOf(leader: SimServer, { servers, random }: PartialWorld): SimServer {
  const follower = random.pick(servers.filter((server) => server !== leader))
  follower.disk.change({ syncLatency: { least: 200_000, most: 300_000 } })
  return follower
}

function leaderOf({ servers }: PartialWorld): SimServer | undefined {
  return servers.find(({ server }) => server?.state === 'leader')
}

function bothWays(one: string, other: string): readonly DirectedLink[] {
  return [
    { from: one, to: other },
    { from: other, to: one },
  ]
}
