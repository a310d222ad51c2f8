import type { DiskPressure } from '@copycat/storage'
import type { LogIndex } from '@copycat/utils'
import { choiceField, countField, decodeField, encodeField, recordField } from '@copycat/protocol/codecs'

/** The levels of free space, from worst to best. A message carries the position in this list. */
export const pressureLevels: readonly DiskPressure[] = ['full', 'low-space', 'none']

/** A server's report of its disk space. */
export interface DiskReport {
  /** From a follower: the pressure on its own disk. From a leader: the pressure on the disks of a majority. */
  readonly pressure: DiskPressure
  readonly freeBytes: number
  readonly neededBytes: number
  /** The sender's last log index when it reported `freeBytes` and `neededBytes`. */
  readonly lastIndex: LogIndex
}

const report = recordField<DiskReport>({
  pressure: choiceField(pressureLevels),
  freeBytes: countField,
  neededBytes: countField,
  lastIndex: countField,
})

export function encodeDiskReport({ pressure, freeBytes, neededBytes, lastIndex }: DiskReport): Uint8Array {
  const free = Math.min(Math.floor(freeBytes), Number.MAX_SAFE_INTEGER)
  return encodeField(report, { pressure, freeBytes: free, neededBytes: Math.ceil(neededBytes), lastIndex })
}

/** @returns undefined if the bytes cannot be decoded, for example because a newer release sent them. */
export function decodeDiskReport(bytes: Uint8Array): DiskReport | undefined {
  try {
    return decodeField(report, bytes)
  } catch {
    return undefined
  }
}
