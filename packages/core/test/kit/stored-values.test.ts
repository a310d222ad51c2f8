import { StateMachineTester } from '@copycat/executor/testing'
import { type ClientSession, type Executor, type Position, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import {
  defineCommand,
  listField,
  noResult,
  permanent,
  StoredValues,
  textField,
  updateRetentionField,
} from '../../src/kit/index.ts'

const Store = defineCommand('store', { keys: listField(textField, 100_000), retention: updateRetentionField }, noResult)

class Shelf extends StateMachine {
  readonly ended: string[] = []
  readonly values = new StoredValues((key) => this.ended.push(key))

  get keys(): string[] {
    return Array.from(this.values.between(0, this.values.lastOrdinal), ([key]) => key)
  }

  configure(executor: Executor): void {
    this.values.configure(executor)
    executor.register(Store, (commit) => {
      const { keys, retention } = commit.operation.input
      for (const key of keys) this.values.set(key, 'value', retention, commit)
    })
  }

  override onClose(session: ClientSession, position: Position): void {
    this.values.end(session, position)
  }

  snapshot(): Iterable<Uint8Array> {
    return this.values.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.values.install(chunks)
  }
}

const restarted = (tester: StateMachineTester<Shelf>): StateMachineTester<Shelf> =>
  new StateMachineTester(new Shelf(), { snapshot: tester.snapshot() })

describe('StoredValues', () => {
  it('keep the place of a key that is overwritten', () => {
    const tester = new StateMachineTester(new Shelf())
    tester.register().submit(new Store({ keys: ['b', 'a', 'b'], retention: permanent }))
    expect(restarted(tester).machine.keys).toEqual(['b', 'a'])
  })

  it('expire after a snapshot, unless a later write has replaced their time to live', () => {
    const before = new StateMachineTester(new Shelf())
    before.register().submit(new Store({ keys: ['left', 'kept', 'replaced'], retention: { ttl: 100, isEphemeral: false } }))
    const tester = restarted(before)
    const session = tester.register()
    session.submit(new Store({ keys: ['kept'], retention: { ...permanent, keepsTtl: true } }))
    session.submit(new Store({ keys: ['replaced'], retention: permanent }))
    tester.advance(100)
    expect([tester.machine.keys, tester.machine.ended]).toEqual([['replaced'], ['left', 'kept']])
  })

  it('of an ended session vanish at once, and are removed in slices, also after a snapshot', () => {
    const before = new StateMachineTester(new Shelf())
    const [owner, keys] = [before.register(), Array.from({ length: 5_000 }, (_, at) => String(at))]
    owner.submit(new Store({ keys, retention: { ttl: 0, isEphemeral: true } }))
    before.expire(owner)
    const tester = restarted(before)
    const { values } = tester.machine
    expect([values.size, values.has(keys.at(-1)!), values.orphanCount > 0]).toEqual([0, false, true])
    for (let slice = 0; slice < 100 && values.orphanCount > 0; slice++) tester.advance(1)
    expect([...before.machine.ended, ...tester.machine.ended]).toEqual(keys)
  })
})
