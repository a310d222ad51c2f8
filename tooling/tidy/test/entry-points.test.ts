import { describe, expect, it } from 'vitest'
import { checkEntryPoints, withEntryPoints } from '../src/entry-points.ts'
import { plantedWorkspace } from './planted.ts'

const text = (manifest: object): string => `${JSON.stringify(manifest, null, 2)}\n`

const sources = {
  '.': { '@copycat/source': './src/index.ts' },
  './file': { '@copycat/source': './src/file/index.ts' },
  './instruments': { '@copycat/source': './src/instruments.ts' },
  './package.json': './package.json',
}

describe('withEntryPoints', () => {
  const manifest = JSON.parse(
    withEntryPoints(text({ name: 'one', exports: sources, publishConfig: { access: 'public' }, files: ['dist'] })),
  ) as Record<string, Record<string, unknown>>

  it('offers the ES module before the CommonJS file, so that one process loads one copy', () => {
    const module = { types: './dist/file.d.ts', default: './dist/file.js' }
    expect(Object.entries(manifest['exports']!['./file'] as object)).toEqual([
      ['@copycat/source', './src/file/index.ts'],
      ['module-sync', module],
      ['require', { types: './dist/file.d.cts', default: './dist/file.cjs' }],
      ['default', module],
    ])
  })

  it('names no built files for the instruments of the simulator', () => {
    expect(manifest['exports']!['./instruments']).toEqual(sources['./instruments'])
  })

  it('shows compilers that do not know exports where the types are', () => {
    expect(manifest).toMatchObject({
      main: './dist/index.cjs',
      types: './dist/index.d.cts',
    })
  })
})

describe('checkEntryPoints', () => {
  const found = (manifest: string): number =>
    checkEntryPoints(plantedWorkspace([], [{ path: 'packages/one/package.json', text: manifest }])).length

  it('finds a package.json that differs from what its sources say, also in the order of conditions', () => {
    const right = withEntryPoints(text({ name: 'one', exports: sources }))

    expect(found(right)).toBe(0)
    expect(found(right.replace('./dist/file.cjs', './dist/files.cjs'))).toBe(1)
    expect(found(right.replaceAll('"module-sync"', '"import"'))).toBe(1)
  })
})
