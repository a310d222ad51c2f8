import type { SeededRandom } from '@copycat/utils/testing'
import { sectorBytes, type SyncCapture, WrittenSectors } from './sync-capture.ts'
import { tearSector } from './torn-sector.ts'

/**
 * The contents of one file in three layers: what processes see (the page cache), what pending syncs have captured, and what is
 * durable. An image outlives processes, names and open files.
 */
export class FileImage {
  /** The name that processes see; for a removed file, its last name. */
  path: string
  /** The name of the file after a power loss; undefined when it would be gone. */
  durablePath: string | undefined
  /** Sequence number (ticket) of the last write to this file. */
  lastTicket = 0
  /** Sequence number (ticket) of the last write that a finished sync covered. */
  settledTicket = 0
  /** Pending syncs, oldest first. They end in this order. */
  readonly syncs: SyncCapture[] = []
  private visible = new Uint8Array(0)
  private visibleSize = 0
  private durable = new Uint8Array(0)
  private durableSize = 0
  /** One byte for each sector: 1 if it was written since the last sync began. */
  private dirty = new Uint8Array(0)
  private firstDirty = Infinity
  private lastDirty = -1
  private smallestSize = 0
  /** Whether a sync has failed. Processes may then see other bytes than the durable ones, although no write is pending. */
  private hasFailed = false

  constructor(path: string) {
    this.path = path
  }

  get size(): number {
    return this.visibleSize
  }

  /** A view of the durable contents. */
  get durableBytes(): Uint8Array {
    return this.durable.subarray(0, this.durableSize)
  }

