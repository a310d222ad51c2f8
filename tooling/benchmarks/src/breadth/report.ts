import { ascending, middle } from '../median.ts'
import { align } from '../table.ts'
import type { Cost } from './meter.ts'

/** The large subject has so many times the items of the small one. */
export const sizeFactor = 10

const limits = { growth: 2, ratio: 5, stall: 100 }

export interface Measurement {
  readonly name: string
  /** The number of items of the large subject. */
  readonly size: number
  /** Whether the call must handle every item, so that its growth is that of the cost for each item. */
  readonly isScan: boolean
  readonly small: Cost
  readonly large: Cost
  /** The counterpart, at the large size. */
  readonly peer: Cost | undefined
}

function figuresOf({ isScan, small, large, peer }: Measurement): { growth: number; ratio: number | undefined; stall: number } {
  return {
    growth: large.cpu / small.cpu / (isScan ? sizeFactor : 1),
    ratio: peer && large.cpu / peer.cpu,
    stall: large.stall,
  }
}

/** The largest share that a figure has of its limit. */
export function severityOf(measurement: Measurement): number {
  const { growth, ratio = 0, stall } = figuresOf(measurement)
  return Math.max(growth / limits.growth, ratio / limits.ratio, stall / limits.stall)
}

function micros(cost: Cost | undefined): string {
  return cost === undefined ? '' : (1_000 * cost.cpu).toFixed(cost.cpu < 0.01 ? 1 : 0)
}

export function fieldsOf(measurement: Measurement): string[] {
  const { name, size, isScan, small, large, peer } = measurement
  const { growth, ratio, stall } = figuresOf(measurement)
  const costs = [micros(small), micros(large), growth.toFixed(1), micros(peer), ratio?.toFixed(1) ?? '', stall.toFixed(0)]
  return [isScan ? `${name} *` : name, String(size), ...costs]
}

/** A table with the worst row first, and a summary. */
export function formatReport(measurements: readonly Measurement[]): string[] {
  const header = ['operation', 'items', 'small, µs', 'large, µs', 'growth', 'peer, µs', '÷ peer', 'stall, ms']
  const lines = measurements.toSorted((a, b) => severityOf(b) - severityOf(a)).map(fieldsOf)

  const figures = measurements.map(figuresOf)
  const ratios = ascending(figures.flatMap(({ ratio }) => ratio ?? []))
  const above = (figure: keyof typeof limits): number => figures.filter((each) => (each[figure] ?? 0) > limits[figure]).length

  const { growth, ratio, stall } = limits
  const growing = `${above('growth')} grow more than ${growth} times`
  const summary = [`${figures.length} rows: ${growing}, ${above('stall')} stall for over ${stall} ms.`]
  if (ratios.length > 0) {
    const median = `the median is ${middle(ratios).toFixed(2)} times its CPU time`
    summary.push(`${ratios.length} have a peer: ${median}, ${above('ratio')} are above ${ratio}.`)
  }

  return [...align([header, ...lines]), '', '* handles every item, so its growth is that of the cost for each item.', ...summary]
}
