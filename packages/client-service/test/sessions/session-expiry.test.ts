import { ClientAccounts, defaultLimits, SessionRegistry } from '@copycat/replicated-state'
import type { Context } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import type { EntryAppender, ReadBarrier } from '../../src/interfaces/replicated-log.ts'
import { SessionExpiry } from '../../src/sessions/session-expiry.ts'
import { SessionLeases } from '../../src/sessions/session-leases.ts'
import { fake } from '../fake.ts'

const sessionId = 7
const timeout = 1_000
const afterTimeout = timeout + 300

interface Entries {
  readonly kind: string
  readonly count: number
  readonly placed: (firstIndex: number | undefined) => void
}

/** The expiry of one session with a time-out of a second; turns and timers come when the test says so. */
class Fixture {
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
        timeout,
        replaces: 0,
        origin: { account: 'web', name: 'web-1', address: '10.0.0.7:1' },
      },
      { index: sessionId, time: 0 },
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
    const fixture = new Fixture()
    fixture.now = afterTimeout

    fixture.look()
    expect(fixture.blocks).toEqual([])

    fixture.confirm()
    expect(fixture.blocks.map(({ kind, count }) => ({ kind, count }))).toEqual([{ kind: 'session', count: 1 }])

    fixture.endTurn()
    expect(fixture.blocks).toHaveLength(1)
  })

  it('leaves a session alone that was renewed before the majority answered', () => {
    const fixture = new Fixture()
    fixture.now = afterTimeout

    fixture.look()
    fixture.leases.renew(sessionId)
    fixture.confirm()

    expect(fixture.blocks).toEqual([])
  })

  it('makes renewals wait for the decision', () => {
    const fixture = new Fixture()
    const reported: string[] = []
    expect(fixture.expiry.afterPendingExpiry(sessionId, () => void reported.push('too early'))).toBe(false)

    fixture.now = afterTimeout
    fixture.look()
    fixture.confirm()
    expect(fixture.expiry.afterPendingExpiry(sessionId, () => void reported.push('judged'))).toBe(true)

    // Logging the expiry does not decide it, but applying it does.
    fixture.blocks[0]!.placed(9)
    expect(reported).toEqual([])

    fixture.applied[0]!()
    expect(reported).toEqual(['judged'])
    expect(fixture.expiry.afterPendingExpiry(sessionId, () => {})).toBe(false)
  })

  it('answers waiting requests as undecided if the leader steps down before the expiry is logged', () => {
    const fixture = new Fixture()
    const reported: string[] = []
    fixture.now = afterTimeout
    fixture.look()
    fixture.confirm()
    fixture.expiry.afterPendingExpiry(sessionId, () => void reported.push('goes on'))

    fixture.leases.clear()
    fixture.expiry.stop()
    expect(reported).toEqual(['goes on'])

    fixture.blocks[0]!.placed(undefined)
    expect(reported).toEqual(['goes on'])
  })
})
