import type { DiskState } from './disk-state.ts'
import type { FileImage } from './file-image.ts'
import { sectorBytes, type SyncCapture } from './sync-capture.ts'

/** Most sectors that one fault writes to a wrong place. */
const maxSectors = 4
/** Most writes that may be queued for misdirection until the `CorruptionGuard` permits it. */
const maxPendingWrites = 6
/** Number of random places that are tried for one fault. */
const maxAttempts = 64

/** A misdirected write: the old bytes at its intended place, and the bytes that it should have written there. */
interface PendingMisdirection {
  readonly image: FileImage
  readonly capture: SyncCapture
  readonly offset: number
  readonly before: Uint8Array
  readonly written: Uint8Array
}

/**
 * Simulates writes that land in the wrong place on the disk. The `CorruptionGuard` may forbid that at first, because no sync mark
 * covers the bytes yet. The write then lands correctly, and is misdirected later when the guard allows it, unless it was
 * overwritten meanwhile. The cluster cannot tell the difference, because it finds the corruption only when it reads.
 */
export class Misdirection {
  private readonly state: DiskState
  private pending: PendingMisdirection[] = []

  constructor(state: DiskState) {
    this.state = state
  }

  /** Chooses some sectors of a sync to be written to the wrong place. Call this before the sync completes. */
  begin(image: FileImage, capture: SyncCapture): void {
    const { written: captured } = capture
    const sectors = captured.numbers()

    // Drop pending misdirections whose bytes this sync overwrites: no process could have noticed them.
    this.pending = this.pending.filter((each) => each.image !== image || !overlaps(capture, each))
    if (sectors.length === 0 || this.pending.length >= maxPendingWrites) return

    const random = this.state.faults.random('misdirectedWrite')

    // Prefer other sectors than the last one: the next write usually overwrites it.
    const first = random.pick(sectors.length > 1 && random.chance(3, 4) ? sectors.slice(0, -1) : sectors)
    const wanted = random.between(1, maxSectors)
    let count = 1
    while (count < wanted && captured.has(first + count)) count += 1

    const offset = first * sectorBytes
    const length = Math.min(count * sectorBytes, capture.size - offset)
    if (length <= 0) return

    const before = new Uint8Array(length)
    before.set(image.durableBytes.subarray(offset, offset + length))
    const start = offset - captured.first * sectorBytes
    const written = captured.bytes.slice(start, start + length)
    if (before.every((byte, at) => byte === written[at])) return

    this.pending.push({ image, capture, offset, before, written })
  }

  /** Carries out the pending misdirected writes that the `CorruptionGuard` now permits. Call this after a sync has completed. */
  end(image: FileImage, capture: SyncCapture): void {
    const pending = this.pending.filter((each) => each.image !== image || each.capture === capture || !overlaps(capture, each))
    this.pending = pending.filter((each) => each.image !== image || !this.succeeds(each))
  }

  /** Drops all pending misdirections, so that those writes stay in the right place. */
  forget(): void {
    this.pending = []
  }

  /** Misdirects a write, if that is allowed now. @returns whether it happened. */
  private succeeds(pending: PendingMisdirection): boolean {
    const { corruption, faults, guard, hooks } = this.state
    const { image, offset, before, written } = pending
    const path = image.durablePath
    if (path === undefined || (guard !== undefined && !guard.mayCorrupt(path, offset, before.length))) return false

    const target = this.chooseTarget(pending)
    if (target === undefined) return false

    const intact = image.durableBytes.slice(offset, offset + before.length)
    const replaced = target.image.durableBytes.slice(target.offset, target.offset + written.length)
    image.corrupt(offset, before)
    corruption.changed(image, offset, intact)
    target.image.corrupt(target.offset, written)

    corruption.changed(target.image, target.offset, replaced)
    faults.count('misdirectedWrite')
    guard?.corrupt()
    hooks.onCorrupted?.(path, offset, before.length)
    hooks.onCorrupted?.(target.path, target.offset, written.length)

    return true
  }

  private chooseTarget({
    image,
    offset,
    written,
  }: PendingMisdirection): { path: string; image: FileImage; offset: number } | undefined {
    const { faults, guard, names } = this.state
    const random = faults.random('misdirectedWrite')
    const paths = [...names.durable.keys()]

    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const path = random.pick(paths)
      const target = names.durable.get(path)!
      const room = target.durableBytes.length - written.length
      if (room < 0) continue

      const place = random.integer(Math.floor(room / sectorBytes) + 1) * sectorBytes
      if (target === image && Math.abs(place - offset) < written.length) continue
      if (guard === undefined || guard.mayCorrupt(path, place, written.length)) return { path, image: target, offset: place }
    }

    return undefined
  }
}

function overlaps({ written }: SyncCapture, { offset, before }: PendingMisdirection): boolean {
  const first = offset / sectorBytes
  const last = Math.floor((offset + before.length - 1) / sectorBytes)
  return written.numbers().some((sector) => sector >= first && sector <= last)
}
