import type { CorruptionGuard } from './corruption-guard.ts'
import { CorruptionRecord } from './corruption-record.ts'
import type { DiskFaults } from './disk-faults.ts'
import type { DiskHooks } from './disk-hooks.ts'
import type { SimDiskOptions } from './disk-options.ts'
import type { DiskQueue } from './disk-queue.ts'
import type { FileImage } from './file-image.ts'
import type { NameTable } from './name-table.ts'
import type { ProcessLife } from './process-life.ts'

/** State that the parts of one disk share. */
export class DiskState {
  readonly faults: DiskFaults
  readonly names: NameTable
  readonly queue: DiskQueue
  readonly hooks: DiskHooks
  readonly corruption: CorruptionRecord
  /** The owner of each lock file. */
  readonly locks: Map<string, ProcessLife> = new Map()
  guard: CorruptionGuard | undefined
  private tickets = 0
  private isFullKnown = false

  constructor(faults: DiskFaults, names: NameTable, queue: DiskQueue, hooks: DiskHooks) {
    this.faults = faults
    this.names = names
    this.queue = queue
    this.hooks = hooks
    this.corruption = new CorruptionRecord(names)
  }

  nextTicket(): number {
    this.tickets += 1
    return this.tickets
  }

  /** Total size of all files that processes see. */
  get usedBytes(): number {
    let used = 0
    for (const image of this.names.seen.values()) used += image.size
    return used
  }

  /**
   * The free space that a process sees. A process that sees a full disk stops writing and never gets `ENOSPC`, so the fault is
   * counted here, once for each change of the capacity.
   */
  reportFreeBytes(): number {
    const { capacity } = this.faults.options
    if (capacity === Infinity) return Infinity

    if (!this.isFullKnown) this.faults.count('noSpace')
    this.isFullKnown = true
    return Math.max(0, capacity - this.usedBytes)
  }

  /** Changes the given options and keeps the others. */
  change(options: SimDiskOptions): void {
    if (options.capacity !== undefined) this.isFullKnown = false
    this.faults.change(options)
  }

  /** The size up to which a file can grow, at most `size`: less when the disk is full. */
  writableSize(image: FileImage, size: number): number {
    const { capacity } = this.faults.options
    if (capacity === Infinity || size <= image.size) return size

    const isNamed = this.names.seen.get(image.path) === image
    const others = this.usedBytes - (isNamed ? image.size : 0)
    return Math.max(image.size, Math.min(size, capacity - others))
  }
}
