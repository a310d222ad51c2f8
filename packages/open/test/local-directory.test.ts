import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { dirname, join } from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { findLocalDirectory } from '../src/environment/local-directory.ts'

type Files = Readonly<Record<string, string>>

const newPath = temporaryFiles()

/** A new folder with these files. A name that ends with a slash is a folder. */
function folderWith(files: Files): string {
  const root = newPath()
  for (const [name, text] of Object.entries(files)) {
    const path = join(root, name)
    mkdirSync(name.endsWith('/') ? path : dirname(path), { recursive: true })
    if (!name.endsWith('/')) writeFileSync(path, text)
  }

  return root
}

function stubHome(homedir: () => string): void {
  const stub = vi.spyOn(os, 'homedir').mockImplementation(homedir)
  syncBuiltinESMExports()

  onTestFinished(() => {
    stub.mockRestore()
    syncBuiltinESMExports()
  })
}

const web = { 'apps/web/package.json': '{}', 'apps/web/scripts/': '' }
const npmWorkspace = { 'package.json': '{ "workspaces": ["apps/*"] }' }
const pnpmWorkspace = { 'package.json': '{}', 'pnpm-workspace.yaml': 'packages: [apps/*]' }

describe('outside of a workspace', () => {
  it.each<[string, Files, string]>([
    ['beside the nearest package.json', { 'shop/package.json': '{}' }, 'shop'],
    ['in a subfolder that has one', { 'shop/package.json': '{}', 'shop/scripts/.copycat/': '' }, 'shop/scripts'],
    ['in the inner of two projects', { 'shop/package.json': '{}', 'package.json': '{}', '.copycat/': '' }, 'shop'],
  ])('a script finds the cluster %s', (_where, files, expected) => {
    const root = folderWith({ ...files, 'shop/scripts/old/': '' })

    expect(findLocalDirectory(join(root, 'shop/scripts/old'))).toBe(join(root, expected, '.copycat'))
  })
})

describe('in a workspace', () => {
  it.each<[string, Files]>([
    ['npm', npmWorkspace],
    ['pnpm', pnpmWorkspace],
    ['pnpm, without a package.json', { 'pnpm-workspace.yaml': '' }],
    ['Yarn or Bun, with an object', { 'package.json': '{ "workspaces": { "packages": ["apps/*"] } }' }],
    ['npm, with a byte order mark', { 'package.json': '\uFEFF{ "workspaces": ["apps/*"] }' }],
  ])('of %s, every folder has the cluster at the root', (_manager, files) => {
    const root = folderWith({ ...files, ...web, '.git/': '' })

    for (const folder of ['.', 'apps', 'apps/web', 'apps/web/scripts'])
      expect(findLocalDirectory(join(root, folder)), folder).toBe(join(root, '.copycat'))
  })

  it.each<[string, Files, string]>([
    ['keeps the cluster that it has', { 'apps/web/.copycat/': '', '.copycat/': '' }, 'apps/web'],
    [
      'shares its own cluster with a package inside it',
      { 'apps/web/.copycat/': '', 'apps/web/scripts/package.json': '{}' },
      'apps/web',
    ],
    ['belongs to the nearest workspace', { 'apps/pnpm-workspace.yaml': '' }, 'apps'],
    ['is no workspace for having `nohoist`', { 'apps/web/package.json': '{ "workspaces": { "nohoist": ["**"] } }' }, '.'],
    ['stays in its own repository', { 'apps/web/.git/': '' }, 'apps/web'],
    ['stays in its worktree', { 'apps/.git': 'gitdir: elsewhere' }, 'apps/web'],
    ['looks past a manifest that is not JSON', { 'apps/package.json': '{ "workspaces": [' }, '.'],
    ['looks past a manifest that is null', { 'apps/package.json': 'null' }, '.'],
    ['looks past a manifest that cannot be read', { 'apps/package.json/': '' }, '.'],
  ])('a package %s', (_claim, files, expected) => {
    const root = folderWith({ ...npmWorkspace, ...web, ...files })

    expect(findLocalDirectory(join(root, 'apps/web/scripts'))).toBe(join(root, expected, '.copycat'))
  })
})

describe('the home directory', () => {
  it.each(['.', 'apps'])('at %j ends the search for a workspace', (home) => {
    const root = folderWith({ ...pnpmWorkspace, ...web, '.copycat/': '' })
    stubHome(() => join(root, home))

    expect(findLocalDirectory(join(root, 'apps/web'))).toBe(join(root, 'apps/web/.copycat'))
  })

  it('is recognized behind a link', { tags: 'posix' }, () => {
    const root = folderWith({ ...npmWorkspace, ...web })
    const link = newPath()
    symlinkSync(root, link)
    stubHome(() => link)

    expect(findLocalDirectory(join(root, 'apps/web'))).toBe(join(root, 'apps/web/.copycat'))
  })

  it('may be missing', () => {
    const root = folderWith({ ...npmWorkspace, ...web })
    stubHome(() => {
      throw new Error('A system error occurred: uv_os_homedir returned ENOENT (no such file or directory)')
    })

    expect(findLocalDirectory(join(root, 'apps/web'))).toBe(join(root, '.copycat'))
  })
})
