import { readFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { addToGolden } from '@copycat-tooling/vitest-config/golden'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it } from 'vitest'

const newPath = temporaryFiles()

function update(recorded: unknown, current: unknown): unknown {
  const file = pathToFileURL(newPath())
  addToGolden(file, recorded)
  addToGolden(file, current)

  return JSON.parse(readFileSync(file, 'utf8'))
}

describe('updating a golden file', () => {
  it('adds new samples, and keeps those that the code has changed or dropped', () => {
    const recorded = { results: { changed: '01', dropped: '02', empty: null }, snapshots: { map: ['03'] } }
    const current = { results: { changed: 'ff', empty: 'ff', added: '04' }, snapshots: { map: ['03', 'ff'] } }

    const updated = update(recorded, current)

    expect(updated).toEqual({ ...recorded, results: { ...recorded.results, added: '04' } })
  })

  it('only appends to a list of samples', () => {
    expect(update(['a', 'b'], ['changed', 'b', 'c'])).toEqual(['a', 'b', 'c'])
    expect(update(['a', 'b'], ['a'])).toEqual(['a', 'b'])
  })
})
