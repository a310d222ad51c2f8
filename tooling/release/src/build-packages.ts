import path from 'node:path'
import { build } from 'tsup'

/** The root of this clone. */
export const root: string = path.resolve(import.meta.dirname, '../../..')

/** Unlike `pnpm build`, this uses one process, because loading the tools takes several times as long as building a package. */
export async function buildPackages(folders: readonly string[]): Promise<void> {
  console.log(`Building ${folders.length} packages, which takes about half a minute.`)
  for (const folder of folders) {
    process.chdir(path.join(root, 'packages', folder))
    await build({ silent: true })
  }
}
