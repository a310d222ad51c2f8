import { describe, expect, it } from 'vitest'
import { checkFolderCycles } from '../src/cycles.ts'
import { plantedPackage, plantedWorkspace } from './planted.ts'

type Needs = Readonly<Record<string, readonly string[]>>

describe('checkFolderCycles', () => {
  /** @param imports for each file, the files of which it imports a type. */
  const cycles = (imports: Needs): string[] => {
    const texts = Object.entries(imports).map(([file, targets]): [string, string] => [
      file,
      targets.map((target) => `import type { A } from '${target}'\n`).join(''),
    ])
    return checkFolderCycles(plantedWorkspace([plantedPackage('lower', Object.fromEntries(texts))])).map(({ place, message }) =>
      `${place} ${message}`.replaceAll('packages/lower/src/', ''),
    )
  }

  it('finds two folders that import each other, although no file is in a cycle', () => {
    expect(cycles({ 'log/a.ts': ['../member/b.ts'], 'member/c.ts': ['../log/d.ts'] })).toEqual([
      'log/ is in a cycle of folders: log/a.ts imports member/b.ts; member/c.ts imports log/d.ts',
    ])
  })

  it('finds a cycle through a file beside the folder', () => {
    expect(cycles({ 'log/a.ts': ['../state.ts'], 'state.ts': ['./log/b.ts'] })).toHaveLength(1)
  })

  it('counts what lies in the subfolders of a folder, and finds cycles among them', () => {
    expect(cycles({ 'log/files/a.ts': ['../../member/b.ts'], 'member/c.ts': ['../log/d.ts'] })).toHaveLength(1)
    expect(cycles({ 'log/x/a.ts': ['../y/b.ts'], 'log/y/c.ts': ['../x/d.ts'] })).toHaveLength(1)
  })

  it('accepts a folder that uses one file beside it and is used by another, and entry points that export from everywhere', () => {
    expect(cycles({ 'server.ts': ['./log/a.ts'], 'log/a.ts': ['../errors.ts'], 'log/index.ts': ['../server.ts'] })).toEqual([])
  })
})
