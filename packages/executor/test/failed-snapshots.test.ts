import { SnapshotParts, type Snapshottable, StateMachine, VersionedMap } from '@copycat/state-machine'
import { hashSnapshot } from '@copycat/state-machine/internal'
import { describe, expect, it, vi } from 'vitest'
import { StateMachineExecutor } from '../src/index.ts'

type Snapshot = Snapshottable['snapshot']

const failure = new Error('this value cannot be encoded')

function fail(): never {
  throw failure
}

const partOf = (snapshot: Snapshot): Snapshottable => ({ snapshot, install: () => {} })

/** A map with one entry, which counts the captures that its writes still have to update. */
class CountingMap extends VersionedMap<number> {
  constructor(encode = (value: number) => Uint8Array.of(value)) {
    super({ codec: { encode, decode: ([value]) => value!, hash: (value) => value } })
    this.set('key', 1)
  }

  get openCaptures(): number {
    return this['store'].captures.size
  }
}

function takeSnapshot(snapshot: Snapshot): Uint8Array[] {
  class Machine extends StateMachine {
    configure(): void {}

    snapshot(): Iterable<Uint8Array> {
      return snapshot()
    }

    install(): void {}
  }

  return [...new StateMachineExecutor(new Machine()).snapshot()]
}

describe.each<[string, (part: Snapshottable) => Snapshot]>([
  ['returns the chunks', (part) => () => part.snapshot()],
  [
    'yields the chunks',
    (part) =>
      function* () {
        yield* part.snapshot()
      },
  ],
])('a failed snapshot of a class that %s', (_, snapshotOf) => {
  it('releases the map that failed', () => {
    const map = new CountingMap(fail)

    expect(() => takeSnapshot(snapshotOf(map))).toThrow(failure)

    expect(map.openCaptures).toBe(0)
  })

  it('releases the maps that it did not reach', () => {
    const map = new CountingMap()
    const parts = new SnapshotParts(new CountingMap(fail), map)

    expect(() => takeSnapshot(snapshotOf(parts))).toThrow(failure)

    expect(map.openCaptures).toBe(0)
  })
})

it("a failed snapshot ends a class's own lazy iterator", () => {
  const chunks = { stateHash: 0, next: fail, return: vi.fn(), [Symbol.iterator]: () => chunks }

  expect(() => takeSnapshot(() => chunks)).toThrow(failure)

  expect(chunks.return).toHaveBeenCalled()
})

it('a failed hash releases the maps that it did not reach', () => {
  const map = new CountingMap()
  const broken = partOf(function* () {
    yield fail()
  })

  expect(() => hashSnapshot(new SnapshotParts(broken, map).snapshot())).toThrow(failure)

  expect(map.openCaptures).toBe(0)
})
