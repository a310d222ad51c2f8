import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { buildPackages, root } from './build-packages.ts'
import { writeEntryPoints } from './git-entry-points.ts'
import { installInto } from './project.ts'

// A Git URL installs one package, the repository's root. Its `dist` gets our packages as an ordinary installation, so that they
// find each other, and a member's thread finds its modules, as they do anywhere else. They can't also have their own names in the
// project: npm would link `file:` dependencies of the root, but looks for them in the registry once a package has them as peers.

/** These hold the global registers of metrics, which we must share with the application. The root depends on them instead. */
const sharedScopes = ['@prometheus-io', '@opentelemetry']

const isBundled = (name: string): boolean => !name.startsWith('.') && !sharedScopes.includes(name)

const project = mkdtempSync(path.join(tmpdir(), 'copycat-git-'))
const dist = path.join(root, 'dist')
try {
  await installInto(root, project, ['all', 'cli', 'testing', 'transport-ws'], buildPackages)

  rmSync(dist, { recursive: true, force: true })
  cpSync(path.join(project, 'node_modules'), path.join(dist, 'node_modules'), {
    recursive: true,
    filter: (source) => isBundled(path.basename(source)),
  })
  writeEntryPoints(root)
} finally {
  rmSync(project, { recursive: true, force: true })
}
