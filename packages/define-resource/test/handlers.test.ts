import { runInNewContext } from 'node:vm'
import { DeterminismGuard, StateMachineExecutor } from '@copycat/executor'
import { HaltError, runToEnd } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { type CommandContext, defineResource, event, type Table, table } from '../src/index.ts'
import { Machine, thrownBy } from './machines.ts'

type Context = CommandContext<{ n: number; box: { list: number[] }; rows: Table<unknown> }, 'NO', { note: unknown }, 'ring'>

/** A resource whose command, query and timer run the same function. The command changes a bit of everything first. */
function machineOf(run: (c: Context) => unknown): Machine {
  return new Machine(
    defineResource({
      name: 'lab',
      state: { n: 0, box: { list: [1] }, rows: table<unknown>() },
      events: { note: event<unknown>() },
      errors: ['NO'],
      timers: { ring: (c): void => void run(c) },
      commands: {
        fill: (c, rows: Record<string, unknown>) => Object.entries(rows).forEach(([key, value]) => c.state.rows.set(key, value)),
        ringSoon: (c) => c.timers.ring.set('soon', { after: 10 }),
        run: (c): unknown => run(c),
        free: (c): unknown => run(c),
        changeAndRun(c): unknown {
          c.state.n += 1
          c.state.n += 1
          c.state.rows.set('new', 1)
          c.state.rows.delete('old')
          c.timers.ring.set('new', { after: 1 })
          c.timers.ring.cancel('soon')
          return run(c)
        },
      },
      queries: { ask: (c): unknown => run(c as Context), rows: (c) => Object.fromEntries(c.state.rows.entries()) },
      allowedOverQuota: ['free'],
    }),
  )
}

it('awkward values and keys are the same after a restart from a snapshot, and still frozen', () => {
  const rows: unknown = JSON.parse(
    '{"__proto__": {"__proto__": [1], "valueOf": 0}, "\\ufeffkey": "\\ufeff\\ud83d", "keys": {"b": -0, "\\udc00": 1, "2": 2}}',
  )
  const machine = machineOf((c) => (c.state.rows.get('__proto__') as { __proto__: number[] }).__proto__.push(2))
  machine.command('fill', rows)
  const hash = machine.executor.stateHash()
  machine.restart()
  expect([JSON.stringify(machine.query('rows')), machine.executor.stateHash()]).toEqual([
    JSON.stringify(Object.fromEntries(Object.entries(rows as object).sort(([a], [b]) => (a < b ? -1 : 1)))),
    hash,
  ])
  expect(thrownBy(() => machine.command('run'))).toMatchObject({ message: expect.stringContaining('not extensible') as unknown })
})

it('a command and a query can return the whole state, if it has no table', () => {
  const machine = new Machine(
    defineResource({
      name: 'whole',
      state: { n: 0 },
      commands: { add: (c) => ((c.state.n += 1), c.state) },
      queries: { read: (c) => ({ state: c.state }) },
    }),
  )
  expect([machine.command('add'), machine.query('read')]).toEqual([{ n: 1 }, { state: { n: 1 } }])
})

it('a table can be converted to a string, as some versions of Node.js do to log it', () => {
  expect(machineOf((c) => ''.concat(c.state.rows as never)).command('run')).toBe('[object Object]')
})

const recurse = (): number => recurse() + 1
const wide = (depth: number, part: unknown = 0): unknown => (depth === 0 ? part : wide(depth - 1, [part, part]))

