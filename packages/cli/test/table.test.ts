import { describe, expect, it } from 'vitest'
import { columnsOf } from '../src/input.ts'
import { bytesText, durationText } from '../src/quantities.ts'
import { paragraph, table } from '../src/table.ts'

describe('table', () => {
  it('never shortens a number', () => {
    expect(table(['SESSION', 'WHAT'], [[2 ** 51, 'a rather long text']], 26)).toContain('2251799813685248  a rathe…')
  })

  it('shortens the longest texts only as far as the line is too long', () => {
    const rows = [[1, 'copycat-1.copycat.default.svc.cluster.local:5001', 'leader']]

    expect(table(['ID', 'ADDRESS', 'STATE'], rows, 40)).toBe(
      `ID  ADDRESS                       STATE\n 1  copycat-1.copycat.default.s…  leader\n`,
    )
    expect(table(['ID', 'ADDRESS', 'STATE'], rows)).toContain('cluster.local:5001  leader')
  })
})

describe('paragraph', () => {
  it('breaks lines between words', () => {
    expect(paragraph('one two three', '- ', 9)).toBe('- one two\n  three\n')
    expect(paragraph('one two three')).toBe('one two three\n')
    expect(paragraph('immeasurable one', '- ', 9)).toBe('- immeasurable\n  one\n')
  })
})

describe('quantities', () => {
  it('are rounded for people', () => {
    expect([0, 1023, 1024, 1_572_864, 2 ** 40 * 500].map(bytesText)).toEqual(['0 B', '1023 B', '1.0 KiB', '1.5 MiB', '500 TiB'])
    expect([0, 999, 1000, 59_999, 7_200_000, 90_000_000].map(durationText)).toEqual([
      '0 ms',
      '999 ms',
      '1 s',
      '59 s',
      '2 h',
      '1 d',
    ])
  })
})

describe('columnsOf', () => {
  it('assumes a default width if the terminal reports none', () => {
    expect(columnsOf({ isTTY: true, columns: 0 })).toBe(80)
    expect(columnsOf({ isTTY: true, columns: 120 })).toBe(120)
    expect(columnsOf({})).toBeUndefined()
  })
})
