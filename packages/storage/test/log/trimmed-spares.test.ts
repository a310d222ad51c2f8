import { MemoryFileSystem } from '@copycat/storage'
import { expect, it, onTestFinished } from 'vitest'
import { Segment } from '../../src/log/segment.ts'
import { SpareFiles } from '../../src/log/spare-files.ts'
import { RecordedMember } from '../recorded-member.ts'

const large = 16_384
const small = 4_096

/** Both spare files of a log whose segments are large: a recycled one, and a preallocated one. */
async function largeSpares() {
  const fileSystem = new MemoryFileSystem()
  await fileSystem.makeDirectory('log')
  const space = {
    segmentSize: large,
    isAmple: true,
    segmentBytes: async (_least: number, wanted: number) => wanted,
    lendReserve: async () => {},
    handleChange: () => {},
    retry: async () => {},
  }
  const spares = new SpareFiles({ fileSystem, path: 'log', space })
  const request = () => ({ least: 1, wanted: space.segmentSize, isReplacement: false })

  const compacted = await spares.obtain(request())
  await spares.recycle(new Segment(compacted!, { firstIndex: 1, generation: 1, previousTerm: 0 }, 0))
  spares.prepare()
  const another = { path: 'log/old', file: await fileSystem.open('log/old', { create: true }), capacity: large }
  await another.file.allocate(large)
  await spares.recycle(new Segment(another, { firstIndex: 2, generation: 1, previousTerm: 0 }, 0))

  const sizes = async () => {
    await new Promise((resolve) => setImmediate(resolve))
    return (await fileSystem.list('log')).map((name) => fileSystem.contentOf(`log/${name}`)!.length)
  }
  return { fileSystem, space, spares, request, sizes }
}

it.each([
  { when: 'in a long log', segments: 3, segmentSize: small, isAmple: true, left: [small] },
  { when: 'in a shorter log', segments: 2, segmentSize: small, isAmple: true, left: [large] },
  { when: 'after a short burst', segments: 1, segmentSize: small, isAmple: true, left: [large, large] },
  { when: 'if segments have only halved', segments: 9, segmentSize: large / 2, isAmple: true, left: [large, large] },
  { when: 'on a disk that is filling up', segments: 3, segmentSize: small, isAmple: false, left: [large, large] },
])('leaves spare files of $left bytes $when', async ({ left, segments, segmentSize, isAmple }) => {
  const { space, spares, sizes } = await largeSpares()
  await sizes()
  Object.assign(space, { segmentSize, isAmple })

  await spares.trim(segments * large)

  expect(await sizes()).toEqual(left)
  expect(spares.bytes).toBe(left.reduce((sum, bytes) => sum + bytes))
})

it('leaves a file that is still being filled', async () => {
  const { space, spares, request } = await largeSpares()
  await spares.obtain(request())
  spares.prepare()
  space.segmentSize = small

  await spares.trim(3 * large)

  expect(await spares.obtain(request())).toMatchObject({ capacity: large })
})

it('leaves the file that a new segment has asked for', async () => {
  const { space, spares, request, sizes } = await largeSpares()
  await sizes()
  space.segmentSize = small

  const [file] = await Promise.all([spares.obtain(request()), spares.trim(3 * large)])

  expect({ capacity: file!.capacity, sizes: await sizes() }).toEqual({ capacity: large, sizes: [large] })
})

it('reports a file that cannot be removed, and still closes', async () => {
  const { fileSystem, space, spares } = await largeSpares()
  space.segmentSize = small
  fileSystem.faults.before = (operation) => {
    if (operation === 'unlink') throw new Error('EIO')
  }

  await expect(spares.trim(2 * large)).rejects.toThrow('EIO')

  delete fileSystem.faults.before
  await spares.close()
  expect(await fileSystem.list('log')).toHaveLength(1)
})

it('counts a second spare file as room for deletions, and keeps it on a nearly full disk', async () => {
  const disk = new MemoryFileSystem()
  const recorded = new RecordedMember(disk)
  await recorded.open()
  onTestFinished(() => recorded.close())
  for (let entry = 0; entry < 12; entry++) {
    recorded.append(1, [900])
    await recorded.sync()
  }
  await recorded.snapshot(12)
  const neededWithOneSpare = recorded.member.disk.neededBytes
  recorded.log.compact(12)
  await new Promise((resolve) => setImmediate(resolve))

  const freeBytes = neededWithOneSpare - 100
  disk.faults.capacity = disk.usedBytes + freeBytes

  await expect.poll(() => recorded.member.disk).toMatchObject({ freeBytes, pressure: 'none' })
  expect((await disk.list('data/log')).filter((name) => name.startsWith('spare-'))).toHaveLength(2)
})
