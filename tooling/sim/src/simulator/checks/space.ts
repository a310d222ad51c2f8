import { smallLogBytes } from '@copycat/raft/test/white-box'
import { type DurableFiles, snapshotNames } from '../../env/index.ts'
import { dataDirectory, type SimServer } from '../cluster/sim-server.ts'

/** A generous upper bound, in bytes, for the files `identity` and `meta`. */
const otherBytes = 16 * 1024

/**
 * Checks `bounded-disk-usage`: the disk usage of logs and snapshots stays bounded. Only for runs in which servers take frequent
 * snapshots.
 */
export function checkSpace(
  servers: readonly Pick<SimServer, 'id' | 'disk'>[],
  segmentBytes: number,
  fail: (text: string) => void,
): void {
  for (const { id, disk } of servers) {
    const most = mostBytes(disk, segmentBytes) + quarantinedBytes(disk)
    // An operator's backups are elsewhere.
    const used = disk.usedBytesIn(dataDirectory)
    if (used > most) fail(`the files of member ${id} have ${used} bytes, but ${most} are enough for its state`)
  }
}

/** The bytes of a server's quarantined files. They never grow, and are deleted when the disk runs low. */
function quarantinedBytes(disk: DurableFiles): number {
  const paths = disk.durablePaths().filter((path) => path.startsWith(`${dataDirectory}/quarantine/`))
  return paths.reduce((bytes, path) => bytes + (disk.durableFile(path)?.length ?? 0), 0)
}

/**
 * The most bytes that a server with frequent snapshots may use: three snapshots, one of them unfinished; the log since the older
 * snapshot, plus its growth until the next snapshot is due; open, preallocated and recycled segments; and the reserve.
 */
function mostBytes(disk: DurableFiles, segmentBytes: number): number {
  const snapshots = snapshotNames(disk, `${dataDirectory}/snapshots`).map(({ path }) => disk.durableFile(path)?.length ?? 0)
  const largest = Math.max(0, ...snapshots)
  // The log of a small state may have four times the size of its snapshot, up to four times the threshold.
  const logBytes = Math.max(smallLogBytes, largest, 4 * Math.min(largest, smallLogBytes))
  return 3 * largest + 3 * logBytes + 5 * segmentBytes + otherBytes
}
