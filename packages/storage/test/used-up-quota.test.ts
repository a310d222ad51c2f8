// @module-tag posix
import { MemoryFileSystem } from '@copycat/storage'
import { describe, expect, it } from 'vitest'
import { isOutOfSpace } from '../src/errors.ts'
import { quotaErrors } from './quota-errors.ts'
import { openMember, RecordedMember } from './recorded-member.ts'

/** Makes an operation on these files fail, while the disk still reports free space. */
function fail(disk: MemoryFileSystem, failing: 'open' | 'write', files: RegExp, error: Error): void {
  disk.faults.before = (operation, path) => {
    if (operation === failing && files.test(path)) throw error
  }
}

describe.each(Object.entries(quotaErrors))('the %s error of a used-up quota', (_, cause) => {
  const namesQuota = { code: 'COPYCAT_STORAGE_FAILED', message: expect.stringMatching(/: EDQUOT: disk quota exceeded$/), cause }

  it('makes the log wait until there is room again', { tags: 'heavy' }, async () => {
    const disk = new MemoryFileSystem()
    const recorded = new RecordedMember(disk)
    await recorded.open()
    fail(disk, 'open', /spare-/, cause)

    for (let count = 0; count < 20; count++) recorded.append(1, [1_000])
    const syncing = recorded.sync()
    await expect.poll(() => recorded.member.pressure, { timeout: 10_000 }).toBe('full')

    delete disk.faults.before
    await syncing

    expect(recorded.log.syncedIndex).toBe(20)
    await recorded.close()
  })

  it('is named if the directory cannot be opened', async () => {
    const disk = new MemoryFileSystem()
    fail(disk, 'write', /identity/, cause)

    await expect(openMember(disk)).rejects.toMatchObject(namesQuota)
  })

  it('is named if a snapshot cannot be written', async () => {
    const disk = new MemoryFileSystem()
    const recorded = new RecordedMember(disk)
    await recorded.open()
    fail(disk, 'write', /snapshots/, cause)

    await expect(recorded.snapshot(0)).rejects.toMatchObject(namesQuota)

    await recorded.close()
  })
})

it.each([
  ['a quota, once Node.js has a name for it', { code: 'EDQUOT' }, true],
  ['another error without a name', { code: 'UNKNOWN', errno: -116 }, false],
  ['an error without a number', new Error('unknown error'), false],
  ['undefined', undefined, false],
])('isOutOfSpace tells whether %s means a full disk', (_, error, isFull) => {
  expect(isOutOfSpace(error)).toBe(isFull)
})
