// @module-tag heavy
import { oneClient, settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it, onTestFinished } from 'vitest'
import { DistributedMap } from '../src/index.ts'

const MiB = 1024 * 1024

const repeat = (type: string, count: number): string[] => Array.from({ length: count }, () => type)

/** A map with the key `document`, and a watch that has read everything so far. */
async function watchDocuments() {
  const { copycat, resource: map } = await oneClient(DistributedMap<string, Uint8Array>)
  const watch = map.watch()
  onTestFinished(async () => void (await watch.return()))

  /** Each change has 2 MiB, because it includes the previous value. */
  const save = async (times: number): Promise<void> => {
    for (let count = 0; count < times; count++) await map.set('document', new Uint8Array(MiB).fill(count))
  }

  /** @returns the types of the watch's next items, up to the first gap. */
  const read = async (count: number): Promise<string[]> => {
    const types: string[] = []
    while (types.length < count && !types.includes('gap')) {
      const { value } = await watch.next()
      types.push(value!.type)
    }
    return types
  }

  const first = read(1)
  await settled()
  await save(1)
  await first

  return { copycat, map, save, read }
}

describe('a watch of large values', () => {
  it('keeps 32 MiB for a stuck reader, and has as much room again after the gap', async () => {
    const { save, read } = await watchDocuments()

    for (let round = 0; round < 2; round++) {
      await save(20)
      expect(await read(17)).toEqual([...repeat('update', 16), 'gap'])
    }
  })

  it('reports no gap if the change that filled its buffer was the last', async () => {
    const { map, save, read } = await watchDocuments()
    await save(16)

    const reading = read(17)
    await settled()
    await map.delete('document')

    expect(await reading).toEqual([...repeat('update', 16), 'delete'])
  })

  it('reports no gap to a reader that stays a few changes behind', async () => {
    const { save, read } = await watchDocuments()
    await save(3)

    for (let count = 0; count < 25; count++) {
      await save(1)
      expect(await read(1)).toEqual(['update'])
    }
  })

  it('keeps all changes of a batch and of a transaction that each publish almost 16 MiB', async () => {
    const { copycat, map, read } = await watchDocuments()
    const entries = Array.from({ length: 8 }, (_, at): [string, Uint8Array] => [`key ${at}`, new Uint8Array(MiB - 1_000)])
    await map.setAll(entries)
    await read(8)

    await map.setAll(entries)
    await copycat.transaction((t) => entries.map(([key, value]) => t.on(map).set(key, value)))

    expect(await read(16)).toEqual(repeat('update', 16))
  })
})
