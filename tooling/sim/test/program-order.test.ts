import { describe, expect, it } from 'vitest'
import { ProgramOrder } from '../src/store/program-order.ts'

describe('ProgramOrder', () => {
  // Commands are numbered by their client, and take effect at an index of the log.
  const command = 2
  const index = 14

  it('accepts reads that see the earlier put of their client', () => {
    const order = new ProgramOrder()

    expect(order.put('a', command, index)).toBeUndefined()
    expect(order.read('a', command, index)).toBeUndefined()
    expect(order.read('a', command, index + 2)).toBeUndefined()
  })

  it('finds a read that misses an earlier put, whichever is answered first', () => {
    const order = new ProgramOrder()
    order.put('a', command - 1, 10)
    order.read('a', command - 1, 12)
    const violation = { read: index - 1, put: index }

    expect(order.read('a', command, index - 1)).toBeUndefined()
    expect(order.put('a', command, index)).toEqual(violation)
    expect(order.read('a', command, index - 1)).toEqual(violation)
  })

  it('accepts a read that misses a later put, or a put of another key', () => {
    const order = new ProgramOrder()
    order.put('a', command, index)
    order.read('a', command, index - 1)

    expect(order.put('a', command + 1, index + 2)).toBeUndefined()
    expect(order.read('a', command, index + 1)).toBeUndefined()
    expect(order.read('b', command + 1, 1)).toBeUndefined()
  })
})
