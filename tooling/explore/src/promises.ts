import type { MemberId, Term } from '@copycat/utils'
import type { LogId, Logs } from './logs.ts'

/** What one event shows of a server, as far as a promise of Raft speaks of it. */
export type Fact =
  | { readonly type: 'votes'; readonly server: MemberId; readonly term: Term; readonly candidate: MemberId }
  | { readonly type: 'leads'; readonly server: MemberId; readonly term: Term; readonly log: LogId }
  /** The server knows now that all of `log` is committed. */
  | { readonly type: 'commits'; readonly server: MemberId; readonly term: Term; readonly log: LogId }
  | { readonly type: 'breaks'; readonly server: MemberId; readonly promise: string }

/** Numbers a history. Equal histories have the same number. */
export type HistoryId = number

export const beginning: HistoryId = 0

/** What all servers have shown so far. */
interface History {
  /** By server and term. */
  readonly votes: ReadonlyMap<string, MemberId>
  /** By term: who has led it, and with which log it began. */
  readonly leaders: ReadonlyMap<Term, { readonly server: MemberId; readonly log: LogId }>
  readonly committed: LogId
  /** In which term each committed entry was committed. */
  readonly commitTerms: readonly Term[]
}

/** Judges each fact by what was before it. */
export class Promises {
  readonly #logs: Logs
  readonly #only: string
  readonly #histories: History[] = []
  readonly #historyIds: Map<string, HistoryId> = new Map()
  readonly #facts: Fact[] = []
  readonly #factIds: Map<string, number> = new Map()
  /** By history and fact. */
  readonly #judged: Map<string, HistoryId | string> = new Map()

  /** @param only judges only promises that begin with this text. */
  constructor(logs: Logs, only: string = '') {
    this.#logs = logs
    this.#only = only
    this.#historyId({ votes: new Map(), leaders: new Map(), committed: 0, commitTerms: [] })
  }

  /** The most entries that were committed in any history. */
  get committedMost(): number {
    return Math.max(...this.#histories.map(({ commitTerms }) => commitTerms.length))
  }

  /** Numbers a fact. */
  factId(fact: Fact): number {
    const key = JSON.stringify(fact)
    let id = this.#factIds.get(key)
    if (id === undefined) {
      this.#factIds.set(key, (id = this.#facts.length))
      this.#facts.push(fact)
    }

    return id
  }

  /** @returns the history with this fact, or the promise that it breaks. */
  add(history: HistoryId, fact: number): HistoryId | string {
    const key = `${history} ${fact}`
    let judged = this.#judged.get(key)
    if (judged === undefined) {
      const next = this.#judge(this.#histories[history]!, this.#facts[fact]!)
      if (typeof next !== 'string') judged = this.#historyId(next)
      else judged = next.startsWith(this.#only) ? next : history
      this.#judged.set(key, judged)
    }

    return judged
  }

  /** @returns the promise that two of these logs break, if they do. */
  judgeLogs(logs: readonly LogId[]): string | undefined {
    for (const one of logs) for (const other of logs) if (!this.#logs.areMatching(one, other)) return 'log matching'
    return undefined
  }

  #judge(history: History, fact: Fact): History | string {
    switch (fact.type) {
      case 'breaks':
        return fact.promise
      case 'votes':
        return vote(history, fact)
      case 'leads':
        return this.#lead(history, fact)
      case 'commits':
        return this.#commit(history, fact)
    }
  }

  #lead(history: History, { server, term, log }: Extract<Fact, { type: 'leads' }>): History | string {
    const { leaders, committed, commitTerms } = history
    if (leaders.has(term)) return `one leader per term: ${leaders.get(term)!.server} and ${server} lead term ${term}`

    const known = commitTerms.findLastIndex((commitTerm) => commitTerm < term) + 1
    if (!this.#areEqual(log, committed, known)) return unsupported(server, term)

    return { ...history, leaders: new Map(leaders).set(term, { server, log }) }
  }

  #commit(history: History, { server, term, log }: Extract<Fact, { type: 'commits' }>): History | string {
    const { leaders, committed, commitTerms } = history
    const length = this.#logs.length(log)
    const before = commitTerms.length
    if (!this.#areEqual(log, committed, Math.min(length, before))) return `committed entries never change: ${server} has others`
    if (length <= before) return history

    for (const [later, leader] of leaders)
      if (later > term && !this.#areEqual(leader.log, log, length)) return unsupported(leader.server, later)
    return { ...history, committed: log, commitTerms: [...commitTerms, ...new Array<Term>(length - before).fill(term)] }
  }

  /** Whether two logs have the same first `length` entries. */
  #areEqual(one: LogId, other: LogId, length: number): boolean {
    return this.#logs.prefix(one, length) === this.#logs.prefix(other, length)
  }

  #historyId(history: History): HistoryId {
    const { votes, leaders, committed, commitTerms } = history
    const key = JSON.stringify([sorted(votes), sorted(leaders), committed, commitTerms])
    let id = this.#historyIds.get(key)
    if (id === undefined) {
      this.#historyIds.set(key, (id = this.#histories.length))
      this.#histories.push(history)
    }

    return id
  }
}

/** A text for each entry, in an order that does not depend on when it was added. */
function sorted(map: ReadonlyMap<unknown, unknown>): string[] {
  return Array.from(map, (entry) => JSON.stringify(entry)).sort()
}

function vote(history: History, { server, term, candidate }: Extract<Fact, { type: 'votes' }>): History | string {
  const key = `${server} in ${term}`
  const earlier = history.votes.get(key)
  if (earlier === candidate) return history
  if (earlier !== undefined) return `one vote per term: ${server} votes for ${earlier} and ${candidate} in term ${term}`

  return { ...history, votes: new Map(history.votes).set(key, candidate) }
}

function unsupported(server: MemberId, term: Term): string {
  return `leader completeness: ${server} leads term ${term} without an entry that was committed before`
}
