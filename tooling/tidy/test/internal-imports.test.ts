import { describe, expect, it } from 'vitest'
import { checkInternalImports } from '../src/internal-imports.ts'
import type { Package, TextFile } from '../src/workspace.ts'
import { plantedPackage, plantedWorkspace } from './planted.ts'

const text = "import type { A } from '@copycat/lower/internal'\n"

const places = (one: Package, ...files: TextFile[]): string[] =>
  checkInternalImports(plantedWorkspace([one], files)).map(({ place }) => place)

describe('checkInternalImports', () => {
  it.each(['resources-jobs', 'transport-tcp', 'keyv', 'express-session', 'socket.io-adapter', 'bullmq'])(
    'refuses an internal entry point in %s',
    (name) => {
      expect(places(plantedPackage(name, { 'a.ts': text }))).toEqual([`packages/${name}/src/a.ts`])
    },
  )

  it('refuses it in the tests of a resource', () => {
    const test = { path: 'packages/resources-jobs/test/a.test.ts', text }
    expect(places(plantedPackage('resources-jobs'), test)).toEqual([test.path])
  })

  it.each(['SECURITY.md', 'packages/upper/README.md', 'packages/docs/manual/io/index.md'])(
    'rejects it in the code of %s, but not in its prose',
    (path) => {
      expect(places(plantedPackage('upper'), { path, text: `Here's how:\n\n\`\`\`ts\n${text}\`\`\`\n` })).toEqual([path])
      expect(places(plantedPackage('upper'), { path, text: `Never ${text}` })).toEqual([])
    },
  )

  it.each(['packages/docs/manual/io/snippets/a.ts', 'packages/examples/recipes/a.mjs', 'packages/upper/examples/a.ts'])(
    'rejects it in the example %s',
    (path) => {
      expect(places(plantedPackage('upper'), { path, text })).toEqual([path])
    },
  )

  it('rejects it in the API report of a stable package, but not of an experimental one', () => {
    const report = { path: 'packages/upper/api/index.api.md', text: `\`\`\`ts\n${text}\`\`\`\n` }
    const map = { upper: { mayImport: [], browser: true, status: 'experimental' } } as const

    expect(places(plantedPackage('upper'), report)).toEqual([report.path])
    expect(checkInternalImports({ ...plantedWorkspace([], [report]), map })).toEqual([])
  })

  it('treats a building block like an internal entry point in published code', () => {
    const map = { lower: { mayImport: [], browser: true, status: 'building block' } } as const
    const sources = { 'a.ts': "import { a } from '@copycat/lower'\n" }
    const packages = [plantedPackage('keyv', sources), plantedPackage('upper', sources)]

    expect(checkInternalImports({ ...plantedWorkspace(packages), map }).map(({ place }) => place)).toEqual([
      'packages/keyv/src/a.ts',
    ])
  })

  it('allows it to other packages', () => {
    expect(places(plantedPackage('upper', { 'a.ts': text }))).toEqual([])
  })

  it('allows public entry points', () => {
    const sources = { 'a.ts': "// Not '@copycat/lower/internal'.\nimport { a } from '@copycat/lower/kit'\n" }

    expect(places(plantedPackage('upper', sources))).toEqual([])
    expect(places(plantedPackage('resources-jobs', sources))).toEqual([])
  })
})
