import { describe, expect, it } from 'vitest'
import { SnapshotList, SnapshotParts, type Snapshottable, VersionedMap } from '../src/index.ts'

class State {
  numbers: readonly number[] = []
  readonly map = new VersionedMap<number>()
  readonly words = new VersionedMap<string>()
  readonly parts = new SnapshotParts(
    this.map,
    new SnapshotList<number>(
      () => [...this.numbers],
      (items) => {
        this.numbers = items
      },
    ),
    this.words,
  )
}

describe('SnapshotParts', () => {
  const partOf = (snapshot: Snapshottable['snapshot']): Snapshottable => ({ snapshot, install: () => {} })

  it('number the chunks of nested parts, even empty ones and those that a part reuses', () => {
    const reusing = partOf(function* () {
      const chunk = Uint8Array.of(7)
      yield chunk
      yield chunk.fill(8)
      yield chunk.subarray(1)
    })
    const empty = new SnapshotParts(new VersionedMap())

    const chunks = [...new SnapshotParts(empty, empty, new SnapshotParts(empty, reusing), empty).snapshot()]

    expect(chunks).toEqual([Uint8Array.of(2, 1, 7), Uint8Array.of(2, 1, 8), Uint8Array.of(2, 1)])
  })

  it("take their chunks from a `next` that has replaced a map's", () => {
    const map = new VersionedMap<string>()
    map.set('key', 'value')
    const replacements = [Uint8Array.of(9)].values()
    const wrapper = partOf(() => Object.assign(map.snapshot(), { next: () => replacements.next() }))

    expect([...new SnapshotParts(wrapper).snapshot()]).toEqual([Uint8Array.of(0, 9)])
  })

  it('capture all parts at once, and install each part from its own chunks', { tags: 'heavy' }, () => {
    const state = new State()
    state.numbers = Array.from({ length: 1000 }, (_, at) => at)

    for (let at = 0; at < 20_000; at++) state.map.set(`key ${at}`, at)
    state.words.set('a', 'before')
    const snapshot = state.parts.snapshot()
    const chunks = [snapshot.next().value as Uint8Array]

    state.numbers = []
    state.map.set('key 1', -1)
    state.words.set('a', 'after')
    chunks.push(...snapshot)

    const other = new State()
    other.words.set('b', 'gone')
    other.parts.install(chunks)

    expect(other.numbers).toHaveLength(1000)
    expect(other.map.size).toBe(20_000)
    expect(other.map.get('key 1')).toBe(1)
    expect([...other.words]).toEqual([['a', 'before']])
  })

  it('install an empty snapshot, and refuse chunks of an unknown part', () => {
    const state = new State()
    state.numbers = [1]

    state.parts.install([...new State().parts.snapshot()])

    expect(state.numbers).toEqual([])
    expect(() => state.parts.install([Uint8Array.of(3, 0)])).toThrow(RangeError)
    expect(() => state.parts.install([Uint8Array.of(2), Uint8Array.of(0)])).toThrow(RangeError)
  })

  it('release every part when the iteration ends early', () => {
    const state = new State()

    state.map.set('a', 1)
    const snapshot = state.parts.snapshot()
    snapshot.return?.()

    expect(snapshot.next().done).toBe(true)
  })
})

it('a part may read its only chunk without finishing the iteration', () => {
  const installed: number[] = []
  const partWith = (byte: number): Snapshottable => ({
    snapshot: () => [Uint8Array.of(byte)],
    install: ([chunk]) => void installed.push(...chunk!),
  })
  const parts = new SnapshotParts(partWith(7), partWith(8))

  parts.install(parts.snapshot())

  expect(installed).toEqual([7, 8])
})
