import { type DiskSnapshot, SeededRandom, metaSlotBytes, metaSlots } from '../../env/index.ts'
import { dataDirectory, type SimServer } from '../cluster/sim-server.ts'
import type { NemesisWorld } from './nemesis-world.ts'

/** How many places are tried until one is found that may rot. */
const maxRotAttempts = 20

/** How many earlier states of each disk are kept. */
const keptSnapshots = 4

/** Permanently corrupts the disks of servers, within the limits that `FaultAtlas` sets. The disks count these faults. */
export class PermanentCorruption {
  private readonly world: NemesisWorld
  private readonly random: SeededRandom
  private readonly snapshots = new Map<SimServer, DiskSnapshot[]>()

  constructor(world: NemesisWorld) {
    this.world = world
    this.random = SeededRandom.of(world.seed, 'damage')
  }

  /** Returns `server` if it may be corrupted, else a server that is already corrupt: only a minority may be corrupt at a time. */
  victim(server: SimServer): SimServer {
    const { atlas, servers } = this.world
    const corrupt = servers.filter(({ id }) => atlas.corruptMembers.has(id))
    return corrupt.length > 0 && !atlas.allowsCorruption(server.id) ? corrupt[server.id % corrupt.length]! : server
  }

  rot(server: SimServer, strength: number, duration: number): void {
    const { disk } = server
    const paths = disk.durablePaths()
    if (paths.length === 0) return

    for (let attempt = 0; attempt < maxRotAttempts; attempt++) {
      const path = this.random.pick(paths)
      const bytes = disk.durableFile(path)
      if (bytes === undefined || bytes.length === 0) continue

      const { offset, length } = path === `${dataDirectory}/meta` ? this.placeInMeta(bytes) : this.placeIn(bytes)
      if (length > 0 && disk.rot(path, offset, length, strength % 2 === 0)) break
    }

    this.restartLater(server, duration)
  }

  older(target: number, duration: number): void {
    const { servers } = this.world

    // An older disk silently loses all later votes and entries. So choose a server whose loss no guarantee of the cluster depends
    // on.
    const server = servers
      .map((_, at) => servers[(target + at) % servers.length]!)
      .find((candidate) => (this.snapshots.get(candidate)?.length ?? 0) > 0 && this.world.mayLoseWrites(candidate))
    for (const each of servers) this.takeSnapshot(each)
    if (server === undefined) return

    const taken = this.snapshots.get(server)!
    const earlier = taken.slice(0, Math.max(1, taken.length - 1))

    this.world.end(server, 'power')
    server.disk.restore(this.random.pick(earlier))
    this.world.hasLostWrites(server)
    this.world.revive(server, duration)
  }

  wipe(server: SimServer, duration: number): void {
    if (!this.world.atlas.allowsCorruption(server.id)) return

    this.world.end(server, 'power')
    server.disk.wipe()
    this.world.revive(server, duration)
  }

  loseAtPowerCut(server: SimServer, fault: 'lostFile' | 'resurrectedFile', duration: number): void {
    const { disk } = server
    disk.change({ [fault]: 1_000_000 })
    if (server.process.isUp) this.world.end(server, 'power')
    else disk.powerLoss()
    disk.change({ [fault]: 0 })
    this.world.revive(server, duration)
  }

  private takeSnapshot(server: SimServer): void {
    const taken = [...(this.snapshots.get(server) ?? []), server.disk.snapshot()]
    this.snapshots.set(server, taken.slice(-keptSnapshots))
  }

  private placeIn(bytes: Uint8Array): { offset: number; length: number } {
    const used = usedBytes(bytes)
    const length = Math.min(used, this.random.logBetween(1, 512))
    return { offset: this.random.integer(used - length + 1), length }
  }

  /** Chooses the byte range to corrupt in the `meta` file (term and vote): the whole file, or a part of one of its two slots. */
  private placeInMeta(bytes: Uint8Array): { offset: number; length: number } {
    if (this.random.chance(1, 2)) return { offset: 0, length: bytes.length }
    const length = this.random.logBetween(1, metaSlotBytes)
    return { offset: this.random.pick(metaSlots) + this.random.integer(metaSlotBytes - length + 1), length }
  }

  private restartLater(server: SimServer, duration: number): void {
    if (!server.process.isUp) return
    this.world.end(server, 'kill')
    this.world.revive(server, duration)
  }
}

/** Size of a file without the zeros at its end. */
function usedBytes(bytes: Uint8Array): number {
  let end = bytes.length
  while (end > 0 && bytes[end - 1] === 0) end -= 1
  return end
}
