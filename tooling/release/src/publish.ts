import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { addressesOf, webAddressOf } from './addresses.ts'
import { pack, versionOf } from './tarballs.ts'

// Publishes every package whose version npm does not have, with a provenance statement.
// Run it after a build, and in CI, because npm accepts provenance only from there. `--dry-run` does everything but the upload.

const root = path.resolve(import.meta.dirname, '../../..')
const version = versionOf(root)
const isDryRun = process.argv.includes('--dry-run')

function pnpm(...args: readonly string[]): void {
  execFileSync('pnpm', args, { cwd: root, stdio: ['ignore', isDryRun ? 'ignore' : 'inherit', 'inherit'] })
}

/** Where the repository is on the web. A dry run also works in a clone that has no remote there. */
function webAddress(): string | undefined {
  const remote = spawnSync('git', ['remote', 'get-url', 'origin'], { cwd: root, encoding: 'utf8' }).stdout
  const address = webAddressOf(remote)
  if (address.startsWith('https://')) return address
  if (isDryRun) return undefined
  throw new Error('the remote origin of this clone must be the public repository: npm shows its address, and checks it')
}

function isPublished(folder: string): boolean {
  const { status, stdout } = spawnSync('npm', ['view', `@copycat/${folder}@${version}`, 'version'], { encoding: 'utf8' })
  return status === 0 && stdout.trim() === version
}

const web = webAddress()
const directory = mkdtempSync(path.join(tmpdir(), 'copycat-release-'))
try {
  const tarballs = pack(
    root,
    directory,
    web === undefined
      ? {}
      : {
          files: `${web}/blob/v${version}`,
          editManifest: (fields, folder) => ({ ...fields, ...addressesOf(web, `packages/${folder}`) }),
        },
  )
  for (const [folder, tarball] of tarballs) {
    if (isDryRun) pnpm('publish', tarball, '--dry-run', '--no-git-checks')
    else if (!isPublished(folder)) pnpm('publish', tarball, '--provenance', '--no-git-checks')
  }
  console.log(`${tarballs.size} packages of version ${version} ${isDryRun ? 'can be' : 'are'} published`)
} finally {
  rmSync(directory, { recursive: true })
}
