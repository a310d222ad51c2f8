import { SeededRandom, simDiskDefaults, type SimProcess } from '../../env/index.ts'
import type { SimClient } from '../cluster/sim-client.ts'
import type { SimServer } from '../cluster/sim-server.ts'
import { type FaultClass, lastingFaultClasses, type PlannedFault } from './fault-classes.ts'
import { FaultWindows } from './fault-windows.ts'
import { PermanentCorruption } from './permanent-corruption.ts'
import type { NemesisWorld } from './nemesis-world.ts'
import { NetworkFaults } from './network-faults.ts'
import { StagedFaults } from './staged-faults.ts'

const { readLatency, syncLatency } = simDiskDefaults
const usualPace = { readLatency, syncLatency }
const usualTurnMicros = 20

/** The fault classes that each disk counts itself. */
const diskFaults = [
  'readError',
  'writeError',
  'shortWrite',
  'syncError',
  'bitRot',
  'misdirectedWrite',
  'lostFile',
  'resurrectedFile',
  'staleDisk',
  'wipedDisk',
  'noSpace',
] as const

/** A wall clock jumps by up to an hour: back below the middle strength, and forward above it. */
const middleStrength = 500
const jumpMillisPerStrength = 7_200

/** Executes the faults of a plan and counts those that really happened. */
export class Nemesis {
  private readonly world: NemesisWorld
  private readonly random: SeededRandom
  private readonly windows: FaultWindows
  private readonly corruption: PermanentCorruption
  private readonly network: NetworkFaults
  private readonly staged: StagedFaults

  constructor(world: NemesisWorld) {
    this.world = world
    this.random = SeededRandom.of(world.seed, 'nemesis')

    const leader = (): SimServer | undefined => this.leader()
    this.windows = new FaultWindows(world.scheduler)
    this.network = new NetworkFaults(world, this.windows, this.random, leader)
    this.corruption = new PermanentCorruption(world)
    this.staged = new StagedFaults(world, this.windows, this.network, leader)
  }

  /** How often each fault class happened, except those that the network and the disks count themselves. */
  get counts(): Map<FaultClass, number> {
    return this.windows.counts
  }

  /** Reacts to a server that has stopped by itself, if the deploy of an edited class explains that. @returns whether it does. */
  explains(server: SimServer, error: unknown): boolean {
    return this.staged.deploy.stopped(server, error)
  }

  /** Schedules all faults of the plan. */
  start(plan: readonly PlannedFault[]): void {
    for (const planned of plan) {
      this.world.scheduler.at(planned.at * 1_000, 'timer', undefined, () => {
        if (!this.windows.isOver) this.inject(planned)
      })
    }
  }

  /** Ends the phase with faults and all lasting faults. Corruption to disks remains. */
  heal(): void {
    const { servers, clients } = this.world
    this.windows.isOver = true
    this.network.heal()
    this.staged.update.finish()

    for (const { disk, process } of servers) {
      disk.change({
        capacity: Infinity,
        readError: 0,
        writeError: 0,
        shortWrite: 0,
        syncError: 0,
        misdirectedWrite: 0,
        lostFile: 0,
        resurrectedFile: 0,
        ...usualPace,
      })

      disk.calm()
      process.killAfterCalls(Infinity)
      calm(process)
    }
    for (const { process } of clients) calm(process)
    this.world.setBuggify(false)
  }

  /** How often each fault class happened, including those that the network and the disks count. */
  totals(): Map<FaultClass, number> {
    const { network, servers } = this.world
    const totals = new Map(this.counts)
    const { losses, duplicates, replays, reorders, chunksCorrupted, stuckWindows } = network.faultCounts

    const add = (fault: FaultClass, count: number): void => {
      if (count > 0) totals.set(fault, (totals.get(fault) ?? 0) + count)
    }

    add('loss', losses)
    add('duplicate', duplicates)
    add('replay', replays)
    add('reorder', reorders)
    add('corruptChunk', chunksCorrupted)
    add('stuckWindow', stuckWindows)

    for (const { disk } of servers) {
      for (const fault of diskFaults) add(fault, disk.faultCounts[fault])
    }

    return totals
  }

