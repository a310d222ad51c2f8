import { spawn } from 'node:child_process'
import { once } from 'node:events'
import path from 'node:path'
import { createInterface } from 'node:readline'
import { filtersOf, installedIn, installInto, withDependencies } from './tarballs.ts'

// Builds packages from this clone, and installs them in a project: for versions that the registry does not have.

const root = path.resolve(import.meta.dirname, '../../..')

/** Counts the packages as their builds begin. @throws (rejects) {Error} with all that turbo has printed, if a build fails. */
async function build(folders: readonly string[]): Promise<void> {
  const args = ['run', 'build', ...filtersOf(folders), '--output-logs=full', '--log-order=stream', '--no-color']
  const turbo = spawn('turbo', args, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] })
  const lines: string[] = []
  const begun = new Set<string>()
  createInterface({ input: turbo.stdout }).on('line', (line) => {
    lines.push(line)
    const name = /^(@copycat\/[\w.-]+):build:/.exec(line)?.[1]
    if (name !== undefined && !begun.has(name)) console.log(`${begun.add(name).size} of ${folders.length}: ${name}`)
  })
  await once(turbo, 'close')
  if (turbo.exitCode !== 0) throw new Error(`the build has failed:\n${lines.join('\n')}`)
}

const [target, ...names] = process.argv.slice(2)
const project = path.resolve(root, target ?? '.')
if (`${project}${path.sep}`.startsWith(`${root}${path.sep}`)) {
  console.error('Name the folder of your project, outside of this clone: npm run install-into ../shop [PACKAGE...]')
  process.exitCode = 1
} else {
  // All packages of a project must come from one build.
  const named = new Set([...installedIn(project), ...names.map((name) => name.replace(/^(@copycat\/)?/, '@copycat/'))])
  if (named.size === 0) named.add('@copycat/all')
  // The `copycat` command depends on `all`, so `all` cannot bring it along as a dependency.
  if (named.has('@copycat/all')) named.add('@copycat/cli')
  const wanted = [...named]
  const folders = withDependencies(root, wanted)
  console.log(`Building ${folders.length} packages. The first time, that takes about two minutes on two idle cores.`)
  await build(folders)
  installInto(root, project, wanted)
  console.log(`${project} has ${wanted.join(', ')} now. Keep its folder vendor: npm installs from there.`)
}
