import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { ReadOnlyFileSystem } from '../../src/node/read-only-file-system.ts'

// Test files share their modules, and only this one must get a file system that uses the mock.
vi.hoisted(() => void vi.resetModules())

afterAll(() => void vi.resetModules())

vi.mock('node:fs/promises', { spy: true })

it.each(['new', 'a new and longer text'])('reads all of a file that its owner replaces just then by %j', async (text) => {
  const directory = mkdtempSync(join(tmpdir(), 'copycat-replaced-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))

  const path = join(directory, 'identity')
  writeFileSync(path, 'the old text')
  writeFileSync(`${path}.tmp`, text)
  vi.mocked(open).mockImplementationOnce((...parameters) => {
    renameSync(`${path}.tmp`, path)
    return open(...parameters)
  })

  const file = await new ReadOnlyFileSystem().open(path)
  const bytes = await file.read(0, 100)
  await file.close()

  expect(Buffer.from(bytes).toString()).toBe(text)
})
