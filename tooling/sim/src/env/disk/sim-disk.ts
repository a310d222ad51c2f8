import type { FileSystem } from '@copycat/storage'
import type { SeededRandom } from '@copycat/utils/testing'
import type { SimProcess, Scheduler } from '@copycat-tooling/virtual-time/scheduler'
import type { CorruptionGuard } from './corruption-guard.ts'
import { DiskFaults } from './disk-faults.ts'
import type { DiskHooks } from './disk-hooks.ts'
import type { FaultName, SimDiskOptions } from './disk-options.ts'
import { DiskQueue } from './disk-queue.ts'
import { DiskState } from './disk-state.ts'
import { FileImage } from './file-image.ts'
import type { HeldReads } from './held-reads.ts'
import { Misdirection } from './misdirection.ts'
import { NameTable } from './name-table.ts'
import { ProcessLife } from './process-life.ts'
import { SimFileSystem } from './sim-file-system.ts'

/** Files by path. */
type DiskFiles = ReadonlyMap<string, Uint8Array>

/** The durable files of a disk at some time. Only useful for {@link SimDisk.restore}. */
export interface DiskSnapshot {
  readonly files: DiskFiles
}

/**
 * The disk of one machine. It outlives its processes: after a kill, the restarted process still sees unsynced writes; only a
 * power loss can remove them. All faults are drawn from the disk's random numbers, so the same calls at the same virtual times
 * leave the same bytes.
 */
export class SimDisk {
  readonly name: string
  /** Set these to follow what happens on the disk. */
  readonly hooks: DiskHooks = {}
  private readonly state: DiskState
  private readonly misdirection: Misdirection

  constructor(name: string, scheduler: Scheduler, random: SeededRandom, options: SimDiskOptions = {}) {
    this.name = name
    const faults = new DiskFaults(random, options)
    this.state = new DiskState(faults, new NameTable(this.hooks), new DiskQueue(scheduler, faults), this.hooks)
    this.misdirection = new Misdirection(this.state)
  }

  /** How often each fault really happened. */
  get faultCounts(): Readonly<Record<FaultName, number>> {
    return this.state.faults.counts
  }

  /** Changes the given options from now on and keeps the others. */
  change(options: SimDiskOptions): void {
    this.state.change(options)
  }

  /** Decides which permanent corruption is allowed; undefined allows all. */
  set guard(guard: CorruptionGuard | undefined) {
    this.state.guard = guard
  }

  /** Total size of the files that processes see. */
  get usedBytes(): number {
    return this.state.usedBytes
  }

  /** Total size of the files that processes see in a directory, and in those below it. */
  usedBytesIn(directory: string): number {
    const files = this.state.names.seen.entries().filter(([path]) => path.startsWith(`${directory}/`))
    return files.reduce((bytes, [, { size }]) => bytes + size, 0)
  }

  /** The file system for one life (one start-to-exit run) of a process. */
  fileSystem(process: SimProcess, life: number = process.life): FileSystem {
    return new SimFileSystem(this.state, this.misdirection, new ProcessLife(process, life))
  }

  /**
   * Makes the disk hang until `time`, in virtual microseconds: no sync completes, and no change of file names or sizes. Reads
   * continue, because the cache serves them.
   */
  hangUntil(time: number): void {
    this.state.queue.hangUntil(time)
  }

  /** Reads of the files in this folder do not end until they are released, as when a drive tries again to read a bad sector. */
  holdReads(folder: string): HeldReads {
    return this.state.queue.holdReads(folder)
  }

  /** Lets all held reads go on. */
  releaseReads(): void {
    this.state.queue.releaseReads()
  }

  /** Ends the disk's active faults: hanging syncs and held reads continue, and pending misdirected writes are cancelled. */
  calm(): void {
    this.hangUntil(0)
    this.releaseReads()
    this.misdirection.forget()
  }

  /**
   * Cuts the power. Any part of the unsynced writes may survive: each sector is old, new or torn, and each change of names has
   * happened or not. The process must have been killed before.
   */
  powerLoss(): void {
    const { faults, names } = this.state
    const random = faults.random('powerLoss')
    this.restart()
    faults.count('powerLoss')
    faults.count('lostName', names.losePower(random))

    const images = new Set(names.durable.values())
    for (const { image } of names.removed) images.add(image)
    for (const image of images) {
      const { lost, torn } = image.losePower(random, faults.options.tearsWholeSectors)
      faults.count('lostSector', lost)
      faults.count('tornSector', torn)
    }

    this.loseFile()
    this.resurrectFile()
    names.seeDurable()
    this.hooks.onReset?.()
  }

  /** Puts a durable file on the disk, as an operator does before the first start. */
  addFile(path: string, bytes: Uint8Array): void {
    this.state.names.restart([...this.state.names.durable, [path, imageOf(path, bytes)]])
  }

  /** Copies the durable files. */
  snapshot(): DiskSnapshot {
    return { files: this.copyFiles() }
  }

  /**
   * Replaces the disk by an older copy, as a restored backup does. The process must have been killed before.
   * @returns false if the guard forbids it; then nothing has changed.
   */
  restore(snapshot: DiskSnapshot): boolean {
    return this.replace(snapshot.files, 'staleDisk')
  }

  /** Replaces the disk by an empty one. Otherwise like {@link restore}. */
  wipe(): boolean {
    return this.replace(new Map(), 'wipedDisk')
  }

