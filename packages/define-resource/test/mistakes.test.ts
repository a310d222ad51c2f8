import { describe, expect, it } from 'vitest'
import type { TimerOptions } from '../src/context-types.ts'
import { defineResource } from '../src/index.ts'
import { Machine } from './machines.ts'

const now = Date.UTC(2030, 0, 1)

const Lab = defineResource({
  name: 'lab',
  state: { used: 0 },
  errors: ['FULL'],
  timers: { ring: () => {} },
  commands: {
    set: (c, options: TimerOptions) => c.timers.ring.set('key', options),
    catchFailure(c) {
      try {
        c.state.used += 1
        return c.fail('FULL')
      } catch {
        return 'skipped'
      }
    },
  },
  queries: { used: (c) => c.state.used },
})

it('a failure that the handler catches still fails the call, and only that one', () => {
  const machine = new Machine(Lab)

  expect(() => machine.command('catchFailure')).toThrow(expect.objectContaining({ code: 'FULL' }) as Error)
  expect(machine.query('used')).toBe(0)
})

describe('a timer', () => {
  function setTimer(options: object): void {
    const machine = new Machine(Lab)
    machine.cluster.setTimeOfDay(now)
    machine.command('set', options)
  }

  it.each([
    [{ at: now / 1_000 + 3_600 }, /not seconds/],
    [{ at: 60_000 }, /not a duration/],
    [{ after: now + 60_000 }, /not a date/],
    [{ after: 5, orSessionEnds: true }, /unknown option/],
  ])('is refused with %j', (options, message) => {
    expect(() => setTimer(options)).toThrow(message)
  })

  it.each([
    { at: 0 },
    { at: now - 1e11 },
    { at: new Date(now + 1) },
    { after: -5 },
    { after: 3e11 },
    { after: Math.round(now / 31_536e6) * 31_536e6 },
    { after: 5, orSessionEnd: null },
  ])('is set with %j', (options) => {
    expect(() => setTimer(options)).not.toThrow()
  })
})
