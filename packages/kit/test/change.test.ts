import { describe, expect, it } from 'vitest'
import { publishedChange, writtenChange } from '../src/change.ts'

const text = (megabytes: number): string => 'v'.repeat(megabytes * 1024 * 1024)

describe('publishedChange', () => {
  it.each([
    ['has the previous value if both fit into an event', 2, 1, 1024 * 1024],
    ['leaves out a previous value that does not fit beside the new one', 3, 2, null],
    ['has no previous value if there was none, however large the new one is', 8, undefined, undefined],
  ])('%s', (_, value, previous, expected) => {
    const before = previous === undefined ? undefined : text(previous)

    const [, , , after, published] = publishedChange(writtenChange(7, 'k', text(value), before))

    expect(after?.length).toBe(value * 1024 * 1024)
    expect(published === null ? null : published?.length).toEqual(expected)
  })

  it('leaves out a large value that was removed', () => {
    const change = { type: 'delete', version: 7, key: 'k', value: undefined, previous: text(5) } as const
    expect(publishedChange(change)).toEqual(['delete', 7, Uint8Array.of(107), undefined, null])
  })
})