  private inject(planned: PlannedFault): void {
    const { fault, target, strength, duration } = planned
    const { world } = this

    // Inject no permanent corruption before every member has run once: until then, the cluster cannot repair a member's lost
    // data.
    if (lastingFaultClasses.has(fault) && !world.isBootstrapped()) return

    this.staged.drainAll.notice(planned)

    const server = this.serverFor(target, strength)
    const client = world.clients[target % world.clients.length]!
    switch (fault) {
      case 'kill':
        return this.kill(server, duration)
      case 'killInside':
        return this.killInside(server, 1 + (strength % 200), duration)
      case 'killAll':
        return this.killAll('kill', duration)
      case 'powerCut':
        return this.cutPower(server, duration)
      case 'powerCutAll':
        return this.killAll('power', duration)
      case 'pause':
        return this.pause(server, duration)
      case 'stall':
        return this.pause(server, duration, fault)
      case 'slowTurns':
        return this.slowTurns(server, strength, duration)
      case 'maxClockDriftRatio':
        return this.drift(target, strength, duration)
      case 'wallJump': {
        // No clock jumps during a restore: its start index comes from the wall clock, and only exceeds the old indexes if that is
        // right.
        if (server.restore !== undefined && !world.isBootstrapped()) return
        this.machine(target).clock.jump((strength - middleStrength) * jumpMillisPerStrength)
        return this.windows.count(fault)
      }
      case 'clientKill':
        return this.killClient(client, duration)
      case 'clientPause':
        return this.pauseClients(client, strength, duration)
      case 'slowDisk':
        return this.slowDisk(server, strength, duration)
      case 'diskHang': {
        server.disk.hangUntil(world.scheduler.now + duration * 1_000)
        return this.windows.count(fault)
      }
      case 'readError':
      case 'writeError':
      case 'shortWrite':
      case 'syncError':
        return this.raiseErrorRate(server, fault, strength, duration)
      case 'noSpace':
        return this.fillDisk(server, strength, duration)
      case 'misdirectedWrite':
        return this.misdirectWrites(this.corruption.victim(server), duration)
      case 'lostFile':
      case 'resurrectedFile':
        return this.corruption.loseAtPowerCut(this.corruption.victim(server), fault, duration)
      case 'bitRot':
        return this.corruption.rot(this.corruption.victim(server), strength, duration)
      case 'staleDisk':
        return this.corruption.older(target, duration)
      case 'wipedDisk':
        return this.corruption.wipe(this.corruption.victim(server), duration)
      case 'latency':
        return this.network.latency(strength, duration)
      case 'loss':
        return this.network.chaos({ lossPerMille: 1 + (strength * 3) / 10 }, duration)
      case 'duplicate':
        return this.network.chaos({ duplicatePerMille: 1 + strength / 2 }, duration)
      case 'replay':
        return this.network.chaos({ replayPerMille: 1 + strength / 2 }, duration)
      case 'reorder':
        return this.network.chaos({ reorderPerMille: 1 + strength / 2 }, duration)
      case 'partition':
        return this.network.partition(server, strength, duration)
      case 'oneWayCut':
        return this.network.cutOneWay(target, duration)
      case 'flapping':
        return this.network.flap(server, duration)
      case 'clientCut':
        return this.network.cutClient(client, server, strength, duration)
      case 'clog':
        return this.network.clog(target, duration)
      case 'swizzleClog':
        return this.network.swizzle(duration)
      case 'reset':
      case 'silentBreak':
        return this.network.breakConnections(fault, target, strength)
      case 'corruptChunk':
        return this.network.stream({ corruptPerMillion: 5_000 + strength * 20 }, duration)
      case 'stuckWindow':
        return this.network.stream({ stuckPerMillion: 10_000 + strength * 50 }, duration)
      case 'garbage': {
        if (world.garbage(server, this.random)) this.windows.count(fault)
        return
      }
      case 'buggify':
        return this.windows.during(
          fault,
          fault,
          duration,
          () => world.setBuggify(true),
          () => world.setBuggify(false),
        )
      default:
        return this.staged.inject(fault, planned)
    }
  }

  private kill(server: SimServer, duration: number): void {
    if (!server.process.isUp) return

    this.world.end(server, 'kill')
    this.world.revive(server, duration)
    this.windows.count('kill')
  }

  /**
   * Kills a server at its `calls`-th call with an external effect from now, even in mid-function. The fault is counted at that
   * moment.
   */
  private killInside(server: SimServer, calls: number, duration: number): void {
    if (!server.process.isUp) return
    server.process.killAfterCalls(calls)
    server.killedInside = () => {
      this.windows.count('killInside')
      this.world.revive(server, duration)
    }
  }

  private killAll(how: 'kill' | 'power', duration: number): void {
    for (const server of this.world.servers) {
      this.world.end(server, how)
      this.world.revive(server, 1 + this.random.integer(duration))
    }
    this.windows.count(how === 'kill' ? 'killAll' : 'powerCutAll')
  }

  private killClient(client: SimClient, duration: number): void {
    if (!client.process.isUp) return

    client.kill()
    this.world.reviveClient(client, duration)
    this.windows.count('clientKill')
  }

