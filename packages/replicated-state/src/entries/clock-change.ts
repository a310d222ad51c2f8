import { HeapBuffer } from '@copycat/buffer'
import type { Block } from '@copycat/raft-types'

/** A new offset of the time of day from logged time, in milliseconds. It is the body of a `tick` block: f64 from, f64 to. */
export interface ClockChange {
  /** The previous offset. With it, a tool can date earlier entries even if the start of the log is compacted. */
  readonly from: number
  readonly to: number
}

const changeBytes = 16

/** Encodes a change of the time of day as the body of an entry. */
export function encodeClockChange({ from, to }: ClockChange): Uint8Array {
  return HeapBuffer.allocate(changeBytes).writeDouble(from).writeDouble(to).flip().readBytes(changeBytes)
}

/** The change of the clock offset that a `tick` block carries, or undefined if it carries none. */
export function decodeClockChange({ kind, body }: Block): ClockChange | undefined {
  if (kind !== 'tick' || body.length !== changeBytes) return undefined

  const input = HeapBuffer.wrap(body)
  return { from: input.readDouble(), to: input.readDouble() }
}
