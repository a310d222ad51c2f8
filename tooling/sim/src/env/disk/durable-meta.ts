import type { Incarnation } from '@copycat/raft-types'
import type { Term } from '@copycat/utils'
import { crc32 } from 'node:zlib'

const magic = 0x56544343

/** Offsets of the two slots of the file `meta`, and their size. */
export const metaSlots: readonly number[] = [0, 4096]
export const metaSlotBytes = 512

/** Term and vote as a disk holds them. */
export interface DurableVote {
  readonly term: Term
  readonly vote: Incarnation | undefined
}

/** The value for a disk that holds neither a term nor a vote. */
export const nothingHeld: DurableVote = Object.freeze({ term: 0, vote: undefined })

interface Slot extends DurableVote {
  readonly generation: number
}

/**
 * The term and vote that the member keeps even if one slot of its `meta` file is corrupted: those of the older intact slot.
 * @param bytes the contents of the file that would survive a power cut now; undefined when there is no file.
 */
export function durableVote(bytes: Uint8Array | undefined): DurableVote {
  const slots = metaSlots.map((start) => slotAt(bytes, start)).filter((slot) => slot !== undefined)
  const [oldest] = slots.sort((a, b) => a.generation - b.generation)
  return oldest === undefined ? nothingHeld : { term: oldest.term, vote: oldest.vote }
}

/**
 * Whether the slot at offset `start` of the `meta` file is redundant: the other slot holds the same term and vote, or newer ones.
 */
export function isSpare(bytes: Uint8Array, start: number): boolean {
  const other = slotAt(
    bytes,
    metaSlots.find((each) => each !== start)!,
  )
  return other !== undefined && other.generation >= (slotAt(bytes, start)?.generation ?? Infinity)
}

function slotAt(bytes: Uint8Array | undefined, start: number): Slot | undefined {
  if (bytes === undefined || bytes.length < start + metaSlotBytes) return undefined

  const view = new DataView(bytes.buffer, bytes.byteOffset + start)
  if (view.getUint32(0, true) !== magic || view.getUint32(48, true) !== crc32(bytes.subarray(start, start + 48))) return undefined

  const vote = String.fromCharCode(...bytes.subarray(start + 32, start + 48).filter((byte) => byte !== 0))
  return { generation: integer(view, 8), term: integer(view, 24), vote: vote === '' ? undefined : vote }
}

function integer(view: DataView, at: number): number {
  return view.getUint32(at, true) + view.getUint32(at + 4, true) * 0x1_0000_0000
}
