import { describe, expect, it } from 'vitest'
import { PendingOperation } from '../src/operations/pending-operation.ts'
import { QueueLimit } from '../src/operations/queue-limit.ts'

/** A waiting operation, and how it was settled. */
const waiting = (): { operation: PendingOperation; settled: () => unknown } => {
  let settled: unknown
  const settle = (value: unknown): void => void (settled = value)
  const operation = new PendingOperation(() => 'answered', settle, settle)
  operation.queue = { onWithdrawn: () => undefined }
  return { operation, settled: () => settled }
}

const open = (): { limit: QueueLimit; at: (time: number) => void; admits: (waiting: number) => boolean } => {
  let now = 0
  const limit = new QueueLimit({
    context: { monotonic: () => now },
    maxQueueSize: 1_000,
    maxQueueBytes: 1_000,
    maxQueueDelay: 2_000,
    maxInFlight: 40,
  })

  const admits = (count: number): boolean => {
    try {
      limit.admit(waiting().operation, count, 0)
      return true
    } catch (error) {
      expect(error).toMatchObject({ code: 'COPYCAT_OVERLOADED', outcome: 'not-applied' })
      return false
    }
  }

  return { limit, admits, at: (time) => void (now = time) }
}

/** The limit while other operations wait. */
const most = (admits: (waiting: number) => boolean): number =>
  1 + Array.from({ length: 1_000 }, (_, before) => before + 1).filter(admits).length

describe('QueueLimit', () => {
  it('is maxQueueSize until the response rate is known, so that a burst is accepted', () => {
    const { limit, at, admits } = open()
    for (let time = 0; time <= 5_000; time += 100) {
      at(time)
      limit.recordAnswers(1, 0)
    }
    expect(most(admits)).toBe(1_000)

    limit.recordAnswers(1, 1)
    at(5_400)
    limit.recordAnswers(1, 1)
    expect(most(admits)).toBe(1_000)
  })

  it.each([
    ['as many as are answered in maxQueueDelay', 100, 400],
    ['never more than maxQueueSize', 10_000, 1_000],
    ['never less than a quarter of maxInFlight', 1, 10],
  ])('is, while others wait, %s', (_, perHalfSecond, expected) => {
    const { limit, at, admits } = open()

    limit.recordAnswers(1, 1)
    at(500)
    limit.recordAnswers(perHalfSecond, 1)

    expect(most(admits)).toBe(expected)
  })

  it('follows the response rate, and is maxQueueSize again when the queue is empty or the server changes', () => {
    const { limit, at, admits } = open()
    const busy = (from: number): void => {
      at(from)
      limit.recordAnswers(1, 1)
      at(from + 1_000)
      limit.recordAnswers(100, 1)
    }

    busy(0)
    expect(most(admits)).toBe(200)

    for (const time of [2_000, 3_000]) {
      at(time)
      limit.recordAnswers(50, 1)
    }
    expect(most(admits)).toBe(100)

    limit.recordAnswers(50, 0)
    expect(most(admits)).toBe(1_000)

    busy(3_000)
    limit.reset()
    expect(most(admits)).toBe(1_000)
  })

  it('is maxQueueSize again when all waiting operations were cancelled', () => {
    const { limit, at, admits } = open()

    limit.recordAnswers(1, 1)
    at(500)
    limit.recordAnswers(1, 1)

    expect(most(admits)).toBe(10)
    expect(admits(0)).toBe(true)
    expect(most(admits)).toBe(1_000)
  })

  it('does not fall after a single pause of the server', () => {
    const { limit, at, admits } = open()
    limit.recordAnswers(1, 1)

    for (const [time, count, expected] of [
      [500, 100, 400],
      [2_000, 1, 400],
      [2_500, 100, 400],
      [4_000, 1, 400],
      [5_500, 1, 10],
    ] as const) {
      at(time)
      limit.recordAnswers(count, 1)
      expect(most(admits)).toBe(expected)
    }
  })

  /**
   * A server that answered 100 operations a second was lost while 200 waited, which was the limit. Two of them came before the
   * loss, ten more after it.
   */
  const lost = (): ReturnType<typeof open> & { before: ReturnType<typeof waiting>[]; since: ReturnType<typeof waiting>[] } => {
    const fixture = open()
    const { limit, at } = fixture
    const take =
      (from: number) =>
      (_: unknown, position: number): ReturnType<typeof waiting> => {
        const one = waiting()
        limit.admit(one.operation, from + position, 0)
        return one
      }

    limit.recordAnswers(1, 1)
    at(1_000)
    limit.recordAnswers(100, 200)

    const before = Array.from({ length: 2 }, take(198))
    limit.reset()
    return { ...fixture, before, since: Array.from({ length: 10 }, take(200)) }
  }

  it('refuses nothing without a server, but then the oldest provisional operations if the next server is as slow', () => {
    const { limit, at, before, since } = lost()
    expect(since.map(({ settled }) => settled())).toEqual(since.map(() => undefined))

    // One was cancelled, and one was sent.
    since[1]!.operation.reject(new Error('given up'))
    since[2]!.operation.queue = undefined
    limit.recordAnswers(1, 210)
    at(2_000)
    limit.recordAnswers(103, 209)

    const refused = expect.objectContaining({ code: 'COPYCAT_OVERLOADED', outcome: 'not-applied' }) as unknown
    expect(since.map(({ settled }) => settled())).toEqual([
      refused,
      new Error('given up'),
      undefined,
      refused,
      refused,
      ...Array.from({ length: 5 }, () => undefined),
    ])
    expect(before.map(({ settled }) => settled())).toEqual([undefined, undefined])

    // The next server is known by now: the others keep their places.
    at(3_000)
    limit.recordAnswers(1, 205)
    expect(since.filter(({ settled }) => settled() !== undefined)).toHaveLength(4)
  })

  it.each([
    ['the next server is fast enough', (limit: QueueLimit) => limit.recordAnswers(110, 210)],
    [
      'nothing waited meanwhile',
      (limit: QueueLimit) => {
        limit.recordAnswers(1, 0)
        limit.recordAnswers(1, 210)
      },
    ],
  ])('refuses none of them when %s', (_, answer) => {
    const { limit, at, since } = lost()

    limit.recordAnswers(1, 210)
    at(2_000)
    answer(limit)
    at(3_000)
    limit.recordAnswers(1, 210)

    expect(since.map(({ settled }) => settled())).toEqual(since.map(() => undefined))
  })

  it('forgets provisional operations that were cancelled during a long outage', () => {
    const { limit } = lost()
    const kept = Array.from({ length: 10_000 }, () => {
      const { operation } = waiting()
      limit.admit(operation, 200, 0)
      operation.reject(new Error('given up'))
      return (limit as unknown as { readonly provisional: readonly unknown[] }).provisional.length
    })

    expect(Math.max(...kept)).toBeLessThan(1_500)
  })

  it('forgets the lost server when the queue is empty', () => {
    const { limit, at } = lost()
    const burst = Array.from({ length: 500 }, (_, position) => {
      const one = waiting()
      limit.admit(one.operation, position, 0)
      return one
    })

    limit.recordAnswers(1, 500)
    at(2_000)
    limit.recordAnswers(10, 490)

    expect(burst.filter(({ settled }) => settled() !== undefined)).toEqual([])
  })
})
