import { MemoryFileSystem, Storage } from '@copycat/storage'
import type { DiskPressure } from '../../src/member/disk-needs.ts'
import type { MemoryFileSystemFaults } from '../../src/memory-file-system.ts'
import { silentLogger, SystemContext, type Timer } from '@copycat/utils'
import { expect, it } from 'vitest'
import { bootstrapAlone, sync } from '../steps.ts'

const segmentBytes = 4_096
const reserveBytes = segmentBytes / 4

/** Its timers run when the test says so. */
class HeldContext extends SystemContext {
  private readonly due: (() => void)[] = []

  override timer(_at: number, callback: () => void): Timer {
    this.due.push(callback)
    return { cancel: () => void this.due.splice(this.due.indexOf(callback), 1) }
  }

  async secondPasses(): Promise<void> {
    for (const callback of this.due.splice(0)) callback()
    await new Promise((resolve) => setImmediate(resolve))
  }
}

it('reports the free space of a member, and checks again every second', async () => {
  const faults: MemoryFileSystemFaults = {}
  const fileSystem = new MemoryFileSystem(faults)
  const context = new HeldContext()
  const storage = new Storage({ directory: 'data', fileSystem, maxSegmentSize: segmentBytes })

  const member = await storage.open({ memberId: 1, context, logger: silentLogger })
  expect(member.pressure).toBe('none')

  await bootstrapAlone(member)
  const log = await member.openLog()

  const pressureWith = async (free: number): Promise<DiskPressure> => {
    faults.capacity = fileSystem.usedBytes + free
    await context.secondPasses()
    return member.pressure
  }

  // Another snapshot counts as a quarter of a segment at least.
  expect(await pressureWith(segmentBytes + reserveBytes - 1)).toBe('low-space')
  expect(await pressureWith(segmentBytes + reserveBytes)).toBe('none')
  // The log can still fill its segment.
  expect(await pressureWith(0)).toBe('low-space')

  const body = new Uint8Array(3_300)
  log.append({ kind: 'commands', firstIndex: 1, count: 1, term: 1, time: 1, body, bodyCrc: context.checksum(body) })
  await sync(log)

  // Less than a sixteenth of a segment is left there.
  expect(await pressureWith(0)).toBe('full')

  // The next snapshot may be as large as the log since the last one. A quarter of a segment of that is in the reserve.
  const snapshotBytes = log.bytesFrom(1)
  expect(await pressureWith(snapshotBytes - reserveBytes)).toBe('full')
  expect(await pressureWith(snapshotBytes - reserveBytes + segmentBytes / 16)).toBe('low-space')
  expect(await pressureWith(snapshotBytes + segmentBytes - 1)).toBe('low-space')
  expect(await pressureWith(snapshotBytes + segmentBytes)).toBe('none')

  const snapshot = await member.snapshots.create({ index: 1, term: 1 })
  snapshot.append(new Uint8Array(2_000))

  // What is written of the snapshot needs no more room.
  expect(await pressureWith(snapshotBytes - snapshot.size + segmentBytes - 1)).toBe('low-space')
  expect(await pressureWith(snapshotBytes - snapshot.size + segmentBytes)).toBe('none')

  await snapshot.discard()
  faults.capacity = Infinity
  faults.maxFiles = 1
  await context.secondPasses()
  expect(member.pressure).toBe('full')

  await member.close()
})
