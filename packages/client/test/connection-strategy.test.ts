import { describe, expect, it } from 'vitest'
import { anyServer, type ConnectionStrategy, followersFirst, leaderFirst } from '../src/index.ts'
import { ScriptedCluster } from './scripted-cluster.ts'
import { VirtualContext } from './virtual-context.ts'

const addresses = ['a', 'b', 'c', 'd'].map((host) => ({ host, port: 1 }))
const leader = { host: 'c', port: 1 }

/** The hosts that the strategy returns in many rounds. */
function rounds(strategy: ConnectionStrategy, known: { readonly leader?: typeof leader } = {}): string[] {
  const random = new VirtualContext().random()
  return Array.from({ length: 2_000 }, () =>
    strategy({ addresses, leader: known.leader, random })
      .map(({ host }) => host)
      .join(''),
  )
}

const distinct = (orders: readonly string[]): number => new Set(orders).size
const ordersOfFour = 4 * 3 * 2
const ordersOfThree = 3 * 2

describe.each([
  ['anyServer', anyServer],
  ['leaderFirst', leaderFirst],
  ['followersFirst', followersFirst],
] as const)('%s', (_, strategy) => {
  it('returns each server once, with or without a known leader, and does not change the list', () => {
    for (const order of [...rounds(strategy), ...rounds(strategy, { leader })]) expect([...order].sort().join('')).toBe('abcd')
    expect(addresses.map(({ host }) => host).join('')).toBe('abcd')
  })

  it('returns every order while no leader is known', () => {
    expect(distinct(rounds(strategy))).toBe(ordersOfFour)
  })
})

describe('with a leader', () => {
  it('anyServer ignores the leader', () => {
    expect(distinct(rounds(anyServer, { leader }))).toBe(ordersOfFour)
  })

  it('leaderFirst begins with the leader, and shuffles the followers', () => {
    const orders = rounds(leaderFirst, { leader })

    expect(orders.every((order) => order.startsWith(leader.host))).toBe(true)
    expect(distinct(orders)).toBe(ordersOfThree)
  })

  it('followersFirst shuffles the followers, and ends with the leader', () => {
    const orders = rounds(followersFirst, { leader })

    expect(orders.every((order) => order.endsWith(leader.host))).toBe(true)
    expect(distinct(orders)).toBe(ordersOfThree)
  })

  it('a leader that is not among the known addresses is tried too', () => {
    const random = new VirtualContext().random()
    const learnt = { host: 'learnt', port: 1 }

    expect(leaderFirst({ addresses, leader: learnt, random })[0]).toEqual(learnt)
    expect(followersFirst({ addresses, leader: learnt, random }).at(-1)).toEqual(learnt)
  })

  it.each([
    [
      'throws',
      () => {
        throw new Error('on purpose')
      },
    ],
    ['returns no addresses', () => ['a:1']],
    ['returns nothing', () => []],
  ] as const)('a client reconnects to any server if its strategy %s', async (_, fail) => {
    const cluster = new ScriptedCluster()
    let isWell = true
    const client = await cluster.client({ strategy: (servers) => (isWell ? servers.addresses : (fail() as never)) })
    isWell = false

    cluster.kill()
    cluster.behavior = 'serving'
    await cluster.context.advance(100)

    expect(client.connectedTo).toBeDefined()

    const closed = client.close()
    await cluster.context.advance(1_100)
    await closed
  })

  it('a client dials in the order of its strategy, and the server that it has lost last', async () => {
    const cluster = new ScriptedCluster()
    const client = await cluster.client({ strategy: ({ addresses: known }) => known.toReversed() })
    expect(client.cluster.members.map(({ host }) => host)).toEqual(['a', 'learnt'])

    cluster.kill()
    await cluster.context.advance(1)
    const hosts = cluster.dials.map(({ host }) => host)
    expect(hosts.slice(0, 5)).toEqual(['c', 'learnt', 'b', 'a', 'c'])

    const closed = client.close()
    await cluster.context.advance(1_100)
    await closed
  })
})