  /** Copies bytes as a process sees them. */
  read(position: number, length: number): Uint8Array {
    return this.visible.slice(position, Math.min(position + length, this.visibleSize))
  }

  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.length
    if (end > this.visibleSize) this.resize(end)
    this.visible.set(bytes, position)
    if (bytes.length > 0) this.touch(position, end)
  }

  /** Sets the size. New bytes are 0 and must be synced like all others. */
  resize(size: number): void {
    const before = this.visibleSize
    this.reserve(size)
    this.visible.fill(0, Math.min(before, size), Math.max(before, size))
    if (size !== before) this.touch(Math.min(before, size), Math.max(before, size))
    this.visibleSize = size
    this.smallestSize = Math.min(this.smallestSize, size)
  }

  /** Copies the sectors written since the previous sync began, for a new sync. These sectors then count as clean. */
  capture(): SyncCapture {
    const first = this.lastDirty < 0 ? 0 : this.firstDirty
    const end = this.lastDirty + 1
    const clean = this.dirty.indexOf(0, first)
    const mask = clean === -1 || clean >= end ? undefined : this.dirty.slice(first, end)

    const bytes = this.visible.slice(first * sectorBytes, end * sectorBytes)
    const capture: SyncCapture = {
      written: new WrittenSectors(first, bytes, mask),
      size: this.visibleSize,
      smallestSize: this.smallestSize,
      through: this.lastTicket,
    }

    this.clean()
    this.smallestSize = this.visibleSize
    this.syncs.push(capture)
    return capture
  }

  /** Ends the oldest pending sync: everything that it covers becomes durable. */
  land(): SyncCapture {
    const capture = this.syncs.shift()!
    const { written } = capture
    if (written.isWhole) this.landBytes(written.bytes, written.first)
    else for (const sector of written.numbers()) this.landBytes(written.content(sector), sector)
    this.setDurableSize(capture.size)

    return capture
  }

  /**
   * Fails the oldest pending sync. Any part of it may have become durable, but all its pages count as clean. A process then reads
   * what it wrote (as on ext4) or what is on the disk (as on btrfs).
   */
  abandon(random: SeededRandom): SyncCapture {
    this.hasFailed = true
    const capture = this.syncs.shift()!
    const { written } = capture
    const sectors = written.numbers()
    for (const sector of sectors) if (random.chance(1, 2)) this.landBytes(written.content(sector), sector)

    if (random.chance(1, 2)) this.setDurableSize(capture.size)
    if (random.chance(1, 2)) for (const sector of sectors) if (!this.isUnsynced(sector)) this.reload(sector)
    return capture
  }

  /** Whether a process has written this sector and the write is not durable yet. */
  isUnsynced(sector: number): boolean {
    return this.dirty[sector] === 1 || this.syncs.some(({ written }) => written.has(sector))
  }

  /** Corrupts durable bytes within the durable size. Processes see the corruption in every sector without unsynced writes. */
  corrupt(offset: number, bytes: Uint8Array): void {
    this.durable.set(bytes, offset)
    for (let sector = Math.floor(offset / sectorBytes); sector * sectorBytes < offset + bytes.length; sector++)
      if (!this.isUnsynced(sector)) this.reload(sector)
  }

  /**
   * Loses the power. Each unsynced sector keeps its old contents, gets the new ones or is torn. The size becomes an old or a new
   * one.
   * @returns how many sectors kept their old contents, and how many are torn.
   */
  losePower(random: SeededRandom, tearsWholeSectors: boolean): { lost: number; torn: number } {
    const count = { lost: 0, torn: 0 }
    if (this.lastDirty >= 0 || this.visibleSize !== this.durableSize) this.capture()

    const sizes = [this.durableSize]
    for (const { written, size, smallestSize } of this.syncs) {
      sizes.push(size, smallestSize)

      // Decide what survives of this pending sync: nothing, everything, or (in half of the cases) a random fate for each sector.
      const manner = random.integer(4)
      for (const sector of written.numbers()) {
        const fate = manner === 0 ? 0 : manner === 1 ? 1 : random.integer(3)
        if (fate === 0) count.lost += 1
        else if (fate === 1) this.landBytes(written.content(sector), sector)
        else {
          count.torn += 1
          this.tear(written.content(sector), sector, random, tearsWholeSectors)
        }
      }
    }

    this.setDurableSize(random.pick(sizes))
    if (this.syncs.length > 0 || this.hasFailed) this.restart(this.durableBytes)
    return count
  }

  /** Replaces the contents by these bytes, which are durable. */
  restart(bytes: Uint8Array): void {
    const capacity = wholeSectors(bytes.length)
    const durable = new Uint8Array(capacity)
    durable.set(bytes)

    this.durable = durable
    this.durableSize = bytes.length
    this.visible = durable.slice()
    this.visibleSize = bytes.length
    this.smallestSize = bytes.length
    this.dirty = new Uint8Array(capacity / sectorBytes)

    this.clean()
    this.hasFailed = false
    this.syncs.length = 0
  }

  private clean(): void {
    if (this.lastDirty >= 0) this.dirty.fill(0, this.firstDirty, this.lastDirty + 1)
    this.firstDirty = Infinity
    this.lastDirty = -1
  }

  private touch(from: number, to: number): void {
    const first = Math.floor(from / sectorBytes)
    const last = Math.floor((to - 1) / sectorBytes)
    this.dirty.fill(1, first, last + 1)
    this.firstDirty = Math.min(this.firstDirty, first)
    this.lastDirty = Math.max(this.lastDirty, last)
  }

  private reserve(size: number): void {
    if (size <= this.visible.length) return

    const capacity = wholeSectors(Math.max(size, 2 * this.visible.length))
    this.visible = grown(this.visible, capacity)
    this.dirty = grown(this.dirty, capacity / sectorBytes)
  }

  private landBytes(bytes: Uint8Array, sector: number): void {
    this.reserveDurable(sector * sectorBytes + bytes.length)
    this.durable.set(bytes, sector * sectorBytes)
  }

  private tear(bytes: Uint8Array, sector: number, random: SeededRandom, tearsWholeSectors: boolean): void {
    const start = sector * sectorBytes
    this.reserveDurable(start + sectorBytes)
    tearSector(this.durable.subarray(start, start + sectorBytes), bytes, random, tearsWholeSectors)
  }

  private reserveDurable(size: number): void {
    if (size > this.durable.length) this.durable = grown(this.durable, Math.max(wholeSectors(size), this.visible.length))
  }

  private setDurableSize(size: number): void {
    this.reserveDurable(size)

    // If the file grows again later, the new bytes must be 0.
    if (size < this.durableSize) this.durable.fill(0, size)
    this.durableSize = size
  }

  private reload(sector: number): void {
    const start = sector * sectorBytes
    const end = Math.min(start + sectorBytes, this.visible.length)
    if (start >= end) return

    this.visible.fill(0, start, end)
    this.visible.set(this.durable.subarray(start, end), start)
  }
}

function wholeSectors(size: number): number {
  return Math.ceil(size / sectorBytes) * sectorBytes
}

function grown(bytes: Uint8Array, length: number): Uint8Array<ArrayBuffer> {
  const larger = new Uint8Array(length)
  larger.set(bytes)
  return larger
}
