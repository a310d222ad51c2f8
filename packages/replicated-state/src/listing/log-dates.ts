import { HeapBuffer } from '@copycat/buffer'
import type { Block } from '@copycat/raft-types'
import type { Position } from '@copycat/state-machine'
import type { LogIndex } from '@copycat/utils'
import { type ClockChange, decodeClockChange } from '../entries/clock-change.ts'
import { readHeader } from '../snapshot-format.ts'

/** Finds the time of day of log entries without applying them, for tools that read the directory of a member. */
export class LogDates {
  private readonly changes: (ClockChange & { readonly index: LogIndex })[] = []
  private ofSnapshot = 0

  /** Adds the next block of the log. */
  addBlock(block: Block): void {
    const change = decodeClockChange(block)
    if (change !== undefined) this.changes.push({ ...change, index: block.firstIndex })
  }

  /** Adds the first chunk of the newest snapshot. Its clock offset is used if the log contains no change of the offset. */
  addSnapshot(firstChunk: Uint8Array): void {
    this.ofSnapshot = readHeader(HeapBuffer.wrap(firstChunk)).clockOffset.millis
  }

  /** Converts an entry's logged time to milliseconds since 1970. Call it after all blocks have been added. */
  timeOfDay({ index, time }: Position): number {
    const next = this.changes.find((change) => change.index > index)
    return time + (next?.from ?? this.changes.at(-1)?.to ?? this.ofSnapshot)
  }
}
