import { withPayload } from '@copycat/protocol/wire'
import type { ReplicatedState } from '@copycat/replicated-state'
import type { LogIndex } from '@copycat/utils'
import { leaderHeader } from '../replication/leader-header.ts'
import type { OpenBlock } from '../replication/open-block.ts'
import type { MemoryQuota } from './memory-quota.ts'
import { thresholds } from './resource-sizes.ts'

/** A trim goes down to this fraction of what is allowed, so that the next one isn't due at once. */
const trimmedPart = 0.9

/**
 * Makes resources give up *spare* memory, such as the history of finished jobs, before it is in anybody's way. Only the leader's
 * measurement can tell when, so the leader logs a command for each resource that has too much. That also reaches idle ones.
 */
export class SpareMemory {
  private readonly state: ReplicatedState
  private readonly openBlock: Pick<OpenBlock, 'add'>
  private readonly memory: MemoryQuota
  /** The index of the last command that this member has logged; Infinity until it has one. */
  private lastIndex: LogIndex = 0

  constructor(state: ReplicatedState, openBlock: Pick<OpenBlock, 'add'>, memory: MemoryQuota) {
    this.state = state
    this.openBlock = openBlock
    this.memory = memory
  }

  /**
   * Called on the leader after each measurement, which also makes up for a lost command.
   * @param diskBytes the room on the disk. Spare data is in snapshots too, so it may never exceed what is left there.
   */
  trim(diskBytes: number): void {
    const { spareSizes, spareBytes, totalBytes, quotaBytes } = this.memory
    const freeBytes = thresholds.spareLimit * quotaBytes - (totalBytes - spareBytes)
    const allowedBytes = Math.max(0, Math.min(thresholds.spareShare * quotaBytes, freeBytes, diskBytes))
    if (spareBytes <= allowedBytes || this.state.lastApplied < this.lastIndex) return

    const maxBytes = equalLimit([...spareSizes.values()], trimmedPart * allowedBytes)
    for (const [id, bytes] of spareSizes) if (bytes > maxBytes) this.log(this.state.memory.trimCommand(id, maxBytes))
  }

  private log(command: Uint8Array | undefined): void {
    if (command === undefined) return

    this.lastIndex = Infinity
    this.openBlock.add('commands', withPayload(leaderHeader, 0, command), 1, (index) => {
      this.lastIndex = index ?? 0
    })
  }
}

/** The highest limit for each size with which all fit into `total`. So a busy resource takes nothing from the small ones. */
export function equalLimit(sizes: readonly number[], total: number): number {
  let left = total
  for (const [index, size] of sizes.toSorted((a, b) => a - b).entries()) {
    const share = Math.floor(left / (sizes.length - index))
    if (size > share) return share
    left -= size
  }
  return Infinity
}
