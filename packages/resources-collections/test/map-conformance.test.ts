import { Subscribe, Unsubscribe } from '@copycat/resource-manager/testing'
import { testStateMachine } from '@copycat/resource-manager/test/conformance'
import { describe, it } from 'vitest'
import * as operations from '../src/map/map-operations.ts'
import { MapStateMachine } from '../src/map/map-state-machine.ts'
import { prefixEnd, ReadRange, DeleteRange } from '../src/sorted-map/sorted-map-operations.ts'
import { SortedMapStateMachine } from '../src/sorted-map/sorted-map-state-machine.ts'

const whole = { after: 0, through: 0, maxCount: 1000 }

testStateMachine({
  test: { describe, it },
  create: () => new MapStateMachine(),
  operation: (random, index) => {
    const key = random.pick(['a', 'b', 'c'])
    const value = random.pick(['1', '2'])
    const other = random.pick(['1', '2'])
    const retention = { ttl: random.chance(0.2) ? random.integer(500) : 0, isEphemeral: random.chance(0.2) }

    return random.pick([
      new Subscribe({ id: random.integer(2), topic: random.pick(['', 'a']) }),
      new Unsubscribe(random.integer(2)),
      new operations.SetIfVersion({ key, version: random.pick([0, index - 1]), value, retention }),
      new operations.DeleteIfVersion({ key, version: index - 1 }),
      new operations.SetValue({ key, value, retention }),
      new operations.SetIfAbsent({ key, value, retention }),
      new operations.GetAndSet({ key, value, retention }),
      new operations.Replace({ key, value, retention }),
      new operations.GetAndDelete(key),
      new operations.CompareAndSet({ acceptsNone: false, key, expected: value, value: other, retention }),
      new operations.CompareAndDelete({ key, value }),
      new operations.SetAll({ fields: [key, value, other, value], retention }),
      new operations.Increment({ key, by: random.pick([1, -200, 2 ** 40, Number.MAX_SAFE_INTEGER]), retention }),
      new operations.DeleteAll([key, 'c']),
      new operations.Clear(),
      new operations.Delete(key),
      new operations.Get(key),
      new operations.Has(key),
      new operations.GetAll([key, other]),
    ])
  },
  probes: [
    new operations.ReadPage({ ...whole, content: 'entries' }),
    new operations.ReadPage({ ...whole, content: 'keys' }),
    new operations.Size(),
    new operations.ReadPage({ ...whole, content: 'versions' }),
    new operations.ReadChanges({ topic: '', from: 1 }),
    new operations.ReadChanges({ topic: 'a', from: 50 }),
    new operations.GetVersioned('a'),
  ],
  logs: 8,
})

describe('a set of objects', () => {
  const spellings = ['\x82\xa1a\x01\xa1b\x00', '\x82\xa1b\x00\xa1a\x01', '\x82\xa1a\x01\xa1b\xd4C\x00\x00', 'c']
  testStateMachine({
    test: { describe, it },
    create: () => new MapStateMachine(),
    operation: (random) => {
      const key = random.pick(spellings)
      const retention = { ttl: random.chance(0.5) ? random.integer(500) : 0, isEphemeral: random.chance(0.7) }
      const add = new operations.SetIfAbsent({ key, value: '', retention })
      return random.pick([add, add, add, new operations.Delete(key), new Subscribe({ id: random.integer(2), topic: key })])
    },
    probes: [new operations.ReadPage({ ...whole, content: 'versions' }), new operations.GetAll(spellings), new operations.Size()],
    logs: 4,
  })
})

describe('a sorted map', () => {
  const range = { from: '', to: prefixEnd, content: 'entries', maxCount: 1000 } as const
  testStateMachine({
    test: { describe, it },
    create: () => new SortedMapStateMachine(),
    operation: (random) => {
      const key = random.pick(['a/1', 'a/2', 'b/1', 'c'])
      const retention = { ttl: random.chance(0.2) ? random.integer(500) : 0, isEphemeral: random.chance(0.2) }
      return random.pick([
        new Subscribe({ id: random.integer(2), topic: random.pick(['', 'a/']) }),
        new Unsubscribe(random.integer(2)),
        new operations.SetValue({ key, value: random.pick(['1', '2']), retention }),
        new operations.SetAll({ fields: [key, '1', 'b/2', '2'], retention }),
        new operations.DeleteAll([key, 'c']),
        new operations.Increment({ key, by: random.integer(400) - 200, retention }),
        new DeleteRange({ from: key, to: 'b/2' }),
      ])
    },
    probes: [new ReadRange({ ...range, reverse: false }), new ReadRange({ ...range, reverse: true }), new operations.Size()],
    logs: 4,
  })
})
