import type { PublishedChange } from '@copycat/kit'
import { settled } from '@copycat/resource-manager/test/worlds'
import { listenerOf } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { MapWatch, type WatchPorts } from '../src/map/map-watch.ts'

const MiB = 1024 * 1024

/** All values are views of this, so the tests need little memory. */
const zeros = new Uint8Array(MiB)

const ignore = () => listenerOf(() => undefined)

/** A map without a history, so that its watch reports a gap whenever it has dropped a change. */
class WatchedMap {
  /** What the watch has yielded. */
  readonly seen = { entries: 0, changes: 0, gaps: 0 }
  /** Runs while the watch waits for the map's history. */
  duringCatchUp = (): void => undefined
  private version = 1
  private lastSeen = 0
  private onChange: (change: PublishedChange) => void = () => undefined
  private readonly items: ReturnType<MapWatch['read']>

  constructor(entries: number, entryBytes: number) {
    const ports: WatchPorts = {
      created: 1,
      listen: async (onChange) => {
        this.onChange = onChange
        return ignore()
      },
      changes: async (from, onReceived) => {
        if (from > 0) this.duringCatchUp()
        onReceived({ through: this.version, isComplete: from === 0, changes: [] })
      },
      async *state() {
        for (let key = 0; key < entries; key++)
          yield ['set', 1, Buffer.from(String(key)), zeros.subarray(0, entryBytes), undefined]
      },
      idOf: ([, , key]) => String(key),
      deletionError: () => new Error('deleted'),
      onLeaseEnd: ignore,
      isClosing: () => false,
      onClosing: ignore,
      confirm: async () => undefined,
    }

    this.items = new MapWatch(ports, { initial: true }).read()
    onTestFinished(() => void this.items.return())
  }

  /** Each change has twice `valueBytes`, because it includes the previous value. */
  write(count: number, valueBytes: number): void {
    const value = zeros.subarray(0, valueBytes)
    for (let written = 0; written < count; written++) {
      this.version += 1
      this.onChange(['update', this.version, zeros.subarray(0, 1), value, value])
    }
  }

  async read(count: number): Promise<void> {
    for (let read = 0; read < count; read++) {
      const { value } = await this.items.next()
      if (value === undefined) this.seen.gaps += 1
      else if (value[1] === 0) this.seen.entries += 1
      else this.countChange(value[0])
    }
  }

  /** Writes one change for every two items that it reads, until the reader has got all of them or a gap. */
  async catchUp(entries: number, valueBytes: number): Promise<void> {
    while (this.seen.gaps === 0 && (this.seen.entries < entries || this.version - this.lastSeen > 1)) {
      await this.read(2)
      this.write(1, valueBytes)
    }
  }

  /** Writes far too much while the reader is stuck. @returns how many changes it gets before the gap. */
  async overflow(valueBytes: number): Promise<number> {
    const { changes, gaps } = this.seen
    this.write(20_000, valueBytes)

    while (this.seen.gaps === gaps) await this.read(1)
    return this.seen.changes - changes
  }

  private countChange([, version]: PublishedChange): void {
    if (version <= this.lastSeen) throw new Error(`version ${version} follows ${this.lastSeen}`)

    this.lastSeen = version
    this.seen.changes += 1
  }
}

describe('a watch of the initial state whose reader is faster than the writers', () => {
  it.each([
    ['more than 1,024 changes', { entries: 4_000, entryBytes: 10, valueBytes: 10 }],
    ['more than 32 MiB', { entries: 100, entryBytes: MiB, valueBytes: MiB }],
    ['changes that are far larger than its entries', { entries: 100, entryBytes: 10, valueBytes: MiB }],
  ])('catches up without a gap on %s', async (_, { entries, entryBytes, valueBytes }) => {
    const map = new WatchedMap(entries, entryBytes)

    await map.catchUp(entries, valueBytes)

    expect(map.seen).toEqual({ entries, changes: entries - 2, gaps: 0 })
  })

  it('reports a gap rather than buffer more than 128 MiB for a small map', async () => {
    const map = new WatchedMap(1_000, 10)

    await map.catchUp(1_000, MiB)

    expect(map.seen).toMatchObject({ changes: 64, gaps: 1 })
  })
})

describe('a watch keeps for a stuck reader', () => {
  it('one more change for each entry that it has yielded', async () => {
    const map = new WatchedMap(3_000, 10)
    await map.read(500)

    expect(await map.overflow(10)).toBe(1_025 + 500)
  })

  it('twice the bytes of the entries that it has yielded', async () => {
    const map = new WatchedMap(100, MiB - 10)
    await map.read(30)

    expect(await map.overflow(MiB)).toBe(16 + 30)
  })

  it.each([
    ['10,000 more changes', { entries: 15_000, bytes: 10, kept: 1_025 + 10_000 }],
    ['96 MiB more', { entries: 500, bytes: MiB, kept: 16 + 48 }],
  ])('at most %s, however large the map is', async (_, { entries, bytes, kept }) => {
    const map = new WatchedMap(entries, bytes)
    await map.read(entries - 1)

    expect(await map.overflow(bytes)).toBe(kept)
  })

  it('no room for large changes that never came', async () => {
    const map = new WatchedMap(1_000, 0)
    await map.read(1)
    map.write(1, MiB)
    await map.read(500)

    expect(await map.overflow(MiB)).toBe(17 + 1)
  })

  describe.each([
    ['changes', { entries: 2_000, bytes: 10, usual: 1_025 }],
    ['bytes', { entries: 40, bytes: MiB, usual: 16 }],
  ])('the usual number of %s', (_, { entries, bytes, usual }) => {
    it('after a state during which nothing changed', async () => {
      const map = new WatchedMap(entries, bytes)
      await map.read(entries)
      const waiting = map.read(1)
      await settled()

      map.write(20_000, bytes)
      await waiting
      await map.overflow(bytes)

      expect(map.seen.changes).toBe(usual)
    })

    it('beyond those that it had yet to work off', async () => {
      const map = new WatchedMap(entries, bytes)
      await map.read(entries)
      map.write(entries, bytes)
      await map.read(entries - 5)

      expect(await map.overflow(bytes)).toBe(usual + 5)
    })
  })

  it('the usual number of bytes after a catch-up has replaced the waiting changes', async () => {
    const map = new WatchedMap(0, 0)
    const first = map.read(1)
    await settled()
    map.write(1, 0)
    await first

    // The answer covers these changes, so the watch drops them.
    map.duringCatchUp = () => map.write(10, MiB)
    await map.overflow(MiB)
    map.duringCatchUp = () => undefined

    expect(await map.overflow(MiB)).toBe(16)
  })
})
