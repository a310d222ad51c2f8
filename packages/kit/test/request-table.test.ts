import { runToEnd } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { RequestTable, type SessionRequest } from '../src/index.ts'

interface Waiter extends SessionRequest {
  readonly rank: number
}

function filledTable(): RequestTable<Waiter> {
  const table = new RequestTable<Waiter>()
  table.set({ session: 10, request: 1, rank: 1 })
  table.set({ session: 9, request: 10, rank: 2 })
  table.set({ session: 9, request: 9, rank: 3 })
  return table
}

describe('RequestTable', () => {
  it('orders sessions and requests by their numbers, not by their digits', () => {
    expect(Array.from(filledTable().all(), ({ rank }) => rank)).toEqual([3, 2, 1])
  })

  it('counts a replaced request once, and forgets a session with its last request', () => {
    const table = filledTable()
    table.set({ session: 9, request: 9, rank: 4 })
    expect(table.size).toBe(3)
    expect(table.countOf(9)).toBe(2)

    for (const waiter of table.of(9)) table.delete(waiter)
    expect(table.size).toBe(1)
    expect([...table.sessions()]).toEqual([10])
  })

  it('has the same requests and counts after a snapshot, and visits them by rank', () => {
    const copy = new RequestTable<Waiter>()

    copy.set({ session: 1, request: 1, rank: 9 })
    copy.install(filledTable().snapshot())

    const ranks: number[] = []
    runToEnd(
      copy.forEachInOrder(
        ({ rank }) => rank,
        ({ rank }) => ranks.push(rank),
      ),
    )

    expect(ranks).toEqual([1, 2, 3])
    expect([1, 9, 10].map((session) => copy.countOf(session))).toEqual([0, 2, 1])
  })
})
