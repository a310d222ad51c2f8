import path from 'node:path'
import { build } from 'tsup'
import { writeSboms } from './sbom.ts'

/**
 * Runs tsup in each of these folders of `packages/`. They share this process, because loading the tools takes several times as
 * long as building a package. The order does not matter, since no build reads the output of another.
 */
export async function buildPackages(root: string, folders: readonly string[]): Promise<void> {
  const before = process.cwd()
  try {
    for (const folder of folders) {
      process.chdir(path.join(root, 'packages', folder))
      await build({ silent: true })
    }
  } finally {
    process.chdir(before)
  }
  writeSboms(root, folders)
}
