import type { ResourceType } from '@copycat/core'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { Journal } from './journal.ts'
import { Notebook, Tally, Write } from './notebook.ts'

/** A measured type that counts its lines, and reports what `counts` makes of their number. */
function measuredType(counts: (lines: number) => Record<string, number>): ResourceType {
  class Lines extends StateMachine {
    private readonly state = { lines: 0 }

    configure(executor: Executor): void {
      executor.register(Write, () => ++this.state.lines)
    }

    override summarize() {
      return { counts: counts(this.state.lines) }
    }
  }

  return class extends Notebook {
    static override readonly type = 'lines'
    static readonly hasMetrics = true

    static override stateMachine(): StateMachine {
      return new Lines()
    }
  }
}

function statsOfOldest(journal: Journal): object {
  const [ofType] = journal.first.measureResources()
  return ofType!.resources[0]!.stats
}

/** A journal without the second member, whose resources fall asleep after each entry. */
function singleMemberJournal(type: ResourceType): Journal {
  const hasSleeper = false
  return new Journal([type], hasSleeper)
}

/** One resource that was written to, one that was deleted, and one whose type is not measured. */
function mixedJournal(): Journal {
  const type = measuredType((lines) => ({ lines }))
  const journal = new Journal([type, Tally])
  const session = journal.register()

  journal.create('/other', Tally)
  journal.create('/deleted', type)
  const kept = journal.create('/kept', type)
  journal.command(kept, new Write('a'), session)
  journal.delete('/deleted')

  return journal
}

const statsOfKept = [{ type: 'lines', count: 1, resources: [{ path: '/kept', stats: { lines: 1 } }] }]

/** So many resources that the oldest are passivated. The figure `call` differs each time that a state is read. */
function crowdedJournal() {
  let calls = 0
  const type = measuredType((lines) => ({ lines, call: ++calls }))
  const journal = singleMemberJournal(type)
  const session = journal.register()

  // Newer paths sort first.
  const paths = Array.from({ length: 400 }, (_, number) => `/${999 - number}`)
  const [oldest] = paths.map((path) => journal.create(path, type))

  return { journal, session, paths, oldest: oldest! }
}

describe('the stats of resources', () => {
  it('follow commands and deletions, and leave out types that are not measured', () => {
    const journal = mixedJournal()

    expect(journal.first.measureResources()).toEqual(statsOfKept)
  })

  it('count a resource once after a snapshot has replaced a state that had it too', () => {
    const journal = mixedJournal()
    const { sessions, chunks } = journal.snapshot()
    const copy = [...chunks]
    const member = journal.restore(sessions, copy)

    const { manager } = journal.restore(sessions, copy, member)

    expect(manager.measureResources()).toEqual(statsOfKept)
  })

  it('are those of the 100 oldest resources', { tags: 'heavy' }, () => {
    const { journal, paths } = crowdedJournal()

    const [first] = journal.first.measureResources()

    expect(first!.count).toBe(paths.length)
    expect(first!.resources.map(({ path }) => path)).toEqual(paths.slice(0, 100))
  })

  it('are read from a passivated resource again only after a command', { tags: 'heavy' }, () => {
    const { journal, session, oldest } = crowdedJournal()

    const firstReading = journal.first.measureResources()
    const secondReading = journal.first.measureResources()
    expect(secondReading).toEqual(firstReading)

    journal.command(oldest, new Write('a'), session)
    // A resource falls asleep when two snapshots find that it is not used.
    for (let times = 0; times < 2; times++) Array.from(journal.first.snapshot())
    expect(statsOfOldest(journal)).toMatchObject({ lines: 1 })
  })

  it('are at most 16 finite numbers', () => {
    // The first of them is infinite.
    const figures = Object.fromEntries(Array.from({ length: 30 }, (_, number) => [`figure${number}`, 1 / number]))
    const type = measuredType(() => figures)
    const journal = singleMemberJournal(type)

    journal.create('/lines', type)

    expect(Object.keys(statsOfOldest(journal))).toEqual(Object.keys(figures).slice(1, 1 + 16))
  })

  it('are empty once the state machine throws', () => {
    let isBroken = false
    const type = measuredType((lines) => {
      if (isBroken) throw new Error('a mistake')
      return { lines }
    })
    const journal = singleMemberJournal(type)
    journal.create('/lines', type)
    expect(statsOfOldest(journal)).toEqual({ lines: 0 })

    isBroken = true

    expect(statsOfOldest(journal)).toStrictEqual({})
  })
})

it('a list of resources includes one whose summarize() throws, and the log names it', () => {
  const type = measuredType((lines) => {
    if (lines > 0) throw new Error('a mistake')
    return { lines }
  })
  const journal = singleMemberJournal(type)

  const broken = journal.create('/broken', type)
  journal.command(broken, new Write('a'), journal.register())
  journal.create('/sound', type)

  const warnings: string[] = []
  journal.first.attach({ publish: () => {}, warn: (message) => void warnings.push(message) })

  expect(journal.first.listResources({ prefix: '', after: '', limit: 5 })).toEqual([
    { path: '/broken', type: 'lines', counts: {} },
    { path: '/sound', type: 'lines', counts: { lines: 0 } },
  ])
  expect(warnings).toEqual([expect.stringMatching(/summarize\(\) of Lines threw "a mistake".*'\/broken'/)])
})
