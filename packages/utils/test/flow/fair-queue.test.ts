import { describe, expect, it } from 'vitest'
import { FairQueue } from '../../src/flow/index.ts'

/** The first letter of an item is its client. */
function queueOf(...items: string[]): FairQueue<string, string> {
  const queue = new FairQueue<string, string>()
  for (const item of items) queue.push(item[0]!, item)
  return queue
}

const serve = (queue: FairQueue<string, string>): unknown[] => Array.from(queue.clients(), (client) => queue.shift(client))

describe('FairQueue', () => {
  it('serves the clients in turn, and the items of each in their order', () => {
    const queue = queueOf('a1', 'a2', 'a3', 'b1', 'c1', 'c2')

    expect(serve(queue)).toEqual(['a1', 'b1', 'c1', 'a2', 'c2', 'a3'])
    expect(queue.isEmpty).toBe(true)
    expect(queue.has('a')).toBe(false)
    expect(queue.shift('a')).toBeUndefined()
  })

  it('keeps an item that is put back before the others of its client, but after the other clients', () => {
    const queue = queueOf('a1', 'a2', 'b1')
    queue.unshift('a', queue.shift('a')!)

    expect(serve(queue)).toEqual(['b1', 'a1', 'a2'])
  })

  it('returns all items when it is cleared', () => {
    const queue = queueOf('a1', 'b1', 'a2')

    expect(queue.clear()).toEqual(['a1', 'a2', 'b1'])
    expect(queue.isEmpty).toBe(true)
  })
})
