import path from 'node:path'
import { buildPackages, root } from './build-packages.ts'
import { installedIn, installInto, ProjectError } from './project.ts'

// Builds packages from this clone, and installs them in a project: for versions that the registry does not have.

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
  try {
    const manager = await installInto(root, project, wanted, buildPackages)
    console.log(
      `Installed ${wanted.join(', ')} in ${project}.`,
      `Keep its vendor directory, because ${manager} installs from there.`,
    )
  } catch (error) {
    if (!(error instanceof ProjectError)) throw error
    console.error(error.message)
    process.exitCode = 1
  }
}
