import { MemoryFileSystem } from '@copycat/storage'
import { SystemContext } from '@copycat/utils'
import { expect, it } from 'vitest'
import { DiskSpace } from '../../src/member/disk-space.ts'

const MiB = 1024 * 1024

const use = {
  snapshotBytes: 0,
  logBytes: 0,
  unwrittenBytes: 0,
  incomingBytes: 0,
  unfinishedBytes: 0,
  snapshotFilesBytes: 0,
  isSnapshotInProgress: false,
  logFreeBytes: 0,
  logSurplusBytes: 0,
  isLogWaiting: false,
}

class SetClock extends SystemContext {
  now = 0

  override monotonic(): number {
    return this.now
  }
}

it.each([
  { load: 'heavy', millisPerSegment: 500, capacity: 10_000 * MiB, size: 16 * MiB },
  { load: 'light', millisPerSegment: 2_000, capacity: 10_000 * MiB, size: 4 * MiB },
  { load: 'heavy', millisPerSegment: 500, capacity: 500 * MiB, size: 4 * MiB },
])('segments have $size bytes under $load load on a disk of $capacity bytes', async ({ millisPerSegment, capacity, size }) => {
  const context = new SetClock()
  const fileSystem = new MemoryFileSystem({ capacity })
  await fileSystem.makeDirectory('data')
  const sizes = { minSegmentSize: 4 * MiB, maxSegmentSize: 64 * MiB }
  const space = new DiskSpace(
    { ...sizes, fileSystem, directory: 'data', context, hasReserve: false },
    () => use,
    async () => {},
  )
  await space.open()

  space.handleFullSegment(4 * MiB)
  context.now += millisPerSegment
  space.handleFullSegment(4 * MiB)
  const busy = space.segmentSize
  context.now += 10_000
  const afterwards = space.segmentSize
  await space.close()

  expect({ busy, afterwards }).toEqual({ busy: size, afterwards: 4 * MiB })
})
