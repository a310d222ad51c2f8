import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import path from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { execaSync } from 'execa'
import { expect, it, onTestFinished, vi } from 'vitest'
import { installInto } from '../src/project.ts'

const newPath = temporaryFiles()

function folderWith(files: Readonly<Record<string, string | object>>): string {
  const folder = newPath()
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true })
    writeFileSync(path.join(folder, name), typeof content === 'string' ? content : JSON.stringify(content))
  }

  return folder
}

/** A repository whose package `all` gets this text from the package `utils`. */
function cloneWith(text: string): string {
  const common = { version: '1.0.0', exports: { '.': './index.js' } }
  return folderWith({
    'package.json': { private: true },
    'pnpm-workspace.yaml': 'packages: [packages/*]',
    '.pnpmfile.cjs': readFileSync(new URL('../../../.pnpmfile.cjs', import.meta.url), 'utf8'),
    'packages/all/package.json': { ...common, name: '@copycat/all', dependencies: { '@copycat/utils': '1.0.0' } },
    'packages/all/index.js': "module.exports = require('@copycat/utils')",
    'packages/utils/package.json': { ...common, name: '@copycat/utils' },
    'packages/utils/index.js': `module.exports = '${text}'`,
  })
}

it('a new project gets one dependency, in a folder with ordinary permissions', async () => {
  const project = newPath()
  await installInto(cloneWith('text'), project, ['all'])

  const vendor = path.join(project, 'vendor')
  const [folder] = readdirSync(vendor)
  expect(statSync(path.join(vendor, folder!)).mode).toBe(statSync(vendor).mode)
  expect(JSON.parse(readFileSync(path.join(project, 'package.json'), 'utf8'))).toEqual({
    private: true,
    type: 'module',
    dependencies: { '@copycat/all': `file:vendor/${folder}/copycat-all-1.0.0.tgz` },
  })
})

it.each([
  ['pnpm', 'pnpm-lock.yaml'],
  ['yarn', 'yarn.lock'],
])('a project whose %s is not installed stays unchanged, and its owner is told', async (manager, lockfile) => {
  const project = folderWith({ 'package.json': { name: 'shop' }, [lockfile]: '' })
  vi.stubEnv('PATH', newPath())
  onTestFinished(() => void vi.unstubAllEnvs())
  // The module reads the PATH when it is loaded.
  vi.resetModules()
  const withoutManagers = await import('../src/project.ts')

  const installing = withoutManagers.installInto(cloneWith('text'), project, ['all'])

  await expect(installing).rejects.toThrow(`Install ${manager}, and try again`)
  expect(readdirSync(project).toSorted()).toEqual(['package.json', lockfile])
})

const workspace = { 'package.json': { private: true, workspaces: ['shop'] } }

it.each([
  ['an npm project', 'npm', {}],
  ['a pnpm project', 'pnpm', { 'shop/pnpm-lock.yaml': '' }],
  ['a pnpm project whose settings are only a comment', 'pnpm', { 'shop/pnpm-workspace.yaml': '# Nothing yet.\r\n' }],
  ['a pnpm project with a blank list of overrides', 'pnpm', { 'shop/pnpm-workspace.yaml': 'overrides:\n' }],
  [
    'a project with a byte order mark',
    'pnpm',
    { 'shop/package.json': `\uFEFF{ "devEngines": { "packageManager": { "name": "pnpm" } } }` },
  ],
  ['a Yarn project', 'yarn', { 'shop/yarn.lock': '' }],
  ['a member of an npm workspace', 'npm', { ...workspace, 'package-lock.json': {} }],
  ['a member of a pnpm workspace', 'pnpm', { 'package.json': {}, 'pnpm-workspace.yaml': 'packages: [shop]' }],
  ['a member of a Yarn workspace', 'yarn', { ...workspace, 'yarn.lock': '' }],
  ['a project below a workspace that excludes it', 'npm', { 'package.json': {}, 'pnpm-workspace.yaml': 'packages: [other]' }],
])('%s is installed and updated with %s', async (_what, manager, files) => {
  const project = path.join(folderWith({ 'shop/package.json': { name: 'shop', version: '1.0.0' }, ...files }), 'shop')

  for (const text of ['first', 'second']) {
    expect(await installInto(cloneWith(text), project, ['all'])).toBe(manager)
    expect(execaSync({ cwd: project })`node --print ${"require('@copycat/all')"}`.stdout).toBe(text)
  }
  expect(readdirSync(path.join(project, 'vendor'))).toHaveLength(1)
})

/** A project for the current Yarn, which doesn't read npm's settings. */
function plugAndPlayProject(files: Readonly<Record<string, string>>): string {
  const registry = execaSync`npm config get registry`.stdout
  const settings = {
    yarnPath: createRequire(import.meta.url).resolve('@yarnpkg/cli-dist/bin/yarn.js'),
    nodeLinker: 'pnp',
    npmRegistryServer: registry,
    unsafeHttpWhitelist: [new URL(registry).hostname],
    globalFolder: newPath(),
    enableTelemetry: false,
  }

  return folderWith({ ...files, 'package.json': { private: true, type: 'module' }, 'yarn.lock': '', '.yarnrc.yml': settings })
}

it("a member's thread finds the built-in resources and transports under Plug'n'Play", { timeout: 300_000 }, async () => {
  const program = `
    import { allResources, CopycatReplica, DistributedMap, openCopycat, Storage } from '@copycat/all'
    import { WebSocketTransport } from '@copycat/transport-ws'

    const common = { thread: 'worker', logger: {} }
    const withWebSockets = {
      memberId: 1,
      members: [{ id: 1, host: '127.0.0.1', port: 0 }],
      transport: new WebSocketTransport(),
      storage: new Storage({ level: 'MEMORY' }),
      resources: allResources,
    }

    for (const copycat of [await openCopycat(common), await CopycatReplica.open({ ...common, ...withWebSockets })]) {
      const map = await copycat.create('/map', DistributedMap)
      console.log(String(await map.increment('visits')))
      await copycat.close()
    }`
  const project = plugAndPlayProject({ 'main.js': program })

  // This needs the real packages, so they must have been built.
  await installInto(path.join(import.meta.dirname, '../../..'), project, ['all', 'transport-ws'])

  expect(execaSync({ cwd: project })`yarn node main.js`.stdout).toBe('1\n1')
})
