import { mkdtempSync, readdirSync, readlinkSync, realpathSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll } from 'vitest'

/** Paths for one file of tests, in a folder that goes when its tests are done. */
export interface TemporaryFiles {
  /** A path at which nothing is yet. */
  (): string
  /**
   * What the process has open in the folder, by name. Its other descriptors belong to tests in other threads, and come and go.
   */
  readonly descriptors: () => string[]
}

/** Makes the folder. Called once in a file, outside of its tests. */
export function temporaryFiles(): TemporaryFiles {
  // macOS keeps its temporary folder behind a link, which Node.js resolves in the paths of modules.
  const directory = realpathSync(mkdtempSync(path.join(tmpdir(), 'copycat-test-')))

  // The directory may hold a whole installation, with tens of thousands of files.
  afterAll(() => removeFolder(directory), 120_000)
  let count = 0

  const descriptors = (): string[] =>
    readdirSync('/proc/self/fd')
      .map(target)
      .filter((file) => file.startsWith(directory))
      .sort()

  return Object.assign(() => path.join(directory, `${count++}.bin`), { descriptors })
}

/**
 * Removes a folder in which a member has run. Windows can't do that while a file is open, and a member may still be touching its
 * lock just after it has closed. `rmSync` would retry in vain, because it blocks the code that closes the file.
 */
export function removeFolder(folder: string): Promise<void> {
  return rm(folder, { recursive: true, force: true, maxRetries: 5 })
}

/** What a descriptor leads to; nothing for one that was closed since it was listed. */
function target(descriptor: string): string {
  try {
    return readlinkSync(`/proc/self/fd/${descriptor}`)
  } catch {
    return ''
  }
}
