import { Subscribe } from '@copycat/core/internal'
import { StateMachineTester } from '@copycat/executor/testing'
import { Command } from '@copycat/protocol'
import type { Executor } from '@copycat/state-machine'
import { describe, expect, it, vi } from 'vitest'
import {
  cursorKey,
  declaredPrefix,
  DefinedStateMachine,
  type EncodedEvent,
  encodeTimer,
  encodeValue,
  failedSliceKey,
  markValue,
  nextSliceKey,
  removedPrefix,
  type Restore,
  rowCountKey,
  rowKey,
  sessionKey,
  timerKey,
  unmarkedBackupKey,
  versionKey,
} from '../src/index.ts'

type Writes = Record<string, string | null>

class Apply extends Command {
  static readonly operation = 'apply'
  writes: [string, string | null][] = []
  events: EncodedEvent[] = []
}

/** Takes outcomes from a command, where a cluster has the resource manager. */
class Machine extends DefinedStateMachine {
  override configure(executor: Executor): void {
    super.configure(executor)
    executor.register(Apply, ({ operation: { writes, events }, index }) => this.apply({ writes: new Map(writes), events }, index))
  }
}

function start() {
  const machine = new Machine()
  const tester = new StateMachineTester(machine)
  const writer = tester.register()
  const session = tester.register()
  const apply = (writes: Writes, events: EncodedEvent[] = []): void =>
    writer.submit(Object.assign(new Apply(), { writes: Object.entries(writes), events }))
  return { machine, tester, session, apply }
}

const dueIn = (machine: Machine): string[] => [...machine.dueTimers()].map(({ key }) => key)
const remind = timerKey('remind', 'ada')
const release = timerKey('release', 'seat')

describe('DefinedStateMachine', () => {
  it('applies writes and deletions, and keeps its keys in order', () => {
    const { machine, tester, apply } = start()

    apply({ c: '3', a: '1', b: '2', [versionKey]: encodeValue(4) })
    apply({ a: '5', b: null })

    expect(['a', 'b', 'c'].map((key) => machine.get(key))).toEqual(['5', undefined, '3'])
    expect(['a', 'b', 'd'].map((key) => machine.nextKey(key))).toEqual(['a', 'c', undefined])
    expect(machine.version).toBe(4)
    expect(machine.stamp).toEqual(tester.index)
  })

  it('sends a session only the events that it has subscribed to', () => {
    const { session, apply } = start()

    session.submit(new Subscribe({ id: 1, topic: 'sold' }))
    apply({}, [
      ['held', encodeValue(1)],
      ['sold', encodeValue({ seat: 2 })],
    ])

    expect(session.events.slice(1)).toEqual([['sold', { seat: 2 }]])
  })

  it('summarizes the sizes of tables, the numeric fields and the timers, but no rows', () => {
    const { machine, apply } = start()

    apply({ [rowKey('seats', 'a')]: encodeValue(70), [rowCountKey('seats')]: encodeValue(1), [versionKey]: encodeValue(1) })
    apply({ sold: encodeValue(9), title: encodeValue('x'), [remind]: encodeTimer({ millis: 5 }) })

    expect(machine.summarize()).toEqual({ counts: { seats: 1, sold: 9, timers: 1 } })
  })

  it('gets its state and its timers back from a snapshot, and reports the timers that were due', () => {
    const { machine, tester, session, apply } = start()
    apply({ a: '\xff', [versionKey]: encodeValue(2) })
    apply({ [remind]: encodeTimer({ millis: 10 }), [release]: encodeTimer({ millis: 500, owner: session.id }) })
    tester.advance(10)

    const copy = new Machine()
    copy.onDue = vi.fn()

    const restored = new StateMachineTester(copy, { snapshot: tester.snapshot() })
    expect(copy.get('a')).toBe('\xff')
    expect(copy.version).toBe(2)
    expect(copy.stamp).toEqual(machine.stamp)
    expect(dueIn(copy)).toEqual([remind])
    expect(copy.onDue).toHaveBeenCalledOnce()

    restored.expire(restored.session(session.id))
    restored.advance(1)
    expect(dueIn(copy)).toEqual([remind, release])
  })
})

