import {
  type ChaosRates,
  defaultLatency,
  type DirectedLink,
  type Partition,
  partitions,
  type SeededRandom,
  swizzleClog,
  everyLink,
} from '../../env/index.ts'
import type { SimClient } from '../cluster/sim-client.ts'
import type { SimServer } from '../cluster/sim-server.ts'
import type { FaultClass } from './fault-classes.ts'
import type { FaultWindows } from './fault-windows.ts'
import type { NemesisWorld } from './nemesis-world.ts'

/** Faults of the links between servers, and between servers and clients. */
export class NetworkFaults {
  private readonly world: NemesisWorld
  private readonly windows: FaultWindows
  private readonly random: SeededRandom
  private readonly leader: () => SimServer | undefined
  /** Host names of the servers. */
  private readonly hosts: readonly string[]

  constructor(world: NemesisWorld, windows: FaultWindows, random: SeededRandom, leader: () => SimServer | undefined) {
    this.world = world
    this.windows = windows
    this.random = random
    this.leader = leader
    this.hosts = world.servers.map(({ process }) => process.name)
  }

  /** Ends all lasting faults. */
  heal(): void {
    const { network } = this.world
    network.healAll()
    for (const { from, to } of this.allLinks()) network.change(from, to, { latency: defaultLatency })
    Object.assign(network.chaos, { lossPerMille: 0, duplicatePerMille: 0, replayPerMille: 0, reorderPerMille: 0 })
    Object.assign(network.streamFaults, { corruptPerMillion: 0, stuckPerMillion: 0 })
  }

  latency(strength: number, duration: number): void {
    const latency = {
      leastMicros: 50 + strength * 40,
      spreadMicros: 150 + strength * 40,
      tailPerMille: 20,
      maxTailMicros: 20_000 + strength * 400,
    }

    const links = this.allLinks()
    this.windows.during(
      'latency',
      'latency',
      duration,
      () => {
        for (const { from, to } of links) this.world.network.change(from, to, { latency })
      },
      () => {
        for (const { from, to } of links) this.world.network.change(from, to, { latency: defaultLatency })
      },
    )
  }

  chaos(rates: Partial<ChaosRates>, duration: number): void {
    this.raiseRates(this.world.network.chaos, rates, duration)
  }

  stream(rates: Readonly<Record<string, number>>, duration: number): void {
    this.raiseRates(this.world.network.streamFaults, rates, duration)
  }

  private raiseRates(settings: object, rates: object, duration: number): void {
    const off = Object.fromEntries(Object.keys(rates).map((rate) => [rate, 0]))
    this.windows.lasting(
      Object.keys(rates).join(),
      duration,
      () => Object.assign(settings, rates),
      () => Object.assign(settings, off),
    )
  }

  /**
   * Half of the partitions are of a random kind. The other half cut off the leader, which keeps its clients: the entries that it
   * then appends must be removed later.
   */
  partition(server: SimServer, strength: number, duration: number): void {
    const kinds: readonly Partition[] = Object.values(partitions)
    const leader = this.leader()
    const aimsAtLeader = strength % 2 === 0
    if (leader !== undefined && aimsAtLeader) return this.partitionLeader(leader.process.name, strength, duration)

    const links = kinds[strength % kinds.length]!(this.hosts, this.random)
    this.cutLinks('partition', links.length > 0 ? links : this.linksOf(server.process.name), duration)
  }

  /**
   * In half of the cases, the leader's connections are reset first. The others then elect a leader immediately, while the old one
   * still believes that it leads.
   */
  private partitionLeader(name: string, strength: number, duration: number): void {
    const { network, scheduler } = this.world
    const cut = (): void => this.cutLinks('partition', this.linksOf(name), duration)
    const keepsConnections = strength % 4 === 0
    if (keepsConnections) return cut()

    for (const host of this.hosts) if (host !== name) network.breakConnections(name, host, 'reset')
    scheduler.at(scheduler.now + 1_000, 'timer', undefined, () => {
      if (!this.windows.isOver) cut()
    })
  }

