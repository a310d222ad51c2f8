import { beforeEach, describe, expect, it } from 'vitest'
import { type LogId, Logs } from '../src/logs.ts'
import { beginning, type Fact, Promises } from '../src/promises.ts'

describe('the promises of Raft', () => {
  let logs: Logs
  /** A log with an entry for each term. */
  const log = (...terms: number[]): LogId => logs.intern(terms.map((term, position) => ({ term, value: `${term}.${position}` })))

  /** What becomes of these facts, in their order. */
  function judge(...facts: Fact[]): number | string {
    const promises = new Promises(logs)
    return facts.reduce<number | string>(
      (history, fact) => (typeof history === 'string' ? history : promises.add(history, promises.factId(fact))),
      beginning,
    )
  }

  beforeEach(() => {
    logs = new Logs()
  })

  it('allow a repeated vote, and no other one in the same term', () => {
    const vote = { type: 'votes', server: 3, term: 1, candidate: 1 } as const

    expect(judge(vote, vote, { ...vote, term: 2, candidate: 2 })).toBeTypeOf('number')
    expect(judge(vote, { ...vote, candidate: 2 })).toBe('one vote per term: 3 votes for 1 and 2 in term 1')
  })

  it('allow one leader per term', () => {
    const leader = { type: 'leads', server: 1, term: 1, log: 0 } as const
    expect(judge(leader, { ...leader, server: 2 })).toBe('one leader per term: 1 and 2 lead term 1')
  })

  it('require that a leader has what was committed in earlier terms, in whatever order that becomes known', () => {
    const commit = { type: 'commits', server: 1, term: 2, log: log(1, 2) } as const
    const leader = { type: 'leads', server: 2, term: 3, log: log(1) } as const

    expect(judge(commit, leader)).toMatch('leader completeness: 2 leads term 3')
    expect(judge(leader, commit)).toMatch('leader completeness: 2 leads term 3')
    expect(judge(commit, { ...leader, log: log(1, 2, 2) })).toBeTypeOf('number')
  })

  it('let a late leader of an earlier term lack what was committed since', () => {
    const commit = { type: 'commits', server: 1, term: 3, log: log(3) } as const
    expect(judge(commit, { type: 'leads', server: 2, term: 2, log: 0 })).toBeTypeOf('number')
  })

  it('forbid that a committed entry changes', () => {
    const commit = { type: 'commits', server: 1, term: 2, log: log(1, 2) } as const

    expect(judge(commit, { ...commit, server: 2, log: log(1) })).toBeTypeOf('number')
    expect(judge(commit, { ...commit, server: 2, log: log(2) })).toMatch('committed entries never change')
  })

  it('require that logs are the same up to an entry of the same term', () => {
    const promises = new Promises(logs)
    const other = logs.intern([
      { term: 1, value: 'other' },
      { term: 2, value: '2.1' },
    ])

    expect(promises.judgeLogs([log(1, 2), log(1, 3), log(1)])).toBeUndefined()
    expect(promises.judgeLogs([log(1, 2), other])).toBe('log matching')
  })
})
