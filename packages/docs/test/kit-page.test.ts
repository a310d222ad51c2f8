import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8')

it('the page about the kit lists exactly the names that the kit exports', () => {
  const lists = read('../../kit/src/index.ts').matchAll(/^export (?:type )?\{([^}]*)\}/gm)
  const exported = [...lists].flatMap(([, list]) => list!.match(/\w+/g) ?? [])
  const firstCells = read('../manual/resources/kit.md').match(/^\| `[^|]*/gm) ?? []
  const listed = firstCells.flatMap((cell) => cell.match(/\w+/g) ?? [])

  expect(exported).toContain('RequestTable')
  expect(listed.sort()).toEqual(exported.sort())
})
