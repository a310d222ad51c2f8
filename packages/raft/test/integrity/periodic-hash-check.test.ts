import { describe, expect, it } from 'vitest'
import { differenceOf } from '../../src/integrity/divergence.ts'
import { InitialHashCheck } from '../../src/integrity/initial-hash-check.ts'
import { PeriodicHashCheck } from '../../src/integrity/periodic-hash-check.ts'
import type { DivergenceError } from '../../src/base/errors.ts'
import { decodeStateHash, encodeStateHash, notCaughtUp, type StateHash } from '../../src/wire/state-hash.ts'
import { fake } from '../fake.ts'

const stateOf = (hash: number, returnedAt = 0): StateHash => ({ index: 9, hash, returnedAt, parts: new Map() })
const replayed = (hash: number): StateHash => stateOf(hash, notCaughtUp)

describe('differenceOf', () => {
  it.each([
    [1, [1, 1, 2], false],
    [2, [1, 1, 2], true],
    [2, [1, undefined, 2], false],
    [1, [1, 2], true],
    [1, [1, undefined], false],
    [1, [1, 2, 3], true],
    [3, [1, 1, 3, undefined, undefined], false],
    [3, [1, 1, 1, undefined, 3], true],
  ])('own %s among %s: must stop %s', (own, voters, mustStop) => {
    const states = voters.map((hash) => (hash === undefined ? undefined : stateOf(hash)))
    expect(differenceOf(stateOf(own), states, true) !== undefined).toBe(mustStop)
  })

  it.each([
    ['of two, the one that came back', [stateOf(1), stateOf(2, 5)], false, [1]],
    ['of two that came back, the later one', [stateOf(1, 7), stateOf(2, 5)], false, [0]],
    ['nobody while a voter may still answer', [stateOf(1), stateOf(2, 5), undefined], false, []],
    ['the one that came back when a voter stays silent', [stateOf(1), stateOf(2, 5), undefined], true, [1]],
    ['the minority, although another one came back', [stateOf(1), stateOf(2, 5), stateOf(2)], false, [0]],
    ['nobody for a tie at a replayed entry', [replayed(1), replayed(2), undefined], true, []],
    ['nobody for agreeing with a replay', [stateOf(1), replayed(1), replayed(2), undefined, undefined], true, []],
    ['the minority at a replayed entry', [stateOf(1), replayed(1), replayed(2)], false, [2]],
    ['all if the others differ too', [stateOf(1), stateOf(2, 5), stateOf(3)], false, [0, 1, 2]],
  ])('stops %s', (_, voters, isOverdue, stopped) => {
    expect(voters.flatMap((own, at) => (own && differenceOf(own, voters, isOverdue) !== undefined ? [at] : []))).toEqual(stopped)
  })
})

/** Servers that hear each other at once. */
function compare(hashes: Readonly<Record<string, number>>): Map<string, DivergenceError> {
  const stopped = new Map<string, DivergenceError>()
  const names = Object.keys(hashes)
  const servers = names.map((incarnation, at) => ({ incarnation, id: at + 1, host: '', port: 0, role: 'voter' as const }))
  const comparisons: PeriodicHashCheck[] = servers.map(
    ({ id, incarnation }) =>
      new PeriodicHashCheck(
        fake({ id, incarnation, configuration: { servers, settings: { leases: false } } }),
        fake({
          broadcastNotification: (_type, [bytes]) =>
            comparisons.forEach((other, at) => at !== id - 1 && other.heard(incarnation, bytes!)),
        }),
        new InitialHashCheck(false, fake({})),
        { nextTurn: (turn) => turn() },
        (error) => stopped.set(incarnation, error),
      ),
  )
  names.forEach((name, at) =>
    comparisons[at]!.applied({
      index: 2_048,
      hash: hashes[name]!,
      parts: undefined,
      initialHashCheckIndex: 0,
      isInitialHashCheckDone: true,
    }),
  )
  return stopped
}

describe('PeriodicHashCheck', () => {
  it('R19: stops the member that differs from a majority, and names the entry', () => {
    const stopped = compare({ a: 7, b: 8, c: 7 })
    expect([...stopped.keys()]).toEqual(['b'])
    expect(stopped.get('b')!.index).toBe(2_048)
  })

  it('stops all members when no majority agrees', () => {
    expect([...compare({ a: 7, b: 8, c: 9 }).keys()].sort()).toEqual(['a', 'b', 'c'])
    expect(compare({ a: 7, b: 7, c: 7 }).size).toBe(0)
  })

  it('reads its own messages, and refuses others', () => {
    const hash = { index: 2 ** 40, hash: 0xffff_fff0, returnedAt: 7, parts: new Map([[2 ** 50, 3]]) }
    expect(decodeStateHash(encodeStateHash(hash))).toEqual(hash)
    expect(() => decodeStateHash(new Uint8Array(11))).toThrow('the hash of a state is malformed')
  })
})

describe('InitialHashCheck', () => {
  it('lets a member keep only snapshots that a comparison has confirmed, until 1024 commands were equal', () => {
    const asked: string[] = []
    const initialHashCheck = new InitialHashCheck(true, { ask: (kind) => asked.push(kind), cleared: () => asked.push('cleared') })
    const equal = (index: number, initialHashCheckIndex: number, isInitialHashCheckDone: boolean): void =>
      initialHashCheck.confirmed({ index, hash: 0, parts: undefined, initialHashCheckIndex, isInitialHashCheckDone })
    expect(initialHashCheck.confirms(5)).toBe(false)
    initialHashCheck.caughtUp(10, false)
    equal(9, 3, true)
    expect(initialHashCheck.isCleared).toBe(false)
    equal(11, 11, false)
    expect([11, 20, 20].map((index) => initialHashCheck.confirms(index))).toEqual([true, false, false])
    equal(1_035, 11, true)
    expect(initialHashCheck.confirms(5_000)).toBe(true)
    expect(asked).toEqual(['initialHashCheck', 'cleared', 'comparison'])
  })
})
