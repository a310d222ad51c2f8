import { Serializer } from '@copycat/serializer'
import { expect, it } from 'vitest'
import { opaqueText, Spellings } from '../src/index.ts'

const textOf = (value: unknown): string => opaqueText(new Serializer().encode(value))

it('Spellings takes no room for canonical keys, and lists the others in a fixed order', () => {
  const abc = textOf({ a: 1, b: 2, c: 3 })
  const bac = textOf({ b: 2, a: 1, c: 3 })
  const cab = textOf({ c: 3, a: 1, b: 2 })
  const spellings = new Spellings()
  for (const key of [abc, textOf('text'), textOf(7)]) spellings.add(key)
  expect(spellings.memoryBytes()).toBe(0)

  for (const key of [cab, bac]) spellings.add(key)
  expect(spellings.othersOf(abc)).toEqual([bac, cab])

  for (const key of [cab, bac]) spellings.delete(key)
  expect({ others: spellings.othersOf(cab), bytes: spellings.memoryBytes() }).toEqual({ others: [abc], bytes: 0 })
})
