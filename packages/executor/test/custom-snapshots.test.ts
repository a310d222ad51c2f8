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

/** A snapshot of many chunks, which counts those that are taken from it. */
class CountedSnapshot {
  chunksTaken = 0;

  *chunks(): Generator<Uint8Array> {
    for (let chunk = 0; chunk < 100; chunk++) {
      this.chunksTaken += 1
      yield new Uint8Array(64 * 1024)
    }
  }
}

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

  it('is read only up to its first chunk for a hash', () => {
    const counted = new CountedSnapshot()
    const executor = new StateMachineExecutor(createMachine({ install, snapshot: () => counted.chunks() }))
    const takenAtStart = counted.chunksTaken

    executor.stateHash()

    expect(counted.chunksTaken).toBe(takenAtStart + 1)
  })

  it('is not copied for a snapshot if it has a hash of its own', () => {
    const counted = new CountedSnapshot()
    const snapshot = () => Object.assign(counted.chunks(), { stateHash: 1 })
    const executor = new StateMachineExecutor(createMachine({ install, snapshot }))
    const takenAtStart = counted.chunksTaken

    executor.snapshot()

    expect(counted.chunksTaken).toBe(takenAtStart)
  })
})