  /**
   * Replaces the disk by an empty one whose old data is no longer needed, so the guard is not asked. The process must have ended.
   */
  renew(): void {
    this.exchange(new Map(), 'wipedDisk')
  }

  /**
   * Corrupts a range of a durable file: one bit of each byte, or the whole byte when `isGarbage`. Processes see the corruption in
   * every sector without unsynced writes, as if the cache had been dropped.
   * @returns false if there is no such range or the guard forbids it; then nothing has changed.
   */
  rot(path: string, offset: number, length: number, isGarbage: boolean = false): boolean {
    const { corruption, faults, guard, names } = this.state
    const image = names.durable.get(path)
    if (image === undefined || offset < 0 || length < 1 || offset + length > image.durableBytes.length) return false
    if (guard !== undefined && !guard.mayCorrupt(path, offset, length)) return false

    const random = faults.random('bitRot')
    const before = image.durableBytes.slice(offset, offset + length)
    image.corrupt(
      offset,
      before.map((byte) => byte ^ (isGarbage ? random.between(1, 255) : 1 << random.integer(8))),
    )

    corruption.changed(image, offset, before)
    faults.count('bitRot')
    guard?.corrupt()
    this.hooks.onCorrupted?.(path, offset, length)
    return true
  }

  /**
   * Corrupts a byte of a synced file that its process will verify before anybody relies on it. So the `CorruptionGuard` is not
   * asked, and there is nothing to repair.
   */
  corruptUnverified(path: string): void {
    const { faults, names } = this.state
    const image = names.seen.get(path)
    if (image === undefined || image.durableBytes.length === 0) return

    const random = faults.random('bitRot')
    const offset = random.integer(image.durableBytes.length)
    image.corrupt(offset, Uint8Array.of(image.durableBytes[offset]! ^ (1 << random.integer(8))))
  }

  /**
   * Repairs corruption by bit rot, misdirected writes and lost files from a copy. The process must have ended before.
   * @returns false if not everything could be repaired: because a corrupt range was written again, or because every copy is old.
   */
  repair(): boolean {
    const { corruption, guard } = this.state
    if (!corruption.repair()) return false

    guard?.repaired()
    this.hooks.onRepaired?.()
    return true
  }

  /**
   * Makes {@link repair} fail from now on. For a server that no longer uses the corrupt files, so that repairing them cannot
   * help.
   */
  markUnrepairable(): void {
    this.state.corruption.markPermanent()
  }

  /** Paths of all durable files. */
  durablePaths(): string[] {
    return [...this.state.names.durable.keys()]
  }

  /**
   * A view of the bytes of a file that a power loss now would certainly leave; undefined when the file has no durable name. Use
   * the view before anything else happens.
   */
  durableFile(path: string): Uint8Array | undefined {
    return this.state.names.durable.get(path)?.durableBytes
  }

  private copyFiles(): DiskFiles {
    return new Map(Array.from(this.state.names.durable, ([path, image]) => [path, image.durableBytes.slice()]))
  }

  private replace(files: DiskFiles, fault: 'staleDisk' | 'wipedDisk'): boolean {
    const { guard } = this.state
    if (guard !== undefined && !guard.allowsCorruption()) return false

    this.exchange(files, fault)
    guard?.corrupt()
    return true
  }

  private exchange(files: DiskFiles, fault: 'staleDisk' | 'wipedDisk'): void {
    const { corruption, faults, names } = this.state
    this.restart()
    corruption.markPermanent()

    names.restart(Array.from(files, ([path, bytes]) => [path, imageOf(path, bytes)]))
    faults.count(fault)
    this.hooks.onReset?.()
    if (files.size === 0) this.hooks.onWiped?.()
  }

  private restart(): void {
    this.state.queue.restart()
    this.state.locks.clear()
    this.misdirection.forget()
  }

  private loseFile(): void {
    const { corruption, faults, guard, names } = this.state
    if (!faults.draws('lostFile') || names.durable.size === 0) return

    const random = faults.random('lostFile')

    // Skip quarantined files, which nobody reads.
    let paths = random.shuffle([...names.durable.keys()].filter((path) => !path.includes('/quarantine/')))
    if (paths.length === 0) return

    // Prefer files in the deepest folders. A member that misses a file at the top reads no other file, so such losses test
    // little.
    const depth = Math.max(...paths.map(depthOf))
    if (random.chance(19, 20)) paths = paths.filter((path) => depthOf(path) === depth)

    // Several files are lost at once, because files of one folder often share blocks.
    for (let lost = 0; lost < 3;) {
      const path = paths.shift()
      if (path === undefined) return
      if (guard !== undefined && !guard.mayLose(path)) continue

      corruption.lost(path, names.durable.get(path)!)
      names.put(path, undefined)
      lost += 1
      faults.count('lostFile')
      guard?.corrupt()
    }
  }

  private resurrectFile(): void {
    const { corruption, faults, guard, names } = this.state
    const removed = names.removed.filter(({ path, image }) => !names.durable.has(path) && image.durablePath === undefined)
    if (!faults.draws('resurrectedFile') || removed.length === 0) return
    if (guard !== undefined && !guard.allowsCorruption()) return

    for (const { path, image } of removed) {
      if (names.durable.has(path)) continue

      names.put(path, image)
      faults.count('resurrectedFile')
      corruption.markPermanent()
      guard?.corrupt()
    }
  }
}

function depthOf(path: string): number {
  return path.split('/').length
}

function imageOf(path: string, bytes: Uint8Array): FileImage {
  const image = new FileImage(path)
  image.restart(bytes)
  return image
}
