import { MemoryFileSystem } from '@copycat/storage'
import { expect, it } from 'vitest'
import { Segment } from '../../src/log/segment.ts'
import { SpareFiles } from '../../src/log/spare-files.ts'

const large = 16_384
const small = 4_096

/** Both spare files of a log whose segments are large: a recycled one, and one that is still being filled. */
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
  Object.assign(space, { segmentSize, isAmple })

  await spares.trim(segments * large)

  expect(await sizes()).toEqual(left)
  expect(spares.bytes).toBe(left.reduce((sum, bytes) => sum + bytes))
})

it.each([0, 1, 2, 4, 8, 16])('never removes the file of a segment that begins %i turns after the trimming', async (turns) => {
  const { fileSystem, space, spares, request, sizes } = await largeSpares()
  const first = await spares.obtain(request())
  spares.prepare()
  space.segmentSize = small

  const trimming = spares.trim(3 * large)
  for (let turn = 0; turn < turns; turn++) await Promise.resolve()
  const second = await spares.obtain(request())
  await trimming
  await spares.close()

  expect(fileSystem.contentOf(second!.path)).toHaveLength(second!.capacity)
  expect(await sizes()).toEqual([first!.capacity, second!.capacity])
})
