import { readSafeInteger, writeSafeInteger } from '@copycat/buffer/internal'
import { assert, type MemberId } from '@copycat/utils'
import type { HardState } from '@copycat/raft-types'
import { checkFormatVersion, formatVersion } from '../format-version.ts'
import type { Checksum } from '../checksum.ts'

/** Bytes of a slot: one sector of a disk. */
export const slotBytes = 512
/**
 * The distance between the slots in bytes. Disks and file systems corrupt whole pages of 4096 bytes, so each slot has its own.
 */
export const slotDistance = 4096
const checkedBytes = 48
const magic = 0x56544343 // 'CCTV': term and vote
/** Size in bytes of the stored vote, which is the incarnation id of the candidate as text. */
const voteBytes = 16

/** Term and vote of a member, as one slot of the file `meta` holds them. */
export interface MetaSlot {
  /** Counts the changes of term and vote. Of two valid slots, the one with the higher number is newer. */
  readonly generation: number
  readonly memberId: MemberId
  readonly hardState: HardState
}

/**
 * Format of a slot: u32 magic, u32 version, u64 generation, u64 member, u64 term, 16 bytes vote (an incarnation as text; zeros:
 * none), u32 checksum of everything before, zeros.
 */
export function encodeMetaSlot({ generation, memberId, hardState }: MetaSlot, checksum: Checksum): Uint8Array {
  const bytes = new Uint8Array(slotBytes)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, magic, true)
  view.setUint32(4, formatVersion, true)
  writeSafeInteger(view, 8, generation)
  writeSafeInteger(view, 16, memberId)
  writeSafeInteger(view, 24, hardState.currentTerm)

  const vote = hardState.votedFor ?? ''
  const { written } = new TextEncoder().encodeInto(vote, bytes.subarray(32, 32 + voteBytes))
  assert(written === vote.length, 'an incarnation has at most 16 digits')

  view.setUint32(checkedBytes, checksum(bytes.subarray(0, checkedBytes)), true)
  return bytes
}

/**
 * @param bytes of the slot; fewer where the file ends earlier.
 * @returns undefined when the slot is corrupt or was never written.
 * @throws {StorageMismatchError} when a newer version has written it.
 */
export function decodeMetaSlot(path: string, bytes: Uint8Array, checksum: Checksum): MetaSlot | undefined {
  if (bytes.length < slotBytes) return undefined

  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  if (view.getUint32(0, true) !== magic || view.getUint32(checkedBytes, true) !== checksum(bytes.subarray(0, checkedBytes)))
    return undefined

  const version = view.getUint32(4, true)
  checkFormatVersion(path, version)

  const vote = String.fromCharCode(...bytes.subarray(32, 32 + voteBytes).filter((byte) => byte !== 0))
  return {
    generation: readSafeInteger(view, 8),
    memberId: readSafeInteger(view, 16),
    hardState: { currentTerm: readSafeInteger(view, 24), votedFor: vote === '' ? undefined : vote },
  }
}
