import { Command, ScheduledCommand } from '@copycat/protocol'
import { type CompactionMode, type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { StateMachineTester } from '../src/testing/index.ts'

class Note extends Command {
  static readonly operation = 'note'
}

class Ring extends ScheduledCommand {
  static readonly operation = 'ring'
}

class Newer extends Command {
  static readonly operation = 'newer'
  static readonly since = 2
}

class Diary extends StateMachine {
  override readonly compaction: CompactionMode
  readonly state = { lines: [] as string[], owners: new Set<number>() }

  constructor(compaction: CompactionMode = 'state') {
    super()
    this.compaction = compaction
  }

  configure(executor: Executor): void {
    executor.register(Note, (commit) => {
      this.state.owners.add(commit.session.id)
      this.state.lines.push(`note ${commit.revision}`)
      executor.schedule(10, new Ring())
    })
    executor.register(Ring, ({ revision }) => void this.state.lines.push(`ring ${revision}`))
    executor.register(Newer, () => {})
  }

  override onRevision(revision: number): void {
    this.state.lines.push(`upgrade ${revision}`)
  }

  override owningSessions(): Iterable<number> {
    return this.state.owners
  }

  override onClose({ id }: { id: number }): void {
    if (this.state.owners.delete(id)) this.state.lines.push('close')
  }
}

describe('the revision of a state machine', () => {
  it.each(['state', 'entries'] as const)('upgrades step by step before a timer, and survives snapshots of %s', (compaction) => {
    const tester = new StateMachineTester(new Diary(compaction), { revision: 1 })
    const session = tester.register()

    session.submit(new Note())
    tester.advance(10)
    session.submit(new Note())
    expect(() => session.submit(new Newer())).toThrow("no operation 'newer' at revision 1")

    const early = new StateMachineTester(new Diary(compaction), { revision: 3, snapshot: tester.snapshot() })
    expect(early.stateHash()).toBe(tester.stateHash())

    early.advance(10)
    const late = new StateMachineTester(new Diary(compaction), { revision: 3, snapshot: early.snapshot() })
    expect(late.stateHash()).toBe(early.stateHash())

    late.session(session.id).submit(new Note())
    expect(late.machine.state.lines).toEqual(['note 1', 'ring 1', 'note 1', 'upgrade 2', 'upgrade 3', 'ring 3', 'note 3'])
  })

  it('upgrades before the end of a session only if that owns something, because not all replicas hear of the others', () => {
    const tester = new StateMachineTester(new Diary(), { revision: 1 })
    const owner = tester.register()
    const other = tester.register()

    owner.submit(new Note())
    tester.upgrade(2)
    tester.expire(other)
    expect(tester.machine.state.lines).toEqual(['note 1'])

    tester.expire(owner)
    expect(tester.machine.state.lines).toEqual(['note 1', 'upgrade 2', 'close'])
  })

  it('must be at least the `since` of each operation', () => {
    class Incomplete extends Diary {
      static readonly revision = 1
    }

    expect(() => new StateMachineTester(new Incomplete())).toThrow("since of operation 'newer'")
  })
})
