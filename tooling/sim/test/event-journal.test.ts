import type { ClientCore } from '@copycat/client/internal'
import { describe, expect, it } from 'vitest'
import { EventJournal } from '../src/store/event-journal.ts'

/** A journal with one client. Its session 5 was sent one event at each of these indexes. */
class Fixture {
  readonly broken: string[] = []
  readonly journal: EventJournal
  readonly session: { id: number } = { id: 5 }
  private event: (event: unknown) => void = () => {}
  private gap: () => void = () => {}

  constructor(mayLose: boolean, ...indexes: readonly number[]) {
    this.journal = new EventJournal({ mayLose, fail: (invariant) => void this.broken.push(invariant) })
    for (const [at, index] of indexes.entries()) this.journal.told(5, at + 1, index)

    const { session } = this
    Object.assign(session, {
      onReceive: (callback: (event: unknown) => void) => {
        this.event = callback
      },
      onGap: (callback: () => void) => {
        this.gap = callback
      },
    })
    this.journal.watch({ session } as unknown as ClientCore, 'a client')
  }

  /** Delivers events to the client by their numbers; 0 is a gap. */
  hears(...numbers: readonly number[]): this {
    for (const number of numbers) {
      if (number === 0) this.gap()
      else this.event([number, number * 10, 'put r0'])
    }
    return this
  }
}

describe('EventJournal', () => {
  it('accepts events that arrive once and in order, or after an allowed gap', () => {
    expect(new Fixture(false, 10, 20, 30).hears(1, 2, 3).broken).toEqual([])
    expect(new Fixture(true, 10, 20, 30).hears(1, 0, 3).broken).toEqual([])
  })

  it('accepts a session that replaces an ended one: it begins with a reported gap and has its own numbers', () => {
    const fixture = new Fixture(false, 10, 20).hears(1, 2)

    for (const [number, index] of [10, 20].entries()) fixture.journal.told(9, number + 1, index)
    fixture.session.id = 9

    expect(fixture.hears(0, 1, 2).broken).toEqual([])
    expect(fixture.hears(0).broken).toEqual(['event-gaps'])
  })

  it('reports a replacing session without a reported gap, or without its first event', () => {
    const silent = new Fixture(false, 10, 20).hears(1)
    silent.session.id = 9
    expect(silent.hears(1).broken).toEqual(['event-order'])

    const fixture = new Fixture(false, 10, 20).hears(1)
    fixture.journal.told(9, 1, 10)
    fixture.journal.told(9, 2, 20)
    fixture.session.id = 9
    expect(fixture.hears(0, 2).broken).toEqual(['event-gaps'])
  })

  it('reports an event that arrives twice, out of order, or was never published', () => {
    expect(new Fixture(false, 10, 20).hears(1, 1).broken).toEqual(['event-order'])
    expect(new Fixture(true, 10, 20).hears(0, 2, 1).broken).toEqual(['event-order'])
    expect(new Fixture(false, 11, 20).hears(1).broken).toEqual(['event-order'])
  })

  it('reports a missing event without a gap, and a gap although nothing was lost', () => {
    expect(new Fixture(false, 10, 20).hears(2).broken).toEqual(['event-gaps'])
    expect(new Fixture(false, 10, 20).hears(1, 0).broken).toEqual(['event-gaps'])
  })

  it('reports a result that arrives before an event on which it depends', () => {
    const fixture = new Fixture(false, 10, 20, 30).hears(1)
    fixture.journal.answered(5, 15, 'get')
    fixture.journal.counted(5, 1)
    expect(fixture.broken).toEqual([])

    fixture.journal.answered(5, 20, 'get')
    fixture.journal.counted(5, 2)
    expect(fixture.broken).toEqual(['events-before-results', 'events-before-results'])
  })
})
