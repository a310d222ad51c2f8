import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { Manifest } from '../src/workspace.ts'

/** The folders of all packages of this repository that are installed with this one. */
function installedWith(folder: string): string[] {
  const manifest = JSON.parse(
    readFileSync(new URL(`../../../packages/${folder}/package.json`, import.meta.url), 'utf8'),
  ) as Manifest
  const own = Object.keys(manifest.dependencies ?? {}).filter((name) => name.startsWith('@copycat/'))
  return [folder, ...own.flatMap((name) => installedWith(name.slice('@copycat/'.length)))]
}

it('a client with all resources and transports installs no package that only servers run', () => {
  const resources = ['define-resource', 'resources-atomic', 'resources-collections', 'resources-coordination', 'resources-jobs']
  const chosen = [...resources, 'transport-tcp', 'transport-ws']

  const others = new Set(chosen.flatMap(installedWith).filter((folder) => !chosen.includes(folder)))

  expect(others).toEqual(
    new Set([
      'buffer',
      'client',
      'core',
      'defined-state',
      'kit',
      'protocol',
      'raft-types',
      'serializer',
      'state-machine',
      'transport',
      'transport-stream',
      'utils',
    ]),
  )
})
