import { ClientAccounts, defaultLimits, SessionRegistry } from '@copycat/replicated-state'
import type { Context } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import type { EntryAppender, ReadBarrier } from '../../src/interfaces/replicated-log.ts'
import { SessionExpiry } from '../../src/sessions/session-expiry.ts'
import { SessionLeases } from '../../src/sessions/session-leases.ts'
import { fake } from '../fake.ts'

interface Entries {
  readonly kind: string
  readonly count: number
  readonly placed: (firstIndex: number | undefined) => void
}

/** The expiry of one session with a time-out of a second; turns and timers come when the test says so. */
class Bench {
  now = 0
  readonly blocks: Entries[] = []
  readonly applied: (() => void)[] = []
  readonly leases: SessionLeases
  readonly expiry: SessionExpiry
  private readonly open: Entries[] = []
  private readonly reads: { ready(): void }[] = []
  private timer: () => void = () => {}
  private turns: (() => void)[] = []

  constructor() {
    const context = {
      monotonic: () => this.now,
      timer: (_at: number, callback: () => void) => {
        this.timer = callback
        return { cancel: () => {} }
      },
    } as unknown as Context

    const sessions = new SessionRegistry(new ClientAccounts(defaultLimits), fake({ sessionRegistered() {}, sessionEnded() {} }))
    sessions.apply(
      {
        kind: 'register',
        client: new Uint8Array(16),
        timeout: 1_000,
        replaces: 0,
        origin: { account: 'web', name: 'web-1', address: '10.0.0.7:1' },
      },
      { index: 7, time: 0 },
    )

    this.leases = new SessionLeases(context)
    this.leases.start(sessions.all())

    // As in a server, entries reach the log when their block is closed, or else at the end of the turn.
    const close = (): void => void this.blocks.push(...this.open.splice(0))
    const openBlock = fake<EntryAppender>({
      add: (kind, _body, count, placed) => {
        this.open.push({ kind, count, placed })
        this.turns.push(close)
      },
      close,
    })

    const reads = fake<ReadBarrier>({ add: (read) => void this.reads.push(read) })
    this.expiry = new SessionExpiry(
      context,
      fake({ openBlock, reads }),
      sessions,
      this.leases,
      (_index, applied) => void this.applied.push(applied),
    )
    this.expiry.start()
  }

  /** The leases are looked at, and the turn ends. */
  look(): void {
    this.timer()
    this.endTurn()
  }

  endTurn(): void {
    const turns = this.turns
    this.turns = []
    for (const turn of turns) turn()
  }

  /** A majority has answered. */
  confirm(): void {
    for (const read of this.reads.splice(0)) read.ready()
  }
}

describe('SessionExpiry', () => {
  it('ends a session in the turn in which a majority confirms the leader, before anything can come between', () => {
    const bench = new Bench()
    bench.now = 1_300

    bench.look()
    expect(bench.blocks).toEqual([])

    bench.confirm()
    expect(bench.blocks.map(({ kind, count }) => ({ kind, count }))).toEqual([{ kind: 'session', count: 1 }])

    bench.endTurn()
    expect(bench.blocks).toHaveLength(1)
  })

  it('leaves a session alone that was renewed before the majority answered', () => {
    const bench = new Bench()
    bench.now = 1_300

    bench.look()
    bench.leases.renew(7)
    bench.confirm()

    expect(bench.blocks).toEqual([])
  })

  it('makes renewals wait for the decision', () => {
    const bench = new Bench()
    const told: string[] = []
    expect(bench.expiry.afterPendingExpiry(7, () => void told.push('too early'))).toBe(false)

    bench.now = 1_300
    bench.look()
    bench.confirm()
    expect(bench.expiry.afterPendingExpiry(7, () => void told.push('judged'))).toBe(true)

    bench.blocks[0]!.placed(9)
    expect(told).toEqual([])

    bench.applied[0]!()
    expect(told).toEqual(['judged'])
    expect(bench.expiry.afterPendingExpiry(7, () => {})).toBe(false)
  })

  it('answers waiting requests as undecided if the leader steps down before the expiry is logged', () => {
    const bench = new Bench()
    const told: string[] = []
    bench.now = 1_300

    bench.look()
    bench.confirm()
    bench.expiry.afterPendingExpiry(7, () => void told.push('goes on'))
    bench.leases.clear()
    bench.expiry.stop()
    expect(told).toEqual(['goes on'])

    bench.blocks[0]!.placed(undefined)
    expect(told).toEqual(['goes on'])
  })
})
