import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findLocalDirectory, localDirectoryOf } from '../src/environment/local-directory.ts'

type Files = Readonly<Record<string, string>>

const newPath = temporaryFiles()

beforeEach(() => {
  vi.stubEnv('XDG_DATA_HOME', newPath())
  return () => void vi.unstubAllEnvs()
})

/** Stands for a folder in which `copycat dev` has run. */
const cluster = 'has a cluster'

/** A new folder with these files. A name that ends with a slash is a folder. */
async function folderWith(files: Files): Promise<string> {
  const path = newPath()
  mkdirSync(path)
  const root = realpathSync.native(path)

  for (const [name, text] of Object.entries(files)) {
    const path = join(root, name)
    mkdirSync(name.endsWith('/') ? path : dirname(path), { recursive: true })
    if (!name.endsWith('/')) writeFileSync(path, text)
    if (text === cluster) mkdirSync(await localDirectoryOf(resolve(path)), { recursive: true })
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

describe('outside of a workspace', { tags: 'linux' }, () => {
  it.each<[string, Files, string]>([
    ['beside the nearest package.json', { 'shop/package.json': '{}' }, 'shop'],
    ['in a subfolder that has one', { 'shop/package.json': '{}', 'shop/scripts/': cluster }, 'shop/scripts'],
    ['in the inner of two projects', { 'shop/package.json': '{}', 'package.json': '{}', './': cluster }, 'shop'],
  ])('a script finds the cluster %s', async (_where, files, expected) => {
    const root = await folderWith({ ...files, 'shop/scripts/old/': '' })

    expect(await findLocalDirectory(join(root, 'shop/scripts/old'))).toBe(await localDirectoryOf(join(root, expected)))
  })
})

describe('in a workspace', { tags: 'linux' }, () => {
  it.each<[string, Files]>([
    ['npm', npmWorkspace],
    ['pnpm', pnpmWorkspace],
    ['pnpm, without a package.json', { 'pnpm-workspace.yaml': '' }],
    ['Yarn or Bun, with an object', { 'package.json': '{ "workspaces": { "packages": ["apps/*"] } }' }],
    ['npm, with a byte order mark', { 'package.json': '\uFEFF{ "workspaces": ["apps/*"] }' }],
  ])('of %s, every folder has the cluster at the root', async (_manager, files) => {
    const root = await folderWith({ ...files, ...web, '.git/': '' })

    for (const folder of ['.', 'apps', 'apps/web', 'apps/web/scripts'])
      expect(await findLocalDirectory(join(root, folder)), folder).toBe(await localDirectoryOf(root))
  })

  it.each<[string, Files, string]>([
    ['keeps the cluster that it has', { 'apps/web/': cluster, './': cluster }, 'apps/web'],
    [
      'shares its own cluster with a package inside it',
      { 'apps/web/': cluster, 'apps/web/scripts/package.json': '{}' },
      'apps/web',
    ],
    ['belongs to the nearest workspace', { 'apps/pnpm-workspace.yaml': '' }, 'apps'],
    ['is no workspace for having `nohoist`', { 'apps/web/package.json': '{ "workspaces": { "nohoist": ["**"] } }' }, '.'],
    ['stays in its own repository', { 'apps/web/.git/': '' }, 'apps/web'],
    ['stays in its worktree', { 'apps/.git': 'gitdir: elsewhere' }, 'apps/web'],
    ['looks past a manifest that is not JSON', { 'apps/package.json': '{ "workspaces": [' }, '.'],
    ['looks past a manifest that is null', { 'apps/package.json': 'null' }, '.'],
    ['looks past a manifest that cannot be read', { 'apps/package.json/': '' }, '.'],
  ])('a package %s', async (_claim, files, expected) => {
    const root = await folderWith({ ...npmWorkspace, ...web, ...files })

    expect(await findLocalDirectory(join(root, 'apps/web/scripts'))).toBe(await localDirectoryOf(join(root, expected)))
  })
})

describe('the home directory', { tags: 'linux' }, () => {
  it.each(['.', 'apps'])('at %j ends the search for a workspace', async (home) => {
    const root = await folderWith({ ...pnpmWorkspace, ...web, './': cluster })
    stubHome(() => join(root, home))

    expect(await findLocalDirectory(join(root, 'apps/web'))).toBe(await localDirectoryOf(join(root, 'apps/web')))
  })

  it('is recognized behind a link', async () => {
    const root = await folderWith({ ...npmWorkspace, ...web })
    const link = newPath()
    symlinkSync(root, link)
    stubHome(() => link)

    expect(await findLocalDirectory(join(root, 'apps/web'))).toBe(await localDirectoryOf(join(root, 'apps/web')))
  })

  it('may be missing', async () => {
    const root = await folderWith({ ...npmWorkspace, ...web })
    stubHome(() => {
      throw new Error('A system error occurred: uv_os_homedir returned ENOENT (no such file or directory)')
    })

    expect(await findLocalDirectory(join(root, 'apps/web'))).toBe(await localDirectoryOf(root))
  })
})
