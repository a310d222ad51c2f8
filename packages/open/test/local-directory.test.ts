import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { dirname, join, relative, resolve } from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { assert, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { defaultDirectoryOf, localDirectoryOf } from '../src/environment/data-folder.ts'
import { findLocalDirectory } from '../src/environment/local-directory.ts'
import { placementOf } from '../src/environment/placement.ts'
import { readSettings } from '../src/environment/settings.ts'

type Files = Readonly<Record<string, string>>

const newPath = temporaryFiles()

beforeEach(() => {
  vi.stubEnv('XDG_DATA_HOME', newPath())
  return () => void vi.unstubAllEnvs()
})

/** Stands for a folder in which `copycat dev` has run. */
const cluster = 'has a cluster'

/** A new folder with these files. A name that ends with a slash is a folder. */
function folderWith(files: Files): string {
  const path = newPath()
  mkdirSync(path)
  const root = realpathSync.native(path)

  for (const [name, text] of Object.entries(files)) {
    const path = join(root, name)
    mkdirSync(name.endsWith('/') ? path : dirname(path), { recursive: true })
    if (!name.endsWith('/')) writeFileSync(path, text)
    if (text === cluster) mkdirSync(localDirectoryOf(resolve(path))!, { recursive: true })
  }

  return root
}

/** The directory that a process in this folder uses, or is told to create. */
function directoryFor(folder: string): string | undefined {
  const found = findLocalDirectory(folder)
  return found.directory ?? /create the folder (.+), or move/.exec(found.advice)?.[1]
}

function stubHome(homedir: () => string): void {
  const stub = vi.spyOn(os, 'homedir').mockImplementation(homedir)
  const user = vi.spyOn(os, 'userInfo').mockImplementation(() => ({ homedir: homedir() }) as os.UserInfo<string>)
  syncBuiltinESMExports()

  onTestFinished(() => {
    user.mockRestore()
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
  ])('a script finds the cluster %s', (_where, files, expected) => {
    const root = folderWith({ ...files, 'shop/scripts/old/': '' })

    expect(directoryFor(join(root, 'shop/scripts/old'))).toBe(localDirectoryOf(join(root, expected)))
  })
})

describe('in a workspace', { tags: 'linux' }, () => {
  it.each<[string, Files]>([
    ['npm', npmWorkspace],
    ['pnpm', pnpmWorkspace],
    ['pnpm, without a package.json', { 'pnpm-workspace.yaml': '' }],
    ['Yarn or Bun, with an object', { 'package.json': '{ "workspaces": { "packages": ["apps/*"] } }' }],
    ['npm, with a byte order mark', { 'package.json': '\uFEFF{ "workspaces": ["apps/*"] }' }],
  ])('of %s, every folder has the cluster at the root', (_manager, files) => {
    const root = folderWith({ ...files, ...web, '.git/': '' })

    for (const folder of ['.', 'apps', 'apps/web', 'apps/web/scripts'])
      expect(directoryFor(join(root, folder)), folder).toBe(localDirectoryOf(root))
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
  ])('a package %s', (_claim, files, expected) => {
    const root = folderWith({ ...npmWorkspace, ...web, ...files })

    expect(directoryFor(join(root, 'apps/web/scripts'))).toBe(localDirectoryOf(join(root, expected)))
  })
})

describe('the home directory', { tags: 'linux' }, () => {
  it.each(['.', 'apps'])('at %j ends the search for a workspace', (home) => {
    const root = folderWith({ ...pnpmWorkspace, ...web, './': cluster })
    stubHome(() => join(root, home))

    expect(directoryFor(join(root, 'apps/web'))).toBe(localDirectoryOf(join(root, 'apps/web')))
  })

  it('is recognized behind a link', () => {
    const root = folderWith({ ...npmWorkspace, ...web })
    const link = newPath()
    symlinkSync(root, link)
    stubHome(() => link)

    expect(directoryFor(join(root, 'apps/web'))).toBe(localDirectoryOf(join(root, 'apps/web')))
  })

  it('may be missing', () => {
    const root = folderWith({ ...npmWorkspace, ...web })
    stubHome(() => {
      throw new Error('A system error occurred: uv_os_homedir returned ENOENT (no such file or directory)')
    })

    expect(directoryFor(join(root, 'apps/web'))).toBe(localDirectoryOf(root))
  })
})

describe('the data folder', { tags: 'linux' }, () => {
  it.each(['', 'data', '~/.local/share'])('is the default one if XDG_DATA_HOME is %j', (value) => {
    const home = folderWith({})
    stubHome(() => home)
    vi.stubEnv('XDG_DATA_HOME', value)

    expect(localDirectoryOf('/code/shop')).toBe(join(home, '.local/share/copycat/shop-89eba2db88c4c3a7'))
  })

  it('stays at a relative XDG_DATA_HOME for a cluster that is already there', () => {
    const dataHome = folderWith({ 'copycat/shop-89eba2db88c4c3a7/': '' })
    vi.stubEnv('XDG_DATA_HOME', relative('.', dataHome))

    expect(localDirectoryOf('/code/shop')).toBe(join(dataHome, 'copycat/shop-89eba2db88c4c3a7'))
  })

  it.each<[string, () => string]>([
    ['empty', () => ''],
    ['missing', () => assert.fail('uv_os_homedir returned ENOENT')],
  ])('does not exist if the home directory is %s', (_state, homedir) => {
    stubHome(homedir)
    vi.stubEnv('XDG_DATA_HOME', '')

    expect(() => placementOf(readSettings({}, {}), { env: {} })).toThrow(/no home folder.*set COPYCAT_MEMBERS/)
  })

  it('is named if only this process has an XDG_DATA_HOME', () => {
    const root = folderWith({ ...npmWorkspace, ...web })
    stubHome(() => join(root, 'home'))
    mkdirSync(defaultDirectoryOf(join(root, 'apps/web'))!, { recursive: true })

    expect(findLocalDirectory(join(root, 'apps/web'))).toEqual({
      reason: expect.stringContaining(`is in ${root}/home/.local/share/copycat,`),
      advice: expect.not.stringContaining('copycat dev'),
    })
  })
})
