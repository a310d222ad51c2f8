import { describe, expect, it } from 'vitest'
import { PendingOperation } from '../src/operations/pending-operation.ts'
import { QueueLimit } from '../src/operations/queue-limit.ts'

interface Waiter {
  readonly operation: PendingOperation
  /** The operation's result or error, or `undefined` while it waits. */
  readonly settled: () => unknown
}

function createWaiter(): Waiter {
  let settled: unknown
  const settle = (value: unknown): void => void (settled = value)
  const operation = new PendingOperation(() => 'answered', settle, settle)
  operation.queue = { onWithdrawn: () => undefined }
  return { operation, settled: () => settled }
}

function createLimit() {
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
      limit.admit(createWaiter().operation, count, 0)
      return true
    } catch (error) {
      expect(error).toMatchObject({ code: 'COPYCAT_OVERLOADED', outcome: 'not-applied' })
      return false
    }
  }

  /** Finds how many operations may wait, by trying each length of a queue that is not empty. */
  const capacity = (): number => 1 + Array.from({ length: 1_000 }, (_, before) => before + 1).filter(admits).length

  return { limit, admits, capacity, setTime: (time: number) => void (now = time) }
}

/** Admits `count` operations to a queue in which `behind` others are waiting. */
function enqueue(limit: QueueLimit, { count, behind }: { count: number; behind: number }): Waiter[] {
  return Array.from({ length: count }, (_, position) => {
    const waiter = createWaiter()
    limit.admit(waiter.operation, behind + position, 0)
    return waiter
  })
}

describe('QueueLimit', () => {
  it('is maxQueueSize until the response rate is known, so that a burst is accepted', () => {
    const { limit, setTime, capacity } = createLimit()
    for (let time = 0; time <= 5_000; time += 100) {
      setTime(time)
      limit.recordAnswers(1, 0)
    }
    expect(capacity()).toBe(1_000)

    limit.recordAnswers(1, 1)
    setTime(5_400)
    limit.recordAnswers(1, 1)
    expect(capacity()).toBe(1_000)
  })

  it.each([
    ['as many as are answered in maxQueueDelay', 100, 400],
    ['never more than maxQueueSize', 10_000, 1_000],
    ['never less than a quarter of maxInFlight', 1, 10],
  ])('is, while others wait, %s', (_, perHalfSecond, expected) => {
    const { limit, setTime, capacity } = createLimit()

    limit.recordAnswers(1, 1)
    setTime(500)
    limit.recordAnswers(perHalfSecond, 1)

    expect(capacity()).toBe(expected)
  })

  it('follows the response rate, and is maxQueueSize again when the queue is empty or the server changes', () => {
    const { limit, setTime, capacity } = createLimit()
    const answerHundredInASecond = (from: number): void => {
      setTime(from)
      limit.recordAnswers(1, 1)
      setTime(from + 1_000)
      limit.recordAnswers(100, 1)
    }

    answerHundredInASecond(0)
    expect(capacity()).toBe(200)

    for (const time of [2_000, 3_000]) {
      setTime(time)
      limit.recordAnswers(50, 1)
    }
    expect(capacity()).toBe(100)

    limit.recordAnswers(50, 0)
    expect(capacity()).toBe(1_000)

    answerHundredInASecond(3_000)
    limit.reset()
    expect(capacity()).toBe(1_000)
  })

  it('is maxQueueSize again when all waiting operations were cancelled', () => {
    const { limit, setTime, admits, capacity } = createLimit()

    limit.recordAnswers(1, 1)
    setTime(500)
    limit.recordAnswers(1, 1)

    expect(capacity()).toBe(10)
    expect(admits(0)).toBe(true)
    expect(capacity()).toBe(1_000)
  })

  it('does not fall after a single pause of the server', () => {
    const { limit, setTime, capacity } = createLimit()
    limit.recordAnswers(1, 1)

    const steps = [
      { time: 500, count: 100, expected: 400 },
      { time: 2_000, count: 1, expected: 400 },
      { time: 2_500, count: 100, expected: 400 },
      { time: 4_000, count: 1, expected: 400 },
      { time: 5_500, count: 1, expected: 10 },
    ]
    for (const { time, count, expected } of steps) {
      setTime(time)
      limit.recordAnswers(count, 1)
      expect(capacity()).toBe(expected)
    }
  })

  /**
   * A server that answered 100 operations a second was lost while 200 waited, which was the limit. Two of them came before the
   * loss, ten more after it.
   */
  function loseServer() {
    const { limit, setTime } = createLimit()
    limit.recordAnswers(1, 1)
    setTime(1_000)
    limit.recordAnswers(100, 200)

    const before = enqueue(limit, { count: 2, behind: 198 })
    limit.reset()
    const since = enqueue(limit, { count: 10, behind: 200 })
    return { limit, setTime, before, since }
  }

  it('refuses nothing without a server, but then the oldest provisional operations if the next server is as slow', () => {
    const { limit, setTime, before, since } = loseServer()
    expect(since.map(({ settled }) => settled())).toEqual(since.map(() => undefined))

    // One was cancelled, and one was sent.
    since[1]!.operation.reject(new Error('given up'))
    since[2]!.operation.queue = undefined
    limit.recordAnswers(1, 210)
    setTime(2_000)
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
    setTime(3_000)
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
  ])('refuses no provisional operation if %s', (_, answer) => {
    const { limit, setTime, since } = loseServer()

    limit.recordAnswers(1, 210)
    setTime(2_000)
    answer(limit)
    setTime(3_000)
    limit.recordAnswers(1, 210)

    expect(since.map(({ settled }) => settled())).toEqual(since.map(() => undefined))
  })

  it('forgets provisional operations that were cancelled during a long outage', () => {
    const { limit } = loseServer()
    const kept = Array.from({ length: 10_000 }, () => {
      const { operation } = createWaiter()
      limit.admit(operation, 200, 0)
      operation.reject(new Error('given up'))
      return (limit as unknown as { readonly provisional: readonly unknown[] }).provisional.length
    })

    expect(Math.max(...kept)).toBeLessThan(1_500)
  })

  it('forgets the lost server when the queue is empty', () => {
    const { limit, setTime } = loseServer()
    const burst = enqueue(limit, { count: 500, behind: 0 })

    limit.recordAnswers(1, 500)
    setTime(2_000)
    limit.recordAnswers(10, 490)

    expect(burst.filter(({ settled }) => settled() !== undefined)).toEqual([])
  })
})
