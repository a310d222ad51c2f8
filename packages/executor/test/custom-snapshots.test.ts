import { SnapshotList, SnapshotParts, type Snapshottable, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { StateMachineExecutor } from '../src/index.ts'

class Holder extends StateMachine {
  readonly state: object

  constructor(part: Snapshottable) {
    super()
    this.state = { part }
  }

  configure(): void {}
}

class Forwarder extends StateMachine {
  readonly part: Snapshottable

  constructor(part: Snapshottable) {
    super()
    this.part = part
  }

  configure(): void {}

  snapshot(): Iterable<Uint8Array> {
    return this.part.snapshot()
  }

  install(): void {}
}

const install = (): void => {}

describe.each<[string, (part: Snapshottable) => StateMachine]>([
  ['the state machine', (part) => new Forwarder(part)],
  ['a part of its state', (part) => new Holder(part)],
  ['nested parts', (part) => new Forwarder(new SnapshotParts(new SnapshotParts(part)))],
])('a custom snapshot of %s', (_, createMachine) => {
  it.each(['a generator', 'views of live bytes', 'a list of live objects'] as const)(
    'hides later changes if it is %s',
    (kind) => {
      const bytes = Buffer.of(1)
      const account = { deposits: [1] }
      const parts = {
        'a generator': {
          install,
          *snapshot() {
            yield Buffer.from(bytes)
          },
        },
        'views of live bytes': { install, snapshot: () => [bytes] },
        'a list of live objects': new SnapshotList(() => [account], install),
      }
      const executor = new StateMachineExecutor(createMachine(parts[kind]))
      const before = Buffer.concat([...executor.snapshot()])

      const chunks = executor.snapshot()
      bytes[0] = 2
      account.deposits.push(2)

      expect(Buffer.concat([...chunks])).toEqual(before)
    },
  )

  it('is not copied for a hash, nor for a snapshot if it has a hash of its own', () => {
    let taken = 0

    function* snapshot(): Generator<Uint8Array> {
      while (++taken % 100 !== 0) yield new Uint8Array(64 * 1024)
    }

    const plain = new StateMachineExecutor(createMachine({ install, snapshot }))
    const hashed = new StateMachineExecutor(
      createMachine({ install, snapshot: () => Object.assign(snapshot(), { stateHash: 1 }) }),
    )

    taken = 0
    plain.stateHash()
    hashed.snapshot()

    expect(taken).toBe(1)
  })
})
