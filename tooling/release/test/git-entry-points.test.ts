import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { execaSync } from 'execa'
import { build } from 'tsup'
import { describe, expect, it } from 'vitest'
import { writeEntryPoints } from '../src/git-entry-points.ts'

const newPath = temporaryFiles()
const repository = path.resolve(import.meta.dirname, '../../..')
const command = 'tooling/release/src/git-command.js'

/** A project with what npm installs from the Git URL if it runs no scripts. */
function unbuiltProject(): { project: string; installed: string } {
  const project = newPath()
  const installed = path.join(project, 'node_modules/@copycat/all')
  for (const file of ['package.json', command]) cpSync(path.join(repository, file), path.join(installed, file))

  return { project, installed }
}

/** The same after a build, with small stand-ins for our packages. */
function builtProject(): string {
  const { project, installed } = unbuiltProject()
  const packages = {
    all: { '.': "export const name = 'all'", './replica-thread': "console.log('thread')" },
    raft: { './recovery': "export const name = 'recovery'" },
  }

  for (const [name, sources] of Object.entries(packages)) {
    const folder = path.join(installed, 'dist/node_modules/@copycat', name)
    const exports = Object.fromEntries(Object.keys(sources).map((subpath, index) => [subpath, `./${index}.mjs`]))

    mkdirSync(folder, { recursive: true })
    writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ exports, sideEffects: false }))
    for (const [index, source] of Object.values(sources).entries()) writeFileSync(path.join(folder, `${index}.mjs`), source)
  }

  writeEntryPoints(installed)
  return project
}

function node(cwd: string, ...args: string[]): string {
  return execaSync(process.execPath, args, { cwd, all: true, reject: false }).all
}

describe('the package from a Git URL', () => {
  it.each([
    ['@copycat/all', 'all'],
    ['@copycat/all/raft/recovery', 'recovery'],
  ])('exports %s', (specifier, name) => {
    expect(node(builtProject(), '--eval', `import { name } from '${specifier}'; console.log(name)`)).toBe(name)
  })

  it('has a thread that survives bundling', async () => {
    const project = builtProject()
    const entry = path.join(project, 'node_modules/@copycat/all/dist/replica-thread.js')
    await build({ entry: { thread: entry }, outDir: project, format: 'cjs', noExternal: [/./], config: false, silent: true })

    expect(node(project, 'thread.cjs')).toBe('thread')
  })

  it.each([
    ['an import', ['--eval', "import { openCopycat } from '@copycat/all'"]],
    ['a require', ['--eval', "require('@copycat/all/testing')"]],
    ['the command', [`node_modules/@copycat/all/${command}`]],
  ])('explains %s if it was installed without scripts', (_what, args) => {
    expect(node(unbuiltProject().project, ...args)).toContain('npm ran no scripts')
  })
})
