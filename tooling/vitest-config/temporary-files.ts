import { mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs'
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
  const directory = mkdtempSync(path.join(tmpdir(), 'copycat-test-'))

  // The directory may hold a whole installation, with tens of thousands of files.
  afterAll(() => rmSync(directory, { recursive: true, force: true }), 120_000)
  let count = 0

  const descriptors = (): string[] =>
    readdirSync('/proc/self/fd')
      .map(target)
      .filter((file) => file.startsWith(directory))
      .sort()

  return Object.assign(() => path.join(directory, `${count++}.bin`), { descriptors })
}

/** What a descriptor leads to; nothing for one that was closed since it was listed. */
function target(descriptor: string): string {
  try {
    return readlinkSync(`/proc/self/fd/${descriptor}`)
  } catch {
    return ''
  }
}
