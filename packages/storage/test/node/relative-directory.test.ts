import { existsSync, mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { silentLogger, SystemContext } from '@copycat/utils'
import { describe, expect, it, vi } from 'vitest'
import { MemoryFileSystem, NodeFileSystem, Storage, type StorageOptions } from '../../src/index.ts'

const newPath = temporaryFiles()

/** Creates a storage while the working directory is `folder`, and opens it after that has changed. */
async function createAndOpen(folder: string, options: StorageOptions): Promise<void> {
  // Tests run in threads, which cannot call `process.chdir()`.
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(folder)
  const storage = new Storage({ ...options, maxSegmentSize: 4_096 })
  cwd.mockRestore()

  const member = await storage.open({ memberId: 1, context: new SystemContext(), logger: silentLogger })
  await member.close()
}

describe('a relative directory', () => {
  it.each([
    ['by default', {}],
    ['with a NodeFileSystem', { fileSystem: new NodeFileSystem() }],
  ])('stays where it was when the working directory changes, %s', async (_, options) => {
    const folder = newPath()

    await createAndOpen(folder, { directory: 'data', ...options })

    expect(existsSync(join(folder, 'data/identity'))).toBe(true)
  })

  it.each([
    ['../../shared/data', 'shared/data'],
    ['./.././/../shared/data/', 'shared/data'],
    ['..', 'releases'],
  ])('such as %s does not need the working directory, which a deploy may delete', async (directory, expected) => {
    const folder = newPath()
    const deleted = join(folder, 'releases/1')

    await createAndOpen(deleted, { directory })

    expect(existsSync(join(folder, expected, 'identity'))).toBe(true)
    expect(existsSync(deleted)).toBe(false)
  })

  it.each(['.', '.data', '..data'])('such as %s stays inside the working directory', async (directory) => {
    const folder = newPath()

    await createAndOpen(folder, { directory })

    expect(existsSync(join(folder, directory, 'identity'))).toBe(true)
  })

  it.each(['link/../data', './link/../data'])('such as %s follows the link first', { tags: 'posix' }, async (directory) => {
    const folder = newPath()
    mkdirSync(join(folder, 'volume/release'), { recursive: true })
    symlinkSync('volume/release', join(folder, 'link'))

    await createAndOpen(folder, { directory })

    expect(existsSync(join(folder, 'volume/data/identity'))).toBe(true)
  })

  it('is passed unchanged to another file system', async () => {
    const fileSystem = new MemoryFileSystem()

    await createAndOpen(newPath(), { directory: 'data', fileSystem })

    expect(await fileSystem.list('data')).toContain('identity')
  })
})
