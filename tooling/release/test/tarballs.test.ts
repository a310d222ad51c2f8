import { createRequire } from 'node:module'
import path from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { withDependencies } from '../src/tarballs.ts'

const root = path.resolve(import.meta.dirname, '../../..')
const { hooks } = createRequire(import.meta.url)(path.join(root, '.pnpmfile.cjs')) as {
  hooks: { beforePacking(manifest: object): Record<string, unknown> }
}

it('a package comes with all packages of Copycat that it needs, also through others', () => {
  expect(withDependencies(root, ['@copycat/transport-ws', 'buffer-mapped'])).toEqual(
    expect.arrayContaining(['buffer', 'buffer-mapped', 'transport', 'transport-ws', 'utils']),
  )
  expect(withDependencies(root, ['client'])).not.toContain('raft')
})

it('a name that no package has is refused', () => {
  expect(() => withDependencies(root, ['everything'])).toThrow('there is no package @copycat/everything')
})

it('a packed package asks for peers of its own version, and leaves the ranges of other libraries', () => {
  const peerDependencies = { '@copycat/transport-ws': '>=0.0.0', bullmq: '^6.0.0' }
  expect(hooks.beforePacking({ name: '@copycat/all', version: '0.4.1', peerDependencies })['peerDependencies']).toEqual({
    '@copycat/transport-ws': '^0.4.1',
    bullmq: '^6.0.0',
  })
})

it('a package that a workflow packs names the repository of that workflow', () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('GITHUB_SERVER_URL', 'https://example.org').stubEnv('GITHUB_REPOSITORY', 'owner/copycat')

  expect(hooks.beforePacking({ name: '@copycat/all' })).toMatchObject({
    repository: { url: 'git+https://example.org/owner/copycat.git', directory: 'packages/all' },
  })
})
