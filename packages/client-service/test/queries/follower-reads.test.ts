import type { Consistency } from '@copycat/protocol'
import { encodeOk, encodeQueryFrameHeader, ResultsWriter } from '@copycat/protocol/wire'
import { joinBytes } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { FollowerReads } from '../../src/queries/follower-reads.ts'
import { memberCaller } from '../../src/auth/permissions.ts'
import { decodeReadIndexRequest, encodeReadIndex } from '../../src/queries/read-index.ts'
import { fake } from '../fake.ts'

/** Reads of a follower whose leader answers when the test says so. */
class Fixture {
  readonly state = { lastApplied: 10 }
  readonly seen = { index: 0 }
  readonly core = { currentTerm: 1 }
  /** The term that each question to the leader has named. */
  readonly terms: (number | undefined)[] = []
  isInStep = true
  now = 0
  readonly turns: (() => void)[] = []
  readonly asked: { resolve: (index: number) => void; reject: (error: Error) => void }[] = []
  readonly answers: string[] = []
  readonly reads = new FollowerReads(
    { nextTurn: (turn) => void this.turns.push(turn), monotonic: () => this.now },
    fake({
      scheduler: fake({ add: (_caller, _session, task) => void task.run() }),
      answerAtOnce: () => undefined,
      isInStep: () => this.isInStep,
      answer: () => [Uint8Array.of(0, this.state.lastApplied)],
    }),
    fake(this.state),
    fake({
      requestReadIndex: (request) =>
        new Promise((resolve, reject) => {
          this.terms.push(decodeReadIndexRequest(request))
          const answer = (index: number): void => resolve(joinBytes(encodeOk(encodeReadIndex(index))))
          this.asked.push({ resolve: answer, reject })
        }),
    }),
    this.core,
  )

  ask(name: string, consistency: Consistency = 'LINEARIZABLE'): boolean {
    const header = encodeQueryFrameHeader({ session: 5, index: 0, sequence: 0, consistency, maxStaleness: undefined, count: 1 })
    const bytes = new Uint8Array(Buffer.concat([header, Uint8Array.of(0, 0, 0, 0)]))
    return this.reads.receive(bytes, {
      respond: (parts) => void this.answers.push(parts[0]![0] === 0 ? `${name} at ${parts[0]![1]}` : `${name} failed`),
      seen: this.seen,
      caller: memberCaller,
      forwardFrame: () => void this.answers.push(`${name} is handed on`),
    })
  }

  turn(): void {
    for (const turn of this.turns.splice(0)) turn()
  }

  /** The leader names `index` to whoever asked first. */
  async confirm(index: number): Promise<void> {
    this.asked.shift()!.resolve(index)
    await Promise.resolve()
  }
}

describe('FollowerReads', () => {
  it('requests one read index for all queries of a turn, after they have arrived', async () => {
    const fixture = new Fixture()
    for (const name of ['a', 'b', 'c']) expect(fixture.ask(name)).toBe(true)
    expect(fixture.asked).toHaveLength(0)

    fixture.turn()
    expect(fixture.asked).toHaveLength(1)

    await fixture.confirm(10)
    expect(fixture.answers).toEqual(['a at 10', 'b at 10', 'c at 10'])
  })

  it('makes a query that arrives after the request wait for the next read index (L12)', async () => {
    const fixture = new Fixture()
    fixture.ask('a')
    fixture.turn()

    fixture.ask('b')
    await fixture.confirm(10)
    expect(fixture.answers).toEqual(['a at 10'])

    fixture.turn()
    await fixture.confirm(10)
    expect(fixture.answers).toEqual(['a at 10', 'b at 10'])
  })

  it('sends its term as of after the queries, because the leader takes that as a confirmation', () => {
    const fixture = new Fixture()

    for (const term of [2, 3]) {
      fixture.ask('a')
      fixture.core.currentTerm = term
      fixture.turn()
    }

    expect(fixture.terms).toEqual([2, 3])
  })

  it('answers once it has applied the read index', async () => {
    const fixture = new Fixture()
    fixture.ask('a')
    fixture.turn()

    await fixture.confirm(12)
    fixture.state.lastApplied = 11
    fixture.reads.applied(11)
    expect(fixture.answers).toEqual([])

    fixture.state.lastApplied = 12
    fixture.reads.applied(12)
    expect(fixture.answers).toEqual(['a at 12'])
  })

  it('forwards a query if the leader has given the same client a newer answer', async () => {
    const fixture = new Fixture()

    fixture.ask('a')
    fixture.turn()
    fixture.seen.index = 11
    await fixture.confirm(10)

    expect(fixture.answers).toEqual(['a is handed on'])
    expect(fixture.ask('b')).toBe(false)
    expect(fixture.ask('c', 'SERIALIZABLE')).toBe(false)
  })

  it('passes on the answer of the leader, unless the client has a newer one from here', () => {
    const fixture = new Fixture()
    const header = encodeQueryFrameHeader({
      session: 5,
      index: 0,
      sequence: 0,
      consistency: 'LINEARIZABLE_LEASE',
      maxStaleness: undefined,
      count: 1,
    })

    const frame = new Uint8Array(Buffer.concat([header, Uint8Array.of(0, 0, 0, 0)]))
    const passOn = (index: number): string => {
      const writer = new ResultsWriter(64)
      writer.add(undefined)
      const answer = writer.finish(index, 0)
      const [seen] = fixture.reads.answered(frame, answer, { seen: fixture.seen, caller: memberCaller })
      if (seen === answer) return 'passed on'
      return seen![0] === 0 ? `answered at ${seen![1]}` : 'failed'
    }

    expect(passOn(7)).toBe('passed on')
    expect(fixture.seen.index).toBe(7)
    expect(passOn(6)).toBe('answered at 10')
    expect(fixture.seen.index).toBe(10)

    // Of a newer leader, which is ahead of this server.
    expect(passOn(12)).toBe('passed on')
    expect(passOn(11)).toBe('failed')
  })

  it('forwards lease reads, and all reads while it lags behind', () => {
    const fixture = new Fixture()
    expect(fixture.ask('a', 'LINEARIZABLE_LEASE')).toBe(false)
    expect(fixture.ask('b', 'SERIALIZABLE')).toBe(false)

    fixture.isInStep = false
    expect(fixture.ask('c')).toBe(false)
    expect(fixture.turns).toEqual([])
  })

  it('forwards the queries that exceed its limit', () => {
    const fixture = new Fixture()
    for (let at = 0; at < 4_096; at++) fixture.ask('kept')
    expect(fixture.ask('more')).toBe(false)

    fixture.reads.failAll()
    expect(fixture.ask('again')).toBe(true)
  })

  it('notifies waiting queries once when the leader changes or does not answer (E16)', async () => {
    const fixture = new Fixture()

    fixture.ask('a')
    fixture.turn()

    fixture.asked.shift()!.reject(new Error('gone'))
    await Promise.resolve()
    await Promise.resolve()
    fixture.ask('b')
    fixture.turn()

    fixture.ask('c')
    fixture.reads.failAll()
    await fixture.confirm(1)
    fixture.turn()

    expect(fixture.answers).toEqual(['a failed', 'b failed', 'c failed'])
    expect(fixture.asked).toEqual([])
  })
})
