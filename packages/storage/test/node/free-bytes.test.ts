import type * as fileSystem from 'node:fs/promises'
import { afterAll, expect, it, vi } from 'vitest'
import { NodeFileSystem } from '../../src/node/node-file-system.ts'

// Test files share their modules, and only this one must get a file system that uses the mock.
vi.hoisted(() => void vi.resetModules())

afterAll(() => void vi.resetModules())

const sizes = vi.hoisted(() => vi.fn<() => object>())

vi.mock('node:fs/promises', async (original) => ({
  ...(await original<typeof fileSystem>()),
  statfs: () => Promise.resolve({ ...sizes(), blocks: 5_000, bavail: 1_000, files: 10, ffree: 5 }),
}))

it('counts free space in the unit of the blocks, and not in the preferred size of a transfer', async () => {
  // A bind mount of Docker Desktop prefers transfers of 1 MiB, but counts in blocks of 4 KiB.
  sizes.mockReturnValue({ bsize: 1_048_576, frsize: 4_096 })

  expect(await new NodeFileSystem().freeBytes('/data')).toBe(4_096_000)
})

it('counts free space on a runtime that reports only one size', async () => {
  sizes.mockReturnValue({ bsize: 4_096 })

  expect(await new NodeFileSystem().freeBytes('/data')).toBe(4_096_000)
})
