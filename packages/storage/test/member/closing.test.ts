import { closeSync, fstatSync, openSync } from 'node:fs'
import { type File, MemoryFileSystem, NodeFileSystem, type SnapshotStore } from '@copycat/storage'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it, onTestFinished, vi } from 'vitest'
import { RecordedMember } from '../recorded-member.ts'

const newPath = temporaryFiles()

/** A member with several segments, two snapshots and two spare files. `afterClose` is the result of closing a file. */
async function openMember(afterClose: (path: string) => unknown = () => Promise.resolve()) {
  const disk = new MemoryFileSystem()
  const closes = new Map<File, number>()
  const open = disk.open.bind(disk)
  let isReady = false
  vi.spyOn(disk, 'open').mockImplementation(async (path, options) => {
    const file = await open(path, options)
    const close = file.close.bind(file)
    vi.spyOn(file, 'close').mockImplementation(() => {
      closes.set(file, closes.get(file)! + 1)
      const closing = close()
      return isReady ? (afterClose(path) as Promise<void>) : closing
    })
    closes.set(file, 0)
    return file
  })

  const member = new RecordedMember(disk)
  await member.open()
  for (let entry = 0; entry < 18; entry++) {
    member.append(1, [900])
    await member.sync()
  }
  await member.snapshot(9)
  await member.snapshot(15)
  member.log.compact(9)
  await new Promise((resolve) => setImmediate(resolve))
  expect((await disk.list('data/log')).filter((name) => name.startsWith('spare-'))).toHaveLength(2)

  isReady = true
  return { disk, member: member.member, log: member.log, closeCounts: () => new Set(closes.values()) }
}

it('closes every file, also if its spare files cannot be removed', async () => {
  const { disk, member, closeCounts } = await openMember()
  disk.faults.before = (operation, path) => {
    if (operation === 'unlink' && path.includes('spare-')) throw new Error('EIO')
  }

  await expect(member.close()).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_FAILED' })
  expect(closeCounts()).toEqual(new Set([1]))
})

it.each(['data/log/', 'data/snapshots/', 'data/meta'])('closes every file, also if closing fails in %s', async (place) => {
  const { member, closeCounts } = await openMember((path) =>
    path.startsWith(place) ? Promise.reject(new Error('EIO')) : Promise.resolve(),
  )

  await expect(member.close()).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_FAILED' })
  expect(closeCounts()).toEqual(new Set([1]))
})

it('closes files whose close() returns no promise', async () => {
  const { member, closeCounts } = await openMember(() => undefined)

  await member.close()
  expect(closeCounts()).toEqual(new Set([1]))
})

it('closes each file once, also if it is closed again', async () => {
  const { member, closeCounts } = await openMember()

  await member.close()
  await member.close()
  expect(closeCounts()).toEqual(new Set([1]))
})

it('writes nothing once it is closed', async () => {
  const { disk, member } = await openMember()
  await member.close()
  const before = disk.contentOf('data/meta')!.slice()

  const error = await new Promise((resolve) => member.storeHardState({ ...member.hardState, currentTerm: 99 }, resolve))

  expect(error).toMatchObject({ code: 'COPYCAT_STORAGE_FAILED' })
  expect(disk.contentOf('data/meta')).toEqual(before)
})

const position = { index: 17, term: 1 }

it.each([
  ['receives a snapshot', 'open', (snapshots: SnapshotStore) => snapshots.receive(position, 100), 'COPYCAT_STORAGE_FAILED'],
  ['begins a snapshot', 'open', (snapshots: SnapshotStore) => snapshots.create(position), 'COPYCAT_STORAGE_FAILED'],
  ['removes an old snapshot', 'unlink', (snapshots: SnapshotStore) => snapshots.retain(1), undefined],
] as const)('keeps the lock while it %s, and leaves no file open', async (_, method, change, code) => {
  const { disk, member, closeCounts } = await openMember()
  const reached = Promise.withResolvers<void>()
  const resumed = Promise.withResolvers<void>()
  const spy = vi.spyOn(disk, method as 'unlink')
  spy.mockImplementationOnce(async (...parameters) => {
    reached.resolve()
    await resumed.promise
    return disk[method as 'unlink'](...parameters)
  })
  const outcome = change(member.snapshots).then(
    () => undefined,
    (error: { code: string }) => error.code,
  )
  await reached.promise

  const closing = member.close()
  const first = await Promise.race([closing, new Promise((resolve) => setImmediate(resolve, 'still open'))])
  resumed.resolve()
  await closing

  expect({ first, code: await outcome, closes: closeCounts() }).toEqual({ first: 'still open', code, closes: new Set([1]) })
})

it('changes no snapshot once it is closed', async () => {
  const { disk, member } = await openMember()
  const { snapshots } = member
  await member.close()
  const names = await disk.list('data/snapshots')

  await expect(snapshots.receive(position, 100)).rejects.toThrow('the storage is closed')
  await expect(snapshots.create(position)).rejects.toThrow('the storage is closed')
  await snapshots.retain(1)

  expect(await disk.list('data/snapshots')).toEqual(names)
})

it('removes no segment once its log is closing', async () => {
  const { disk, member, log } = await openMember()
  const segments = async () => (await disk.list('data/log')).filter((name) => name.endsWith('.seg'))
  const before = await segments()

  await log.close()
  log.compact(15)
  await member.close()
  await new Promise((resolve) => setImmediate(resolve))

  expect(await segments()).toEqual(before)
})

it('releases the lock at a second close, if the first could not', async () => {
  const disk = new MemoryFileSystem()
  const lock = disk.lock.bind(disk)
  vi.spyOn(disk, 'lock').mockImplementationOnce(async (...parameters) => {
    const held = await lock(...parameters)
    vi.spyOn(held, 'release').mockRejectedValueOnce(new Error('EIO'))
    return held
  })
  const recorded = new RecordedMember(disk)
  await recorded.open()

  await expect(recorded.member.close()).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_FAILED' })
  await recorded.member.close()

  await recorded.open()
  await recorded.close()
})

it("leaves the application's files alone when a real file is used after its close", async () => {
  const file = await new NodeFileSystem().open(newPath(), { create: true })
  await file.close()
  const descriptors = Array.from({ length: 8 }, () => openSync(import.meta.filename, 'r'))
  onTestFinished(() => descriptors.forEach((descriptor) => closeSync(descriptor)))

  expect(() => file.write(new Uint8Array(1), 0)).toThrow('EBADF')
  for (const call of [file.size(), file.read(0, 1), file.sync(), file.truncate(0), file.allocate(1)].map((use) =>
    use.catch(String),
  ))
    expect(await call).toBe('Error: EBADF: the file is closed')

  await file.close()
  expect(descriptors.every((descriptor) => fstatSync(descriptor).isFile())).toBe(true)
})
