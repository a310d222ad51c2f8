import { describe, expect, it } from 'vitest'
import { CopycatClient } from '../src/index.ts'
import { checkResourcePath, maxPathLength } from '../src/resource-path.ts'

it('CopycatClient.open names an unknown option', async () => {
  await expect(CopycatClient.open({ timeOut: 5 } as never)).rejects.toMatchObject({ option: 'timeOut' })
})

describe('the path of a resource', () => {
  it.each(['/', '/a/b', '/é😀', '/'.repeat(maxPathLength)])('is valid in case %#', (path) => {
    expect(() => checkResourcePath(path)).not.toThrow()
  })

  it.each(['', 'a', '/\ud800', '/'.repeat(maxPathLength + 1), undefined, 1])('is rejected in case %#', (path) => {
    expect(() => checkResourcePath(path)).toThrow(expect.objectContaining({ code: 'COPYCAT_CONFIGURATION', option: 'path' }))
  })
})
