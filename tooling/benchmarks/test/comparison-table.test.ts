import { expect, it } from 'vitest'
import { tableOf } from '../src/comparison/table.ts'

it('the table shows medians with two digits, marks the best of each line, and leaves gaps for what was not measured', () => {
  const table = tableOf(
    ['a', 'b', 'c'],
    [
      { title: 'writes', best: 'highest', figures: [[99_000, 1_234, 5], [45_678], []] },
      { title: 'outage', best: 'lowest', figures: [[], [7.4], [812, 790]] },
      { title: 'alone', best: 'highest', figures: [[20], [], []] },
    ],
  )

  expect(table.split('\n')).toEqual([
    '|  | a | b | c |',
    '| --- | --: | --: | --: |',
    '| writes | 1,200 | **46,000** | – |',
    '| outage | – | **7** | 800 |',
    '| alone | 20 | – | – |',
  ])
})