describe('a command that makes a mistake', () => {
  it.each<[string, (c: Context) => unknown, RegExp, string?]>([
    ['a bug', (c) => (c.state.rows.get('none') as { x: 1 }).x, /TypeError/],
    [
      'an error with a code',
      () => {
        throw Object.assign(new Error('mine'), { code: 'MINE' })
      },
      /mine/,
      'MINE',
    ],
    ['a change in place', (c) => (c.state.box.list as number[]).push(2), /not extensible.*frozen: replace/],
    ['an assignment in place', (c) => Object.assign(c.state.box, { list: [] }), /read only.*frozen: replace/],
    ['a class', (c) => (c.state.box = new URL('a:b') as never), /: state\.box must be plain data.*instance of URL/],
    [
      'a Map',
      (c) => c.state.rows.set('a', { m: new Map() }),
      /a row of state\.rows must be plain data.*holds an instance of Map/,
    ],
    ['NaN', (c) => (c.state.n += Number(undefined)), /NaN/],
    ['a row that is undefined', (c) => c.state.rows.set('a', undefined), /delete it instead/],
    ['a function as result', () => () => 1, /holds a function/],
    ['a symbol as event', (c) => c.emit('note', Symbol()), /holds a symbol/],
    ['an unknown event', (c) => c.emit('nose' as 'note', 1), /not in the events/],
    ['an unknown code', (c) => c.fail('ON' as 'NO'), /not in the errors/],
    ['too much data in an error', (c) => c.fail('NO', 'no', 'x'.repeat(3_000)), /at most 2048 bytes/],
    ['an await', async (c) => void (await Promise.resolve(), (c.state.n += 1)), /changeAndRun has returned a promise/],
    ['an unknown field', (c) => Object.assign(c.state, { m: 1 }), /not extensible/],
    ['half a character as key', (c) => c.state.rows.set('😀'.slice(1), 1), /well-formed/],
    ['a row read as a property', (c) => Reflect.get(c.state.rows, 'old') as unknown, /rows is a table, not an object: use/],
    ['a row written as a property', (c) => Object.assign(c.state.rows, { a: 1 }), /rows is a table/],
    ['a row deleted as a property', (c) => Reflect.deleteProperty(c.state.rows, 'old'), /rows is a table/],
    ['the operator in on a table', (c) => 'old' in c.state.rows, /rows is a table/],
    ['Object.hasOwn on a table', (c) => Object.hasOwn(c.state.rows, 'old'), /rows is a table/],
    ['Object.keys of a table', (c) => Object.keys(c.state.rows), /rows is a table/],
    ['a table as result', (c) => c.state, /rows is a table/],
    ['a number as key', (c) => c.state.rows.set(7 as never, 1), /but is number/],
    ['a timer without a time', (c) => c.timers.ring.set('a', { after: NaN }), /finite number/],
    [
      'an endless loop of writes',
      (c) => {
        for (;;) c.state.n += 1
      },
      /10000 steps/,
      'COPYCAT_TOO_LARGE',
    ],
    ['a value whose parts are shared', (c) => c.state.rows.set('a', wide(30)), /too large/, 'COPYCAT_TOO_LARGE'],
  ])('Z60: changes nothing: %s', (_name, run, message, code = 'COPYCAT_APPLICATION') => {
    const machine = machineOf(run)
    machine.command('fill', { old: 1 })
    machine.command('ringSoon')
    const before = [...machine.executor.snapshot()]
    const error = thrownBy(() => machine.command('changeAndRun'))
    expect(error).toMatchObject({ code, outcome: 'not-applied', message: expect.stringMatching(message) as unknown })
    expect([...machine.executor.snapshot()]).toEqual(before)
  })

  it('stops the member if another member may not fail in the same way', () => {
    expect(thrownBy(() => machineOf(recurse).command('run'))).toBeInstanceOf(HaltError)
    const machine = machineOf(recurse)
    machine.command('ringSoon')
    expect(thrownBy(() => machine.advance(10))).toBeInstanceOf(HaltError)
    const Clock = defineResource({ name: 'clock', state: { at: 0 }, commands: { set: (c) => (c.state.at = Date.now()) } })
    const guarded = Object.assign(new Machine(Clock), {
      executor: new StateMachineExecutor(Clock.stateMachine(), { determinismGuard: new DeterminismGuard() }),
    })
    expect(() => guarded.command('set')).toThrow(/used Date\.now.*Use c\.now/)
  })
})

describe('a timer', () => {
  it('has its own name among the operations that a divergence lists', () => {
    const machine = machineOf(() => undefined)
    machine.command('ringSoon')
    machine.advance(10)
    expect(machine.executor.stateParts()[0].operations.map(([name]) => name)).toEqual(['ringSoon', 'timers.ring'])
  })
})

describe('a query', () => {
  it.each<(c: Context) => unknown>([
    (c) => c.state.n++,
    (c) => c.state.rows.delete('a'),
    (c) => c.emit('note', 1),
    (c) => c.timers.ring.cancel('a'),
  ])('cannot change anything: %s', (run) => {
    expect(() => machineOf(run).query('ask')).toThrow('a query must change nothing')
  })

  it('needs the permission to write if it runs commands on trial first', () => {
    const { executor } = machineOf(() => undefined)
    const accessOf = (name: string): string => {
      const bytes = Buffer.from(String.fromCharCode(name.length) + name)
      return executor.accessOf(bytes, 0, bytes.length).access
    }
    expect(['ask', 'ask.after', 'run', 'defined.migrate'].map(accessOf)).toEqual(['read', 'write', 'write', 'read'])
  })

  it('reads the rows of a table by prefix and by page', () => {
    const keys = (c: Context, range: object): string => Array.from(c.state.rows.entries(range), ([key]) => key).join()
    const ranges = [{}, { prefix: 'b' }, { after: 'b' }, { prefix: 'b', after: 'a' }, { prefix: 'b', after: 'b1' }]
    const machine = machineOf((c) => [c.state.rows.size, ...ranges.map((range) => keys(c, range))])
    machine.command('fill', { c: 1, b2: 1, b1: 1, b: 1, a: 1 })
    machine.command('ringSoon')
    expect(machine.query('ask')).toEqual([5, 'a,b,b1,b2,c', 'b,b1,b2', 'b1,b2,c', 'b,b1,b2', 'b2'])
  })
})