describe('a timer', () => {
  it('comes due on time, and stays due until an outcome cancels it', () => {
    const { machine, tester, apply } = start()
    machine.onDue = vi.fn()

    apply({ [remind]: encodeTimer({ millis: 100 }) })
    tester.advance(99)
    expect(machine.hasDueTimers).toBe(false)

    for (const millis of [1, 60_000]) {
      tester.advance(millis)
      expect(dueIn(machine)).toEqual([remind])
    }
    expect(machine.onDue).toHaveBeenCalledOnce()

    apply({ [remind]: null })
    expect(machine.hasDueTimers).toBe(false)
    expect(machine.get(remind)).toBeUndefined()
    expect(tester.scheduled).toEqual([])
  })

  it('replaces the timer with the same key, along with its owner', () => {
    const { machine, tester, session, apply } = start()

    apply({ [remind]: encodeTimer({ millis: 100, owner: session.id }) })
    apply({ [remind]: encodeTimer({ millis: 200 }) })
    tester.advance(199)

    expect(dueIn(machine)).toEqual([])
    expect(machine.awaitsEndOf(session.id)).toBe(false)
  })

  it('follows the time of day only if it was set for a date', () => {
    const { machine, tester, apply } = start()
    const date = tester.timeOfDay + 5_000

    apply({ [remind]: encodeTimer({ millis: date, isByDate: true }), [release]: encodeTimer({ millis: 5_000 }) })
    tester.setTimeOfDay(date)

    expect(dueIn(machine)).toEqual([remind])
  })

  it('comes due early when its session ends, ahead of onSessionEnd', () => {
    const { machine, tester, session, apply } = start()
    apply({
      [sessionKey(session.id)]: '',
      [release]: encodeTimer({ millis: 500, owner: session.id }),
      [remind]: encodeTimer({ millis: 500 }),
    })

    expect(machine.awaitsEndOf(session.id)).toBe(true)
    expect(new Set(machine.owningSessions())).toEqual(new Set([session.id]))

    tester.expire(session)
    tester.advance(1)
    expect(dueIn(machine)).toEqual([release, timerKey('', String(session.id))])
    expect([...machine.owningSessions()]).toEqual([])
  })

  it('lets the next slice of a migration go first', () => {
    const { machine, tester, apply } = start()

    apply({ [remind]: encodeTimer({ millis: 1 }), [nextSliceKey]: encodeTimer({ millis: 2 }) })
    tester.advance(2)

    expect(dueIn(machine)).toEqual([nextSliceKey, remind])
  })

  it.each([
    ['the timer remind', 'COPYCAT_TIMER_FAILED', remind],
    ['onSessionEnd for session 7', 'COPYCAT_TIMER_FAILED', timerKey('', '7')],
    ['a migration', 'COPYCAT_MIGRATION_FAILED', failedSliceKey],
  ])('is a health problem for as long as %s fails', (name, code, key) => {
    const { machine, tester, apply } = start()
    apply({ [key]: encodeTimer({ millis: 10, attempts: 1, failedSince: 123 }) })
    tester.advance(10)
    expect(machine.problems()).toEqual([{ code, since: 123, message: expect.stringContaining(name) as string }])

    apply({ [key]: null })
    expect(machine.problems()).toEqual([])
  })
})

describe('the commands that recreate a resource', () => {
  const batchesOf = ({ machine, time }: StateMachineTester<Machine>) =>
    [...machine.recreate(time)].map((command) => [...(command as Restore).writes])

  it('keep the remaining delay of a timer, and count all sessions as ended', () => {
    const { tester, session, apply } = start()

    apply({
      [sessionKey(session.id)]: '',
      [release]: encodeTimer({ millis: 500, owner: session.id }),
      [remind]: encodeTimer({ millis: 500 }),
    })
    tester.advance(200)

    expect(Object.fromEntries(batchesOf(tester).flat())).toEqual({
      [unmarkedBackupKey]: markValue,
      [remind]: encodeTimer({ millis: 300 }),
      [release]: encodeTimer({ millis: 1 }),
      [timerKey('', String(session.id))]: encodeTimer({ millis: 1 }),
    })
  })

  it('carry a large state in batches, and the version last', () => {
    const { tester, apply } = start()
    const large = 'x'.repeat(15_000)

    apply({ [versionKey]: encodeValue(2), [cursorKey]: encodeValue('b'), a: large, b: large, c: large })

    expect(batchesOf(tester).map((batch) => batch.map(([key]) => key))).toEqual([
      ['a', 'b'],
      ['c', unmarkedBackupKey, cursorKey, versionKey],
    ])
  })

  it('keep the marks of a resource that has some', () => {
    const { tester, apply } = start()
    const marks = { [`${declaredPrefix}1`]: markValue, [`${removedPrefix}coupon`]: markValue }

    apply(marks)

    expect(Object.fromEntries(batchesOf(tester).flat())).toEqual(marks)
  })
})
