import { expect, it } from 'vitest'
import { ProgramOrder } from '../src/store/program-order.ts'

it('ProgramOrder finds a read that misses an earlier put of its client, whichever is answered first', () => {
  const order = new ProgramOrder()

  expect(order.put('a', 1, 10)).toBeUndefined()
  expect(order.read('a', 1, 10)).toBeUndefined()
  expect(order.read('a', 1, 12)).toBeUndefined()

  // Asked after command 2, which took effect at 14.
  expect(order.read('a', 2, 13)).toBeUndefined()
  expect(order.put('a', 2, 14)).toEqual({ read: 13, put: 14 })
  expect(order.read('a', 2, 13)).toEqual({ read: 13, put: 14 })

  // Asked before command 3.
  expect(order.put('a', 3, 16)).toBeUndefined()
  expect(order.read('a', 2, 15)).toBeUndefined()
  expect(order.read('b', 3, 1)).toBeUndefined()
})
