import type { HeapBuffer } from '@copycat/buffer'

/** Which resources are over quota. The leader decides this and logs it, so that handlers see the same alarms on all members. */
export interface QuotaAlarms {
  /** The state nearly fills its quota, so all resources are over quota. */
  readonly isMemoryFull: boolean
  /** The disks of a majority are short of space, so all resources are over quota. */
  readonly isDiskFull: boolean
  /** The resources that have an alarm of their own, by the ids of their memory accounts. */
  readonly resources: ReadonlySet<number>
}

export const noAlarms: QuotaAlarms = Object.freeze({ isMemoryFull: false, isDiskFull: false, resources: new Set<number>() })

/** Whether the cluster or any resource is over quota. */
export function hasAlarms({ isMemoryFull, isDiskFull, resources }: QuotaAlarms): boolean {
  return isMemoryFull || isDiskFull || resources.size > 0
}

/**
 * Whether the cluster or the given resource is over quota.
 * @param resource the id of a resource's memory account. Without it, only the cluster-wide alarms count.
 */
export function isOverQuota({ isMemoryFull, isDiskFull, resources }: QuotaAlarms, resource?: number): boolean {
  return isMemoryFull || isDiskFull || (resources.size > 0 && resource !== undefined && resources.has(resource))
}

/** Encodes the alarms: u8 flags (1: memory is full, 2: disk is full), varint count of resources; for each: u64 id. */
export function writeAlarms(out: HeapBuffer, alarms: QuotaAlarms): void {
  out.writeUint8(flagsOf(alarms)).writeVarint(alarms.resources.size)
  for (const id of alarms.resources) out.writeSafeInteger(id)
}

export function readAlarms(input: HeapBuffer): QuotaAlarms {
  const flags = input.readUint8()
  const resources = new Set<number>()
  for (let left = input.readVarint(); left > 0; left--) resources.add(input.readSafeInteger())
  return { isMemoryFull: (flags & 1) !== 0, isDiskFull: (flags & 2) !== 0, resources }
}

/** A 32-bit hash, which is 0 without alarms. */
export function hashAlarms(alarms: QuotaAlarms): number {
  let hash = flagsOf(alarms)
  for (const id of alarms.resources) hash = (hash + Math.imul(id + 1, 0x9e37_79b1)) >>> 0
  return hash
}

function flagsOf({ isMemoryFull, isDiskFull }: QuotaAlarms): number {
  return (isMemoryFull ? 1 : 0) | (isDiskFull ? 2 : 0)
}
