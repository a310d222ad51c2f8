import { SnapshotList, StateMachine, VersionedMap } from '@copycat/state-machine'
import { hashFormat } from '@copycat/state-machine/runtime'
import { expectGolden } from '@copycat-tooling/vitest-config/golden'
import { expect, it } from 'vitest'
import { StateMachineExecutor } from '../src/index.ts'

// The log stores these hashes, so they must be the same in every release and on every version of Node.js. If one changes on
// purpose, raise `hashFormat`.

class Holder extends StateMachine {
  #items: readonly unknown[] = []
  readonly state = {
    plain: undefined as unknown,
    map: new VersionedMap<unknown>(),
    list: new SnapshotList<unknown>(
      () => this.#items,
      (items) => void (this.#items = items),
    ),
  }

  configure(): void {}
}

const values: Readonly<Record<string, unknown>> = {
  numbers: [0, -0, -1, 2 ** 31, 2 ** 53, 0.1 + 0.2, 5e-324, 1e21, Infinity, Number.NaN],
  bigints: [1n, -(2n ** 63n)],
  texts: ['', 'é😀', '\ud800', 'long '.repeat(1_000)],
  constants: [true, false, null, undefined],
  object: { b: 1, a: { 2: 'x', 1: ['y'] } },
  collections: [new Map([['k', new Set([2, 1])]])],
  date: new Date(1_700_000_000_000),
  bytes: [Uint8Array.of(1, 255), Buffer.from('abcde'), Float64Array.of(1.5)],
  error: Object.assign(new RangeError('no'), { cause: 1 }),
  large: Array.from({ length: 12_000 }, (_, at) => at),
}

function hashesOf(value: unknown): number[] {
  const places: ((machine: Holder) => unknown)[] = [
    ({ state }) => (state.plain = value),
    ({ state }) => state.map.set('key', value),
    ({ state }) => state.list.install(new SnapshotList(() => [value], String).snapshot()),
  ]
  return places.map((put) => {
    const machine = new Holder()
    const executor = new StateMachineExecutor(machine)
    const copy = new StateMachineExecutor(new Holder())

    put(machine)
    copy.install(executor.snapshot())

    expect(copy.stateHash()).toBe(executor.stateHash())

    return executor.stateHash()
  })
}

it('each kind of value has a fixed hash as plain data, in a VersionedMap and in a SnapshotList, also after a snapshot', () => {
  const hashes = Object.entries(values).map(([name, value]) => `${name}: ${hashesOf(value).join(' ')}`)
  const file = hashFormat === 1 ? 'golden/hashes.json' : `golden/hashes-${hashFormat}.json`

  expectGolden(new URL(file, import.meta.url), hashes)
})
