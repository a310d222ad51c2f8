import path from 'node:path'
import { buildPackages } from './build-packages.ts'
import { installedIn, installInto, withDependencies } from './tarballs.ts'

// Builds packages from this clone, and installs them in a project: for versions that the registry does not have.

const root = path.resolve(import.meta.dirname, '../../..')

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
  console.log(`Building ${folders.length} packages, which takes about a minute.`)
  await buildPackages(root, folders)
  installInto(root, project, wanted)
  console.log(`${project} has ${wanted.join(', ')} now. Keep its folder vendor: npm installs from there.`)
}
