import { KeyTable, SnapshotList, StateMachine, VersionedMap } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { StateMachineExecutor } from '../src/index.ts'

/** Milliseconds of processor time. Each case takes a few here, and many thousands if its cost is not linear. */
function cpuOf(work: () => void): number {
  const before = process.cpuUsage()
  work()
  return process.cpuUsage(before).user / 1_000
}

class Holder extends StateMachine {
  readonly state = { value: 0 as unknown }
  configure(): void {}
}

describe('state that a client has chosen', () => {
  it('may have many long keys of one length, which V8 does not hash', () => {
    const table = new KeyTable<number>()
    const keys = Array.from({ length: 4_000 }, (_, at) => String((at * 7) % 4_000).padStart(17_000, 'x'))
    expect(cpuOf(() => keys.forEach((key, at) => table.set(key, at)))).toBeLessThan(1_000)

    table.set(keys[1]!, -1)
    expect(table.delete(keys[2]!)).toBe(true)
    expect(table.delete(keys[2]!)).toBe(false)
    expect(table.has(keys[2]!)).toBe(false)
    expect(table.size).toBe(3_999)
    expect(keys.slice(0, 4).map((key) => table.get(key))).toEqual([0, -1, undefined, 3])
    expect(table.some((value) => value === -1)).toBe(true)
  })

  it('may turn over like a queue while a snapshot is written', () => {
    const map = new VersionedMap<number>()

    for (let at = 0; at < 8_000; at++) map.set(`a${at}`, at)
    const capture = map.capture()

    for (let at = 0; at < 8_000; at++) {
      map.delete(`a${at}`)
      map.set(`b${at}`, at)
    }

    expect(cpuOf(() => expect([...capture]).toHaveLength(8_000))).toBeLessThan(1_000)
  })

  it('gets chunks by its bytes', () => {
    const items = ['a', 'b'.repeat(600_000), 'c'.repeat(600_000), 'd', 'e']
    let installed: readonly string[] = []
    const list = new SnapshotList(
      () => items,
      (read) => void (installed = read),
    )
    const chunks = [...list.snapshot()]

    list.install(chunks)

    expect(chunks).toHaveLength(3)
    expect(installed).toEqual(items)
  })

  it.each([
    ['a huge number', () => -(1n << 40_000_000n) + 1n],
    ['many long texts', () => new Array<string>(256).fill('x'.repeat(4e6))],
  ])('is hashed quickly if a field has %s', (_, make) => {
    const machine = new Holder()
    const executor = new StateMachineExecutor(machine)
    machine.state.value = make()

    expect(cpuOf(() => executor.stateHash())).toBeLessThan(1_000)
  })
})
