import { describe, expect, it } from 'vitest'
import { check, History, HistoryRecorder, type RegisterInput, registerModel, type RegisterOutput } from '../src/index.ts'

describe('HistoryRecorder', () => {
  it('numbers calls and returns in one sequence, independent of the times for reports', () => {
    const recorder = new HistoryRecorder<string, number>()
    const first = recorder.invoke('a', 'x', 'one', 100)
    const second = recorder.invoke(2, 'y', 'two')

    second.ok(7, 250)
    first.failed(300)
    recorder.invoke('a', 'x', 'three', 400).unknown(500)

    expect(recorder.size).toBe(3)
    expect(recorder.history().operations).toEqual([
      { client: 'a', key: 'x', input: 'one', outcome: 'failed', call: 1, return: 4, calledAt: 100, returnedAt: 300 },
      { client: 2, key: 'y', input: 'two', outcome: 'ok', output: 7, call: 2, return: 3, returnedAt: 250 },
      { client: 'a', key: 'x', input: 'three', outcome: 'unknown', call: 5, calledAt: 400, returnedAt: 500 },
    ])
  })

  it('rejects a second outcome of an operation', () => {
    const pending = new HistoryRecorder().invoke('a', 'x', 'one')
    pending.unknown()

    for (const again of [() => pending.ok(1), () => pending.failed(), () => pending.unknown()])
      expect(again).toThrow('already recorded')
  })

  it('returns a history that does not change when recording goes on', () => {
    const recorder = new HistoryRecorder<string, number>()
    const pending = recorder.invoke('a', 'x', 'one')
    const history = recorder.history()

    pending.ok(1)
    recorder.invoke('a', 'x', 'two')

    expect(history.operations).toEqual([{ client: 'a', key: 'x', input: 'one', outcome: 'unknown', call: 1 }])
  })
})

describe('History', () => {
  it('sorts operations by their calls', () => {
    const read = { client: 'b', key: 'x', input: { type: 'read' }, outcome: 'ok', output: 1, call: 20, return: 21 } as const
    const write = { client: 'a', key: 'x', input: { type: 'write', value: 1 }, outcome: 'ok', call: 10, return: 11 } as const
    const history = new History<RegisterInput, RegisterOutput>([read, write])

    expect(history.operations.map(({ client }) => client)).toEqual(['a', 'b'])
    expect(check(history, registerModel()).verdict).toBe('linearizable')
  })

  it('rejects a successful operation without a return, because a check of it would never end', () => {
    expect(() => new History([{ client: 1, key: 'x', input: { type: 'read' }, outcome: 'ok', call: 1 }])).toThrow(
      'operation 0: return must be a number that is at least call',
    )
  })
})
