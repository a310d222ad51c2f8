import { execFile } from 'node:child_process'
import { cpSync, readdirSync } from 'node:fs'
import path from 'node:path'
import { promisify } from 'node:util'
import { copycatVersion } from '@copycat/raft/internal'
import { listReleases } from '@copycat-tooling/vitest-config/recordings'

const root = path.resolve(import.meta.dirname, '../../../..')

/** Has a folder for each release, with the files that it wrote. */
export const golden: string = path.resolve(import.meta.dirname, '../golden')

interface Checkout {
  readonly version: string
  /** The releases whose files are recorded, oldest first. */
  readonly recorded: readonly string[]
  readonly hasChangesets: boolean
}

/** The newest release. If the checkout is that release itself, it is the one before, as long as there is one. */
export function findPreviousRelease({ version, recorded, hasChangesets }: Checkout = inspectCheckout()): string {
  const isCheckout = !hasChangesets && recorded.at(-1) === version
  return recorded.at(isCheckout && recorded.length > 1 ? -2 : -1)!
}

function inspectCheckout(): Checkout {
  const hasChangesets = readdirSync(path.join(root, '.changeset')).some((name) => name.endsWith('.md') && name !== 'README.md')
  return { version: copycatVersion, recorded: listReleases(golden), hasChangesets }
}

/**
 * Builds a release from the repository's history, and installs it as a user would.
 * @param directory an empty place to work in.
 * @returns a project with the release, and with the test programs that were written for its API.
 */
export async function installRelease(release: string, directory: string): Promise<string> {
  const commit = await findCommit(release)
  const clone = path.join(directory, 'clone')
  const project = path.join(directory, 'project')

  await run(root, 'git', 'clone', '--quiet', '--shared', '--no-checkout', root, clone)
  await run(clone, 'git', 'checkout', '--quiet', commit)
  await run(clone, 'npm', 'run', 'install-into', project)

  cpSync(path.join(clone, 'packages/all/test/open/programs'), project, { recursive: true })
  return project
}

/** Finds the commit that added the release's golden files. Tags won't do, because forks often lack them. */
async function findCommit(release: string): Promise<string> {
  // In a shallow clone, the oldest commit seems to add every file, so the checkout would be tested against itself.
  const isShallow = await run(root, 'git', 'rev-parse', '--is-shallow-repository').catch(() => 'unknown')
  if (isShallow !== 'false')
    throw new Error(`Building ${release} needs the repository's history. Use a full clone, or run \`git fetch --unshallow\`.`)

  const file = path.join(golden, release, 'backup.snap')
  const commit = await run(root, 'git', 'log', '--max-count=1', '--diff-filter=A', '--no-renames', '--format=%H', '--', file)
  if (commit === '') throw new Error(`No commit has added the golden files of ${release}. Commit them first.`)

  return commit
}

async function run(cwd: string, program: string, ...args: string[]): Promise<string> {
  // pnpm tells its children not to install missing dependencies, but the clone has none yet.
  const env = { ...process.env, pnpm_config_verify_deps_before_run: undefined }

  const { stdout } = await promisify(execFile)(program, args, { cwd, env })
  return stdout.trim()
}
