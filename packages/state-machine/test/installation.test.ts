import { expect, it } from 'vitest'
import { forEachInSlices, runToEnd, SnapshotParts, VersionedMap } from '../src/index.ts'
import { installationOf } from '../src/installation.ts'

function filledMap(size: number): VersionedMap<string> {
  const map = new VersionedMap<string>()
  for (let key = 0; key < size; key++) map.set(String(key), 'x'.repeat(100))
  return map
}

it('a map drops its old entries first, and pauses after at most 256 new ones', () => {
  const size = 5_000
  const minChunks = 5
  const chunks = [...new SnapshotParts(filledMap(size)).snapshot()]
  const map = new VersionedMap<string>()
  map.set('old', 'entry')

  const installation = new SnapshotParts(map).installInSlices(chunks)
  const pauses = Array.from(installation, () => ({ hasOldEntry: map.has('old'), size: map.size }))
  const steps = pauses.map((pause, at) => pause.size - (pauses[at - 1]?.size ?? 0))

  expect(chunks.length).toBeGreaterThan(minChunks)
  expect(Math.max(...steps)).toBe(256)
  expect(pauses.filter(({ hasOldEntry }) => hasOldEntry)).toEqual([])
  expect(pauses[0]!.size).toBeGreaterThan(0)
  expect(pauses[0]!.size).toBeLessThan(size / minChunks)
  expect(pauses.at(-1)!.size).toBe(size)
})

it('a subclass that overrides only install is installed by that method', () => {
  class CountedMap extends VersionedMap<string> {
    installs = 0

    override install(chunks: Iterable<Uint8Array>): void {
      super.install(chunks)
      this.installs += 1
    }
  }

  const map = new CountedMap()
  runToEnd(installationOf(map, filledMap(3).snapshot()))

  expect(map.installs).toBe(1)
  expect(map.size).toBe(3)
})

it('forEachInSlices visits every item, and pauses after each 256', () => {
  let visited = 0
  const installation = forEachInSlices(Array.from({ length: 600 }), () => void (visited += 1))

  expect(Array.from(installation, () => visited)).toEqual([256, 512])
  expect(visited).toBe(600)
})
