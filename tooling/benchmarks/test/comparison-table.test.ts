import { expect, it } from 'vitest'
import { ratioTableOf, tableOf } from '../src/comparison/table.ts'

it('the table shows medians and spreads with two digits, marks the best of each line, and has gaps where none were taken', () => {
  const table = tableOf(
    ['a', 'b', 'c'],
    [
      { title: 'writes', best: 'highest', figures: [[99_000, 1_234, 5], [45_678], []] },
      { title: 'outage', best: 'lowest', figures: [[], [7.4], [812, 790]] },
      { title: 'alone', best: 'highest', figures: [[20], [], []] },
    ],
  )

  expect(table.split('\n')).toEqual([
    '| median (minimum to maximum) | a | b | c |',
    '| --- | --: | --: | --: |',
    '| writes | 1,200 (5 to 99,000) | **46,000** | – |',
    '| outage | – | **7** | 800 (790 to 810) |',
    '| alone | 20 | – | – |',
  ])
})

it('a ratio is taken within each turn, so that a drift of the machine cancels out', () => {
  const table = ratioTableOf(
    ['a', 'b', 'c'],
    [
      { title: 'writes', best: 'highest', figures: [[20, 210, 1_900], [10, 100, 1_000], []] },
      { title: 'outage', best: 'lowest', figures: [[1], [], [4]] },
    ],
  )

  expect(table.split('\n')).toEqual([
    '| a | ÷ b | ÷ c |',
    '| --- | --: | --: |',
    '| writes | 2.00 (1.90 to 2.10) | – |',
    '| outage, lower is better | – | 0.25 |',
  ])
})
