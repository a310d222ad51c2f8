import { describe, expect, it } from 'vitest'
import { PendingReads } from '../../src/replication/pending-reads.ts'

describe('PendingReads', () => {
  it('share one request per turn, and wait for a heartbeat only if none is urgent', () => {
    const turns: (() => void)[] = []
    const requests: string[] = []
    const context = { nextTurn: (callback: () => void): void => void turns.push(callback) } as never
    const reads = new PendingReads(context, {
      step: (input) => {
        if (input.type === 'readRequest') requests.push(`${input.request} ${input.mayWait === true ? 'patient' : 'urgent'}`)
      },
    })

    const served: string[] = []
    const read = (name: string): { ready: () => void; failed: () => void } => ({
      ready: () => void served.push(name),
      failed: () => {},
    })

    for (const turn of [[true, true], [true, false], [true]]) {
      for (const mayWait of turn) reads.add(read(`${turns.length}`), mayWait)
      turns.at(-1)!()
    }
    expect(requests).toEqual(['1 patient', '2 urgent', '3 patient'])

    reads.serveThrough(2)
    expect(served).toHaveLength(4)

    reads.serveThrough(3)
    expect(served).toHaveLength(5)
  })
})
