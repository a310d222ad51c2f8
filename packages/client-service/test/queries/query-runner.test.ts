import { type Consistency, SessionExpiredError } from '@copycat/protocol'
import { checkQueryFrame, decodeResults, encodeQueryFrameHeader, type QueryFrame } from '@copycat/protocol/wire'
import type { CopycatError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { QueryRunner } from '../../src/queries/query-runner.ts'
import { memberCaller } from '../../src/auth/permissions.ts'
import { fake } from '../fake.ts'

/** A runner over a state that the test sets, with the frames that it is asked. */
class Fixture {
  now = 1_000
  /** Milliseconds that a query takes. */
  cost = 0
  readonly core = { id: 1, leaseUntil: -Infinity, freshAt: -Infinity, commitIndex: 10 }
  readonly state = { lastApplied: 10 }
  readonly sessions = new Set([5])
  readonly reported: unknown[] = []
  ran = 0
  /** At the clock. */
  looks = 0
  readonly runner: QueryRunner

  constructor() {
    const query = (): string => {
      this.ran += 1
      this.now += this.cost
      return 'value'
    }

    const live = (id: number): never => {
      if (this.sessions.has(id)) return { eventIndex: 0 } as never
      throw new SessionExpiredError(`session ${id} has ended`)
    }

    const monotonic = (): number => {
      this.looks += 1
      return this.now
    }

    const context = {
      monotonic,
      channel: () => ({ hasSubscribers: true, publish: (event: unknown) => void this.reported.push(event) }),
    }
    this.runner = new QueryRunner(
      this.core,
      Object.assign(this.state, {
        query,
        accessOf: () => undefined,
        sessions: { live, get: () => ({ lastSequence: 3 }) as never },
      }),
      { context, electionTimeout: 500 },
      () => {},
      fake({}),
    )
  }

  ask(consistency: Consistency, rest: Partial<QueryFrame> = {}): readonly Uint8Array[] | undefined {
    const { bytes, frame } = frameOf({
      session: 5,
      index: 10,
      sequence: 0,
      consistency,
      maxStaleness: undefined,
      count: 1,
      ...rest,
    })
    return this.runner.answerAtOnce(bytes, frame, memberCaller)
  }
}

function frameOf(header: QueryFrame): { bytes: Uint8Array; frame: QueryFrame } {
  const bytes = new Uint8Array(
    Buffer.concat([encodeQueryFrameHeader(header), ...Array.from({ length: header.count }, () => Uint8Array.of(1, 0, 0, 0, 7))]),
  )
  return { bytes, frame: checkQueryFrame(bytes, new DataView(bytes.buffer)) }
}

describe('QueryRunner', () => {
  it('never answers a linearizable query at once, even with a lease', () => {
    const fixture = new Fixture()

    Object.assign(fixture.core, { leaseUntil: 9_999, freshAt: 1_000 })

    expect(fixture.ask('LINEARIZABLE')).toBeUndefined()
    expect(fixture.ran).toBe(0)
  })

  it('answers as many queries of a frame as fit in a turn, and at least one', () => {
    const fixture = new Fixture()
    fixture.cost = 9

    const counts = [5, 1].map((count) => {
      const { bytes, frame } = frameOf({
        session: 5,
        index: 10,
        sequence: 0,
        consistency: 'LINEARIZABLE',
        maxStaleness: undefined,
        count,
      })
      return new DataView(fixture.runner.answer(bytes, frame, memberCaller)![0]!.buffer).getUint32(17, true)
    })

    expect(counts).toEqual([3, 1])
  })

  it('looks at the clock seldom while queries are quick, and after each as soon as they are slow', () => {
    const fixture = new Fixture()
    const answered = (cost: number): number => {
      fixture.cost = cost
      const { bytes, frame } = frameOf({
        session: 5,
        index: 10,
        sequence: 0,
        consistency: 'LINEARIZABLE',
        maxStaleness: undefined,
        count: 500,
      })

      fixture.looks = 0
      return new DataView(fixture.runner.answer(bytes, frame, memberCaller)![0]!.buffer).getUint32(17, true)
    }

    expect(answered(0)).toBe(500)
    expect(answered(0)).toBe(500)
    expect(fixture.looks).toBeLessThan(20)
    expect(answered(9)).toBe(32)
    expect(answered(9)).toBe(3)
  })

  it('answers lease reads while the lease is valid', () => {
    const fixture = new Fixture()
    fixture.core.leaseUntil = 1_001

    expect(fixture.ask('LINEARIZABLE_LEASE')).toBeDefined()
    expect(fixture.reported).toEqual([
      { type: 'answered', member: 1, consistency: 'LINEARIZABLE_LEASE', through: 10, maxStaleness: 500 },
    ])

    fixture.now = 1_001
    expect(fixture.ask('LINEARIZABLE_LEASE')).toBeUndefined()
  })

  it('gives no answer by a lease that has run out while the query ran (L4)', () => {
    const fixture = new Fixture()
    fixture.core.leaseUntil = 1_400
    fixture.cost = 10_000

    expect(fixture.ask('LINEARIZABLE_LEASE')).toBeUndefined()
    expect(fixture.ran).toBe(1)
  })

  it('gives no answer by the lease while something that is committed is not applied: a follower may have shown it', () => {
    const fixture = new Fixture()
    Object.assign(fixture.core, { leaseUntil: 2_000, commitIndex: 11 })

    expect(fixture.ask('LINEARIZABLE_LEASE')).toBeUndefined()
  })

  it.each([
    ['heard just now', 1_000, undefined, true],
    ['heard an election timeout ago', 500, undefined, true],
    ['heard longer ago', 499, undefined, false],
    ['never heard', -Infinity, undefined, false],
    ['heard within a wider bound', 100, 900, true],
    ['heard before a narrower bound', 899, 100, false],
    ['never heard, where that does not matter', -Infinity, Infinity, true],
  ])('checks the staleness of a serializable query when the leader was %s (L11)', (_, freshAt, maxStaleness, isAnswered) => {
    const fixture = new Fixture()
    fixture.core.freshAt = freshAt

    expect(fixture.ask('SERIALIZABLE', { maxStaleness }) !== undefined).toBe(isAnswered)
  })

  it('gives no serializable answer that is older than what the client has seen, or than its session (L10)', () => {
    const fixture = new Fixture()
    fixture.core.freshAt = 1_000
    expect(fixture.ask('SERIALIZABLE', { index: 11 })).toBeUndefined()

    fixture.sessions.add(11)
    expect(fixture.ask('SERIALIZABLE', { session: 11, index: 0 })).toBeUndefined()

    fixture.state.lastApplied = 11
    expect(fixture.ask('SERIALIZABLE', { session: 11, index: 11 })).toBeDefined()
  })

  it.each(['LINEARIZABLE_LEASE', 'SERIALIZABLE'] as const)('gives no %s answer without the commands before it', (consistency) => {
    const fixture = new Fixture()

    Object.assign(fixture.core, { leaseUntil: 9_999, freshAt: 1_000 })

    expect(fixture.ask(consistency, { sequence: 3 })).toBeDefined()
    expect(fixture.ask(consistency, { sequence: 4 })).toBeUndefined()
  })

  it('returns the applied index, and refuses a session that has ended', () => {
    const fixture = new Fixture()
    const { bytes, frame } = frameOf({
      session: 5,
      index: 0,
      sequence: 0,
      consistency: 'LINEARIZABLE',
      maxStaleness: undefined,
      count: 1,
    })

    const values: string[] = []
    const header = decodeResults(new Uint8Array(Buffer.concat(fixture.runner.answer(bytes, frame, memberCaller)!)), 1, {
      value: (_, value) => values.push(Buffer.from(value!).toString()),
      error: (_, error) => values.push(error.code),
    })

    expect(header.appliedIndex).toBe(10)
    expect(values).toEqual(['value'])

    fixture.sessions.clear()
    const refusal = new Uint8Array(Buffer.concat(fixture.runner.answer(bytes, frame, memberCaller)!))
    expect(() => decodeResults(refusal, 1, { value: () => {}, error: () => {} })).toThrow(
      expect.objectContaining({ code: 'COPYCAT_SESSION_EXPIRED' }) as CopycatError,
    )
  })
})
