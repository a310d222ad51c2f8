import { type File, MemoryFileSystem } from '@copycat/storage'
import { expect, it, vi } from 'vitest'
import { RecordedMember } from '../recorded-member.ts'

/** The files that are open on a disk from now on. */
function trackFiles(disk: MemoryFileSystem): Set<File> {
  const files = new Set<File>()
  const open = disk.open.bind(disk)
  vi.spyOn(disk, 'open').mockImplementation(async (...parameters) => {
    const file = await open(...parameters)
    const close = file.close.bind(file)
    vi.spyOn(file, 'close').mockImplementation(() => {
      files.delete(file)
      return close()
    })
    files.add(file)
    return file
  })
  return files
}

it('closes every file, also if its spare files cannot be removed', async () => {
  const disk = new MemoryFileSystem()
  const files = trackFiles(disk)
  const member = new RecordedMember(disk)
  await member.open()

  for (let entry = 0; entry < 12; entry++) {
    member.append(1, [900])
    await member.sync()
  }
  await member.snapshot(member.log.lastIndex)
  member.log.compact(member.log.lastIndex)
  await new Promise((resolve) => setImmediate(resolve))
  expect((await disk.list('data/log')).filter((name) => name.startsWith('spare-'))).toHaveLength(2)

  disk.faults.before = (operation, path) => {
    if (operation === 'unlink' && path.includes('spare-')) throw new Error('EIO')
  }

  await expect(member.member.close()).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_FAILED' })
  expect(files.size).toBe(0)
})