describe('stored values', () => {
  it('may be bytes and dates, which no handler can change in place, and come back from a snapshot', () => {
    const machine = machineOf((c) => {
      const { at, bytes } = c.state.rows.get('file') as { at: Date; bytes: Uint8Array }
      at.setTime(0)
      bytes.fill(0)
    })
    const rows = { file: { at: new Date(5), bytes: Buffer.of(1) }, raw: Buffer.of(2), big: 2n ** 70n, half: '\ud800' }
    machine.command('fill', rows)
    machine.command('run')
    const hash = machine.executor.stateHash()
    machine.restart()
    expect([machine.query('rows'), machine.executor.stateHash()]).toEqual([rows, hash])
  })

  it('are copies, also of objects from another realm', () => {
    const mine = runInNewContext('({ list: [1], at: new Date(5) })') as { list: number[] }
    const machine = machineOf((c) => (c.state.rows.set('a', mine), mine.list.push(2)))
    machine.command('run')
    expect(machine.query('rows')).toEqual({ a: { list: [1], at: new Date(5) } })
  })

  it('are installed in slices, and count as memory', () => {
    const machine = machineOf((c) => {
      for (let row = 0; row < 2_000; row++) c.state.rows.set(String(row), 'x'.repeat(500))
      for (let row = 0; row < 2_000; row++) c.timers.ring.set(String(row), { after: 1_000 })
    })
    expect(runToEnd(machine.executor.countMemory())).toBeLessThan(25_000)
    machine.command('run')
    expect(runToEnd(machine.executor.countMemory())).toBeGreaterThan(2_000 * 1_200)
    expect([...machine.executor.installInSlices([...machine.executor.snapshot()])].length).toBeGreaterThan(25)
    expect(machine.executor.summary.counts).toEqual({ n: 0, rows: 2_000, timers: 2_000 })
  })
})

describe('a timer that throws', () => {
  const needsRow = (c: Context): void => {
    c.state.n += 1
    if (!c.state.rows.delete('needed')) throw new Error('no row')
  }

  it('is undone, logged once, reported also after a restart, and tried until it succeeds', () => {
    const machine = machineOf(needsRow)
    machine.command('ringSoon')
    machine.advance(3_600_000)
    machine.restart()
    expect([machine.errors.length, machine.problems]).toEqual([1, ['COPYCAT_TIMER_FAILED']])
    expect(machine.executor.reported![0]!.message).toMatch(/the timer ring with the key .soon. throws/)
    machine.command('fill', { needed: 1 })
    machine.advance(300_000)
    expect([machine.problems, machine.executor.summary.counts]).toEqual([[], { n: 1, rows: 0 }])
  })

  it('is no problem any more when a command has set it anew', () => {
    const machine = machineOf(needsRow)
    machine.command('ringSoon')
    machine.advance(10)
    machine.command('ringSoon')
    expect([machine.problems, machine.executor.scheduled().length]).toEqual([[], 1])
  })
})

describe('over quota', () => {
  const grow = (c: Context): void => c.state.rows.set('large', 'x'.repeat(1_000))

  it('a command that is allowed may delete, but not grow the state', () => {
    const [shrinking, growing] = [machineOf((c) => c.state.rows.delete('a')), machineOf(grow)]
    shrinking.command('fill', { a: 1 })
    shrinking.isOverQuota = growing.isOverQuota = true
    expect(shrinking.command('free')).toBe(true)
    expect(thrownBy(() => growing.command('free'))).toMatchObject({ code: 'COPYCAT_QUOTA', outcome: 'not-applied' })
    expect(growing.query('rows')).toEqual({})
  })

  it('Z63: a timer that would grow the state waits for space', () => {
    const machine = machineOf(grow)
    machine.command('ringSoon')
    machine.isOverQuota = true
    machine.advance(10_000)
    expect([machine.query('rows'), machine.errors, machine.problems]).toEqual([{}, [], []])
    machine.isOverQuota = false
    machine.advance(20_000)
    expect(machine.query('rows')).toHaveProperty('large')
  })

  it('a command that is allowed gives its session nothing to own', () => {
    const machine = machineOf((c) => c.timers.ring.set('a', { after: 1, orSessionEnd: true }))
    expect(() => machine.command('free')).toThrow('not one that is allowedOverQuota')
  })
})

describe('onSessionEnd', () => {
  it.each([
    ['runs for a session whose command has succeeded', 'enter', 1],
    ['does not run for a session whose command has failed', 'refuse', 0],
  ])('%s', (_name, command, left) => {
    const machine = new Machine(
      defineResource({
        name: 'room',
        state: { left: 0 },
        errors: ['NO'],
        commands: { enter: () => {}, refuse: (c) => c.fail('NO') },
        onSessionEnd: (c) => void (c.state.left = c.session),
      }),
    )
    thrownBy(() => machine.command(command))
    machine.restart()
    machine.endSession()
    machine.advance(1)
    expect([machine.executor.summary.counts, [...machine.executor.owningSessions!]]).toEqual([{ left }, []])
  })
})
