import { describe, expect, it } from 'vitest'
import { summarize } from '../src/breadth/meter.ts'
import { formatReport, type Measurement } from '../src/breadth/report.ts'

function row(name: string, changes: Partial<Measurement>): Measurement {
  const cost = { cpu: 1, stall: 1 }
  return { name, size: 100, isScan: false, small: cost, large: cost, peer: cost, ...changes }
}

describe('the breadth benchmark', () => {
  it('lists the row that is furthest above a limit first, and judges a scan by its cost for each item', () => {
    const lines = formatReport([
      row('scan', { isScan: true, large: { cpu: 10, stall: 1 }, peer: undefined }),
      row('grows', { large: { cpu: 3, stall: 1 } }),
      row('stalls', { large: { cpu: 1, stall: 900 } }),
      row('costly', { peer: { cpu: 0.1, stall: 1 } }),
    ])

    expect(lines.slice(1, 5).map((line) => line.split(' ')[0])).toEqual(['stalls', 'costly', 'grows', 'scan'])
    expect(lines.slice(-2)).toEqual([
      '4 rows: 1 grow more than 2 times, 1 stall for over 100 ms.',
      '3 have a peer: the median is 3.00 times its CPU time, 1 are above 5.',
    ])
  })

  it('takes the cheapest round, and the longest stall that two rounds have', () => {
    const rounds = [3, 1, 2].map((cpu) => ({ cpu, stall: 10 * cpu }))

    expect(summarize(rounds)).toEqual({ cpu: 1, stall: 20 })
  })
})
