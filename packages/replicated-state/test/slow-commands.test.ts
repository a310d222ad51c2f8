import { SystemContext } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { CpuMeter } from '../src/cpu-meter.ts'
import { SlowCommands } from '../src/slow-commands.ts'

/** @param gap milliseconds between two slow runs. */
function start(gap: number): { slow: SlowCommands; lines: string[] } {
  const lines: string[] = []
  const warn = (line: string): void => void lines.push(line)
  let now = 0
  const context = { monotonic: () => (now += gap), channel: (name: string) => new SystemContext().channel(name) }
  const slow = new SlowCommands({ memberId: 1, context, logger: { warn, error: warn } }, 0)
  return { slow, lines }
}

const command = { at: 0, index: 16, commands: 1, operation: 'put', session: 1 }

describe.each([
  [0, [499], false],
  [0, [500], true],
  [0, [99, 99, 99], false],
  [0, [21, 100], false],
  [60_000, [100, 101], true],
  [60_001, [100, 101], false],
])('%i ms apart, runs of %j ms are worth a warning: %s', (gap, runs, isWarned) => {
  const expected = isWarned ? [expect.stringMatching(`at entry 16 blocked the event loop for ${runs.at(-1)} ms`)] : []

  it('of timers', () => {
    const { slow, lines } = start(gap)
    for (const millis of runs) slow.reportTimers(16, millis)

    expect(lines).toEqual(expected)
  })

  it('of one operation', () => {
    const { slow, lines } = start(gap)

    for (const millis of runs) slow.add({ ...command, millis })

    expect(lines).toEqual(expected)
    expect(slow.latest).toHaveLength(runs.length)
  })
})

it('does not warn of different operations that were slow once each', () => {
  const { slow, lines } = start(10_000)
  for (const operation of ['setMeta', 'add', 'connect']) slow.add({ ...command, operation, millis: 157 })

  expect(lines).toEqual([])
})

describe('CpuMeter', () => {
  it.each([
    ['all of a stretch in which the thread computed', 304, 300],
    ['nothing of a stretch in which it had no processor', 4, 0],
    ['no more than the stretch, although other threads count too', 900, 300],
    ['the whole stretch where the processor time is unknown', undefined, 300],
  ])('counts %s', (_, cpuAtEnd, used) => {
    const readings = [cpuAtEnd === undefined ? undefined : 0, cpuAtEnd]
    const meter = new CpuMeter({ cpuTime: () => readings.shift() })

    // The second stretch begins too soon for another reading.
    for (const now of [0, 4]) meter.begin(now)

    expect(meter.usedOf(304, 300)).toBe(used)
  })

  it('does not count the time in which a real thread sleeps', () => {
    const context = new SystemContext()
    const meter = new CpuMeter(context)
    const begun = context.monotonic()

    meter.begin(begun)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)
    const now = context.monotonic()

    expect(meter.usedOf(now, now - begun)).toBeLessThan(200)
  })
})