  cutOneWay(target: number, duration: number): void {
    const links = everyLink(this.hosts)
    if (links.length > 0) this.cutLinks('oneWayCut', [links[target % links.length]!], duration)
  }

  cutLinks(fault: FaultClass, links: readonly DirectedLink[], duration: number): void {
    if (links.length === 0) return

    this.windows.count(fault)
    for (const link of links) this.cut(link)
    this.windows.later(duration, () => {
      for (const link of links) this.uncut(link)
    })
  }

  /** Cuts a server off from the others. @returns a function that heals the cut. */
  isolate({ process: { name } }: SimServer): () => void {
    const links = this.linksOf(name)
    for (const link of links) this.cut(link)
    return () => {
      for (const link of links) this.uncut(link)
    }
  }

  flap({ process: { name } }: SimServer, duration: number): void {
    const { scheduler } = this.world
    const links = this.linksOf(name)
    let isCut = false
    const toggle = (): void => {
      isCut = !isCut
      for (const link of links)
        if (isCut) this.cut(link)
        else this.uncut(link)
    }

    for (let at = 0; at < duration; at += 20 + this.random.integer(180)) {
      scheduler.at(scheduler.now + at * 1_000, 'timer', undefined, () => {
        if (!this.windows.isOver) toggle()
      })
    }

    this.windows.later(duration, () => {
      if (isCut) toggle()
    })
    this.windows.count('flapping')
  }

  /** Several faults may cut the same link. It works again when all of them are over. */
  private cut({ from, to }: DirectedLink): void {
    this.windows.open(`cut/${from}/${to}`)
    this.world.network.cut(from, to)
  }

  private uncut({ from, to }: DirectedLink): void {
    if (this.windows.close(`cut/${from}/${to}`)) this.world.network.heal(from, to)
  }

  private linksOf(host: string): readonly DirectedLink[] {
    return everyLink(this.hosts).filter(({ from, to }) => from === host || to === host)
  }

  cutClient(client: SimClient, server: SimServer, strength: number, duration: number): void {
    const isFromAllServers = strength % 2 === 0
    const isOneWay = strength % 3 === 0

    const { name } = client.process
    const hosts = isFromAllServers ? this.hosts : [server.process.name]
    const links = hosts.flatMap((host) => (isOneWay ? [{ from: name, to: host }] : bothWays(name, host)))
    this.cutLinks('clientCut', links, duration)
  }

  clog(target: number, duration: number): void {
    const links = this.allLinks()
    const link = links[target % Math.max(1, links.length)]
    if (link === undefined) return

    this.world.network.clog(link.from, link.to, duration * 1_000)
    this.windows.count('clog')
  }

  swizzle(duration: number): void {
    const { scheduler, network } = this.world
    for (const { from, to, delay, action } of swizzleClog(this.hosts, this.random, duration * 1_000)) {
      scheduler.at(scheduler.now + delay, 'timer', undefined, () => {
        if (this.windows.isOver) return
        if (action === 'clog') network.clog(from, to, Infinity)
        else network.unclog(from, to)
      })
    }

    this.windows.count('swizzleClog')
  }

  breakConnections(fault: 'reset' | 'silentBreak', target: number, strength: number): void {
    const names = [...this.hosts, ...this.world.clients.map(({ process }) => process.name)]
    const one = names[target % names.length]!
    const other = this.hosts[strength % this.hosts.length]!
    if (one === other) return

    const broken = this.world.network.breakConnections(one, other, fault === 'reset' ? 'reset' : 'silent')
    if (broken > 0) this.windows.count(fault)
  }

  private allLinks(): readonly DirectedLink[] {
    const { clients } = this.world
    const clientLinks = clients.flatMap(({ process }) => this.hosts.flatMap((host) => bothWays(process.name, host)))
    return [...everyLink(this.hosts), ...clientLinks]
  }
}

export function bothWays(one: string, other: string): DirectedLink[] {
  return [
    { from: one, to: other },
    { from: other, to: one },
  ]
}