  private cutPower(server: SimServer, duration: number): void {
    if (!server.process.isUp) return

    this.world.end(server, 'power')
    this.world.revive(server, duration)
    this.windows.count('powerCut')
  }

  private pause(server: SimServer, duration: number, fault: FaultClass = 'pause'): void {
    if (!server.process.isUp) return
    server.process.pauseFor(duration * 1_000)
    this.windows.count(fault)
  }

  private slowTurns({ process }: SimServer, strength: number, duration: number): void {
    this.windows.during(
      'slowTurns',
      `slowTurns/${process.name}`,
      duration,
      () => {
        process.turnMicros = usualTurnMicros + strength * 10
      },
      () => {
        process.turnMicros = usualTurnMicros
      },
    )
  }

  /**
   * Changes the rate of a machine's clock, within the bound that Copycat assumes: the rates of two clocks differ by at most 10%.
   */
  private drift(target: number, strength: number, duration: number): void {
    const { clock, name } = this.machine(target)
    this.windows.during(
      'maxClockDriftRatio',
      `maxClockDriftRatio/${name}`,
      duration,
      () => clock.setRate(0.95 + strength / 10_000),
      () => clock.setRate(1),
    )
  }

  /** The process of the server or client that the number `target` selects. */
  private machine(target: number): SimProcess {
    const machines = [...this.world.servers, ...this.world.clients]
    return machines[target % machines.length]!.process
  }

  private raiseErrorRate(
    server: SimServer,
    fault: 'readError' | 'writeError' | 'shortWrite' | 'syncError',
    strength: number,
    duration: number,
  ): void {
    const chance = fault === 'readError' ? 50_000 + strength * 200 : 20_000 + strength * 200
    this.windows.lasting(
      `${fault}/${server.id}`,
      duration,
      () => server.disk.change({ [fault]: chance }),
      () => server.disk.change({ [fault]: 0 }),
    )

    // Restart the server so that the read errors have an effect: most disk reads happen during startup.
    if (fault !== 'readError' || !server.process.isUp) return

    this.world.end(server, 'kill')
    this.world.revive(server, Math.min(duration, 50))
  }

  /**
   * Half of the pauses last about as long as the session timeout: the difficult cases are just before and just after the end of a
   * session.
   */
  private pauseClients(client: SimClient, strength: number, duration: number): void {
    const isNearTimeout = strength % 2 === 0
    const hitsAll = strength % 4 === 0
    const paused = hitsAll ? this.world.clients : [client]

    for (const { process } of paused) {
      const millis = isNearTimeout ? this.drawNearSessionTimeout() : duration
      process.pauseFor(millis * 1_000)
    }
    this.windows.count('clientPause')
  }

  /** Milliseconds from two thirds of the session timeout to a little more than all of it. */
  private drawNearSessionTimeout(): number {
    const { sessionTimeout } = this.world
    const maxExcess = 300
    const shortest = (sessionTimeout * 2) / 3
    return shortest + this.random.integer(Math.round(sessionTimeout / 3) + maxExcess)
  }

  private fillDisk(server: SimServer, strength: number, duration: number): void {
    const freeBytes = strength % 64
    this.windows.lasting(
      `noSpace/${server.id}`,
      duration,
      () => server.disk.change({ capacity: server.disk.usedBytes + freeBytes }),
      () => server.disk.change({ capacity: Infinity }),
    )
  }

  private misdirectWrites({ id, disk }: SimServer, duration: number): void {
    this.windows.lasting(
      `misdirectedWrite/${id}`,
      duration,
      () => disk.change({ misdirectedWrite: 1_000_000 }),
      () => disk.change({ misdirectedWrite: 0 }),
    )
  }

  private slowDisk({ id, disk }: SimServer, strength: number, duration: number): void {
    this.windows.during(
      'slowDisk',
      `slowDisk/${id}`,
      duration,
      () =>
        disk.change({
          syncLatency: { least: 1_000 + strength * 10, most: 20_000 + strength * 200 },
          readLatency: { least: 500 + strength, most: 20_000 + strength * 200 },
        }),
      () => disk.change(usualPace),
    )
  }

  private leader(): SimServer | undefined {
    return this.world.servers.find(({ server }) => server?.state === 'leader')
  }

  /** Chooses the server for a fault. Half of the faults hit the leader, if there is one. */
  private serverFor(target: number, strength: number): SimServer {
    const { servers } = this.world
    const anyServer = servers[target % servers.length]!
    const aimsAtLeader = strength % 4 < 2
    return aimsAtLeader ? (this.leader() ?? anyServer) : anyServer
  }
}

function calm(process: SimServer['process']): void {
  process.resume()
  process.turnMicros = usualTurnMicros
  process.clock.setRate(1)
}
