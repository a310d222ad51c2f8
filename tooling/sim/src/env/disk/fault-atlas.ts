import { parseSegmentFileName } from '@copycat/storage/test/white-box'
import { assert, type LogIndex, type MemberId } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import type { CorruptionGuard } from './corruption-guard.ts'
import { isSpare, metaSlotBytes, metaSlots } from './durable-meta.ts'
import { snapshotNames } from './durable-snapshots.ts'
import { type DurableFiles, isNoticed, segmentPaths } from './log-coverage.ts'

interface MemberFiles {
  readonly files: DurableFiles
  readonly directory: string
}

/**
 * Decides where permanent corruption may happen, so that enough good copies of each committed entry, vote and identity remain.
 * Two rules: only a minority of the members may be corrupt at any time, and a member must be certain to notice corruption to a
 * file when it opens the file. (An older or an empty disk counts as the loss of every vote and entry since. The simulation shows
 * whether the cluster notices it.) Source: TigerBeetle's fault atlas.
 */
export class FaultAtlas {
  private readonly members: number
  private readonly known = new Map<MemberId, MemberFiles>()
  private readonly corruptOnes = new Set<MemberId>()

  /** @param members number of voters in the cluster. */
  constructor(members: number) {
    this.members = members
  }

  /** Adds a member that keeps its files in `directory` of this disk. @returns the guard for the disk. */
  add(member: MemberId, files: DurableFiles, directory: string): CorruptionGuard {
    this.known.set(member, { files, directory })
    return {
      allowsCorruption: () => this.allowsCorruption(member),
      mayCorrupt: (path, offset, length) => this.mayCorrupt(member, path, offset, length),
      mayLose: (path) => this.mayLose(member, path),
      corrupt: () => this.corrupt(member),
      repaired: () => this.repaired(member),
    }
  }

  /** Members with corruption that was not repaired. */
  get corruptMembers(): ReadonlySet<MemberId> {
    return this.corruptOnes
  }

  /** Whether this member may suffer permanent corruption at all. This is the only condition for an older or an empty disk. */
  allowsCorruption(member: MemberId): boolean {
    return this.corruptOnes.has(member) || this.corruptOnes.size < Math.floor((this.members - 1) / 2)
  }

  /** Whether durable bytes of a file may change. */
  mayCorrupt(member: MemberId, path: string, offset: number, length: number): boolean {
    const { files, directory } = this.filesOf(member)
    const content = files.durableFile(path)
    if (!this.allowsCorruption(member) || content === undefined || offset < 0 || length < 1 || offset + length > content.length)
      return false
    if (path === `${directory}/identity`) return true

    // A member always detects a corrupt snapshot by its checksums. It then falls back to an older snapshot, or refuses to start.
    if (snapshotNames(files, `${directory}/snapshots`).some((snapshot) => snapshot.path === path)) return true

    const segments = segmentPaths(files, `${directory}/log`)
    if (path === `${directory}/meta`) return mayCorruptMeta(content, offset, length, segments.length > 0)

    return segments.includes(path) && isNoticed(content, offset, length)
  }

  /**
   * Whether a fault may delete this file. That is allowed only if the member can tell from its other files that it is missing.
   */
  mayLose(member: MemberId, path: string): boolean {
    if (!this.allowsCorruption(member)) return false

    const { files, directory } = this.filesOf(member)
    const segments = segmentPaths(files, `${directory}/log`)
    if (path === `${directory}/identity` || path === `${directory}/meta`) return segments.length > 0

    const snapshots = snapshotNames(files, `${directory}/snapshots`)
    const lost = snapshots.findIndex((snapshot) => snapshot.path === path)
    if (lost >= 0) return mayLoseSnapshot(snapshots, lost, segments.map(firstIndexOf))

    const at = segments.indexOf(path)
    return at > 0 && at < segments.length - 1
  }

  /** Records that this member is corrupt. */
  corrupt(member: MemberId): void {
    this.corruptOnes.add(member)
  }

  /** Records that all corruption of this member was repaired. */
  repaired(member: MemberId): void {
    this.corruptOnes.delete(member)
  }

  private filesOf(member: MemberId): MemberFiles {
    const files = this.known.get(member)
    assert(files !== undefined, () => `member ${member} must be added first`)
    return files
  }
}

/**
 * Whether a fault may delete a snapshot: yes if an older snapshot and the log can replace it, or if the log's start reveals that
 * it is missing.
 * @param first index of the first entry of each segment.
 */
function mayLoseSnapshot(snapshots: readonly LogPosition[], lost: number, first: readonly LogIndex[]): boolean {
  if (lost > 0) return true
  const older = snapshots[1]?.index ?? 0
  return first.length > 0 && (first[0]! > older + 1 || first.at(-1)! > snapshots[0]!.index)
}

function firstIndexOf(segment: string): LogIndex {
  return parseSegmentFileName(segment.slice(segment.lastIndexOf('/') + 1))!.firstIndex
}

/**
 * Whether a fault may corrupt this range of `meta`: both slots, which a member with a log detects, or one slot that is redundant.
 */
function mayCorruptMeta(content: Uint8Array, offset: number, length: number, hasLog: boolean): boolean {
  if (offset === 0 && length === content.length) return hasLog
  const slot = metaSlots.find((start) => offset >= start && offset + length <= start + metaSlotBytes)
  return slot !== undefined && isSpare(content, slot)
}
