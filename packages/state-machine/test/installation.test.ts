import { expect, it } from 'vitest'
import { forEachInSlices, runToEnd, SnapshotParts, VersionedMap } from '../src/index.ts'
import { installationOf } from '../src/installation.ts'

function filledMap(size: number): VersionedMap<string> {
  const map = new VersionedMap<string>()
  for (let key = 0; key < size; key++) map.set(String(key), 'x'.repeat(100))
  return map
}

it('a map drops its old entries first, and pauses after each chunk', () => {
  const chunks = [...new SnapshotParts(filledMap(5_000)).snapshot()]
  const map = new VersionedMap<string>()

  map.set('old', 'entry')
  const sizes = Array.from(new SnapshotParts(map).installInSlices(chunks), () => (map.has('old') ? -1 : map.size))

  expect(chunks.length).toBeGreaterThan(5)
  expect(sizes).toHaveLength(chunks.length)
  expect(sizes[0]).toBeGreaterThan(0)
  expect(sizes[0]).toBeLessThan(1_000)
  expect(sizes.at(-1)).toBe(5_000)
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
