import { SeededRandom } from '@copycat/utils/testing'
import { describe, expect, it } from 'vitest'
import { Layer, type StateView } from '../src/layer.ts'

const empty: StateView = { get: () => undefined, nextKey: () => undefined, previousKey: () => undefined }

describe('a layer', () => {
  it.each(['', 'z'])('takes linear time to find and delete the first key again and again (adding "%s")', (added) => {
    const rows = new Layer(empty)

    for (let row = 0; row < 1_000; row++) rows.put(String(row), 'value')
    let lookups = 0
    const layer = new Layer({
      get: (key) => rows.get(key),
      previousKey: (to) => rows.previousKey(to),
      nextKey: (from) => {
        lookups++
        return rows.nextKey(from)
      },
    })
    for (let row = 0; row < 1_000; row++) {
      layer.put(new Layer(layer).nextKey('')!, null)
      if (added !== '') layer.put(added + String(row), 'value')
    }

    expect(layer.nextKey('')).toBe(added === '' ? undefined : 'z0')
    expect(lookups).toBeLessThan(4_000)
  })

  it('finds exactly the keys that have a value, while its writes are applied below and forgotten', () => {
    const random = SeededRandom.of(1, 'layer')
    const keys = 'a b c d e f g h i j'.split(' ')
    const applied = new Layer(empty)
    const layer = new Layer(applied)

    for (let round = 0; round < 5_000; round++) {
      const key = random.pick(keys)
      const from = random.pick(keys)
      const action = random.pick(['set', 'delete', 'delete', 'apply'])

      if (action === 'apply') {
        applied.put(key, layer.get(key) ?? null)
        layer.forget(key)
      } else layer.put(key, action === 'set' ? 'value' : null)
      expect(layer.nextKey(from)).toBe(keys.find((each) => each >= from && layer.get(each) !== undefined))
      expect(layer.previousKey(from)).toBe(keys.findLast((each) => each < from && layer.get(each) !== undefined))
    }
  })
})
