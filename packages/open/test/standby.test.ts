// @module-tag heavy
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { SharedDirectory } from '../src/environment/shared-directory.ts'
import { Standby } from '../src/open/standby.ts'

const newPath = temporaryFiles()
const patiently = { timeout: 10_000 }

function createDirectory(path: string, files: readonly string[]): void {
  mkdirSync(path)
  for (const name of files) writeFileSync(join(path, name), '')
}

/** Watches an unlocked directory. `open` records the attempts to take over. */
function startStandby({ files, isStarting }: { files: readonly string[]; isStarting: boolean }) {
  const path = newPath()
  createDirectory(path, files)

  const warn = vi.fn()
  const open = vi.fn(() => Promise.reject(new Error('the port is busy')))
  const ports = { isStarting: () => isStarting, open, onTakeover: vi.fn(), onFailure: vi.fn() }
  const standby = new Standby(new SharedDirectory(path), { ...silentLogger, warn }, ports)
  onTestFinished(() => standby.stop())

  return { path, warn, open }
}

describe('A standby', () => {
  it.each([false, true])('waits until a deleted directory is back (still opening: %s)', async (isStarting) => {
    const { path, warn, open } = startStandby({ files: ['identity'], isStarting })

    rmSync(path, { recursive: true })
    await expect.poll(() => warn, patiently).toHaveBeenCalled()
    expect(warn.mock.calls).toEqual([[expect.stringContaining('while its data is missing')]])
    expect(open).not.toHaveBeenCalled()

    createDirectory(path, ['identity'])
    await expect.poll(() => open, patiently).toHaveBeenCalled()
  })

  it.each([
    ['a quarantine', { files: ['identity.next'], isStarting: false }],
    ['the first start', { files: [], isStarting: true }],
  ])('takes over from a process that died during %s', async (_, situation) => {
    const { open } = startStandby(situation)

    await expect.poll(() => open, patiently).toHaveBeenCalled()
  })
})
