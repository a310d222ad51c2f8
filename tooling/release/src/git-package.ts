import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { buildPackages, root } from './build-packages.ts'
import { installInto } from './project.ts'

// A Git URL installs one package, the repository's root. Its `dist` gets `all` and the `copycat` command as an ordinary
// installation, so that they find each other, and a member's thread finds its modules, as they do anywhere else.

const reexport = (name: string): string => `export * from '${name}'\n`
const required = (name: string): string => `module.exports = require('${name}')\n`

/** The files that the root's package.json names. */
const entryPoints = {
  'index.js': reexport('@copycat/all'),
  'index.cjs': required('@copycat/all'),
  'index.d.ts': reexport('@copycat/all'),
  'index.d.cts': reexport('@copycat/all'),
  'replica-thread.js': "import '@copycat/all/replica-thread'\n",
  'main.js': "#!/usr/bin/env node\nimport './node_modules/@copycat/cli/dist/main.js'\n",
}

const project = mkdtempSync(path.join(tmpdir(), 'copycat-git-'))
const dist = path.join(root, 'dist')
try {
  await installInto(root, project, ['all', 'cli'], buildPackages)

  rmSync(dist, { recursive: true, force: true })
  cpSync(path.join(project, 'node_modules'), path.join(dist, 'node_modules'), {
    recursive: true,
    filter: (source) => !path.basename(source).startsWith('.'),
  })
  for (const [name, text] of Object.entries(entryPoints)) writeFileSync(path.join(dist, name), text, { mode: 0o755 })
} finally {
  rmSync(project, { recursive: true, force: true })
}
