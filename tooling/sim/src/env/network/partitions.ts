import type { SeededRandom } from '@copycat/utils/testing'

/** One direction between two hosts. */
export interface DirectedLink {
  readonly from: string
  readonly to: string
}

/** Chooses the links between `hosts` that a kind of partition cuts. Depends only on its arguments. */
export type Partition = (hosts: readonly string[], random: SeededRandom) => readonly DirectedLink[]

/** Two halves without a connection. With an odd number of hosts, one half has a majority. */
export const halves: Partition = (hosts, random) => {
  const shuffled = random.shuffle(hosts)
  const middle = Math.floor(hosts.length / 2)
  return between(shuffled.slice(0, middle), shuffled.slice(middle))
}

/** One host without a connection to the others. */
export const isolateOne: Partition = (hosts, random) => {
  const [alone, ...others] = random.shuffle(hosts)
  return alone === undefined ? [] : between([alone], others)
}

/** Two sides without a connection. Each host is on a random side, and a side may be empty. */
export const uniformSplit: Partition = (hosts, random) => {
  const heads = new Set(hosts.filter(() => random.chance(1, 2)))
  return between(
    hosts.filter((host) => heads.has(host)),
    hosts.filter((host) => !heads.has(host)),
  )
}

/** Two halves without a connection, and one host that is connected to both. */
export const bridge: Partition = (hosts, random) => halves(random.shuffle(hosts).slice(1), random)

/**
 * Every host reaches a majority, but each one a different majority: its neighbours on a ring. Fewer than four hosts get a
 * {@link bridge} instead.
 */
export const majoritiesRing: Partition = (hosts, random) => {
  if (hosts.length < 4) return bridge(hosts, random)

  const ring = random.shuffle(hosts)
  const count = ring.length
  const reach = Math.ceil(Math.floor(count / 2) / 2)

  return everyLink(ring).filter(({ from, to }) => {
    const apart = Math.abs(ring.indexOf(from) - ring.indexOf(to))
    return Math.min(apart, count - apart) > reach
  })
}

/** One host that either receives nothing or cannot send anything. */
export const oneWayIsolation: Partition = (hosts, random) => {
  const alone = hosts.length === 0 ? '' : random.pick(hosts)
  const isDeaf = random.chance(1, 2)
  return everyLink(hosts).filter(({ from, to }) => (isDeaf ? to : from) === alone)
}

/** All kinds of partitions, by name. */
export const partitions: Readonly<
  Record<'halves' | 'isolateOne' | 'uniformSplit' | 'bridge' | 'majoritiesRing' | 'oneWayIsolation', Partition>
> = Object.freeze({ halves, isolateOne, uniformSplit, bridge, majoritiesRing, oneWayIsolation })

/** Every link between two different hosts, in both directions. */
export function everyLink(hosts: readonly string[]): readonly DirectedLink[] {
  return hosts.flatMap((from) => hosts.filter((to) => to !== from).map((to) => ({ from, to })))
}

function between(some: readonly string[], others: readonly string[]): readonly DirectedLink[] {
  return some.flatMap((from) =>
    others.flatMap((to) => [
      { from, to },
      { from: to, to: from },
    ]),
  )
}
