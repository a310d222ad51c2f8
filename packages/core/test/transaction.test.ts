import { ApplicationError, readOperation, SessionExpiredError } from '@copycat/protocol'
import { opaqueText, optionalCountResult } from '@copycat/protocol/codecs'
import { describe, expect, it, vi } from 'vitest'
import type { Guard, Transaction } from '../src/index.ts'
import { encodeAnswers, isMet, operationHeaderBytes, readTransaction } from '../src/internal.ts'
import { type Call, serializer, watch } from './scripted-client.ts'
import { Count, openShelf, Put, refusal, type Shelf } from './shelf.ts'

const encoded = (value: unknown): string => opaqueText(serializer.encode(value))
/** The answer to a transaction whose first condition does not hold. */
const firstUnmet = optionalCountResult.encodeResult(0)
const guardOf = (resource: Shelf): Guard => ({ precondition: () => ({ resource, query: new Count('key'), answer: 1 }) })

function partsOf({ bytes }: Call): { expects: string[]; puts: unknown[] } {
  const { conditions, commands } = readTransaction(bytes, 0, bytes.length)
  const fields = operationHeaderBytes + 1 + 'put'.length
  return {
    expects: conditions.map(({ comparison, expected }) => (comparison === 'equals' ? expected : comparison)),
    puts: commands.map(({ start, end }) => readOperation(Put, bytes, start + fields, end, serializer).item),
  }
}

/** The function of a transaction that reads a count, and writes the next one. */
const increment = (shelf: Shelf, onCommit: (count: number) => void = () => {}) =>
  async function (t: Transaction): Promise<number> {
    const before = await t.on(shelf).read(new Count('jam'))
    const count = (before ?? 0) + 1

    t.on(shelf).write(new Put(count))
    t.on(shelf).onCommit(() => onCommit(count))
    return count
  }

describe('a transaction', () => {
  it('makes its reads conditions of its writes, and runs again on fresh values after a conflict', async () => {
    const { client, shelf } = await openShelf()
    const onCommit = vi.fn()
    const result = client.resources.transaction(increment(shelf, onCommit))

    await client.answer('count')
    const conflicting = await client.answer('transaction', firstUnmet)
    expect(partsOf(conflicting)).toEqual({ expects: ['absent'], puts: [1] })

    await client.answer('readAll', encodeAnswers([encoded(5)]))
    const repeated = await client.answer('transaction')
    expect(partsOf(repeated)).toEqual({ expects: [encoded(5)], puts: [6] })
    expect(await result).toBe(6)
    expect(onCommit.mock.calls).toEqual([[6]])
  })

  it('asks the leader only after a commit has conflicted', async () => {
    const { client, shelf } = await openShelf()
    let runs = 0
    void client.resources.transaction(async (t) => {
      const count = await t.on(shelf).read(new Count(`run ${++runs}`))
      t.on(shelf).write(new Put(count))
    })

    const first = await client.answer('count')
    await client.answer('transaction', firstUnmet)
    const repeated = await client.answer('readAll', encodeAnswers([undefined]))
    const added = await client.answer('count')

    const levels = [first, repeated, added].map(({ options }) => options?.consistency)
    expect(levels).toEqual([undefined, 'LINEARIZABLE_LEASE', 'LINEARIZABLE_LEASE'])
  })

  it('takes turns with the other transactions of its client that lost on the same read', async () => {
    const { client, shelf } = await openShelf()
    const both = [1, 2].map(() => client.resources.transaction(increment(shelf)))

    await client.answer('count')
    await client.answer('count')
    await client.answer('transaction', firstUnmet)
    await client.answer('transaction', firstUnmet)

    for (const count of [5, 6]) {
      await client.answer('readAll', encodeAnswers([encoded(count)]))
      await client.answer('transaction')
    }

    expect(await Promise.all(both)).toEqual([6, 7])
  })

  it('sends the last write for each key, before any later call of the client', async () => {
    const { client, shelf } = await openShelf()

    void client.resources.transaction((t) => {
      t.on(shelf).write(new Put('a1'), 'a')
      t.on(shelf).write(new Put('b1'), 'b')
      t.on(shelf).write(new Put('a2'), 'a')
    })
    void shelf.put('later')

    expect(partsOf(await client.next('transaction')).puts).toEqual(['b1', 'a2'])
  })

  it('sends a repeated read once, and need not verify it', async () => {
    const { client, shelf } = await openShelf()
    const result = client.resources.transaction((t) => Promise.all([1, 2].map(() => t.on(shelf).read(new Count('jam')))))

    await client.answer('count', encoded(3))

    expect(await client.waiting()).toEqual([])
    expect(await result).toEqual([3, 3])
  })

  it('passes on an error of its function only if the reads were consistent, and writes nothing', async () => {
    const { client, shelf } = await openShelf()
    const result = watch(
      client.resources.transaction(async (t) => {
        t.on(shelf).write(new Put('never'))
        const a = await t.on(shelf).read(new Count('a'))
        const b = await t.on(shelf).read(new Count('b'))
        throw new Error(`${a} and ${b}`)
      }),
    )

    for (const count of [1, 2]) await client.answer('count', encoded(count))
    await client.answer('verify', firstUnmet)
    await client.answer('readAll', encodeAnswers([encoded(3), undefined]))

    expect(await client.waiting()).toEqual([])
    expect(result.error).toEqual(new Error('3 and undefined'))
  })

  it('checks its guards first, and does not run again when one is lost', async () => {
    const { client, shelf } = await openShelf()
    const guarded = async (t: Transaction): Promise<void> => {
      await increment(shelf)(t)
      t.require(guardOf(shelf))
    }
    const result = watch(client.resources.transaction(guarded))

    await client.answer('count')
    const sent = await client.answer('transaction', firstUnmet)

    expect(partsOf(sent).expects).toEqual([encoded(1), 'absent'])
    expect(result.error).toMatchObject({ code: 'COPYCAT_LOCK_LOST', outcome: 'not-applied' })
  })

  it.each([
    ['not-applied', ['transaction']],
    ['unknown', []],
  ] as const)('runs again in the next session only if it cannot have committed (%s)', async (outcome, sent) => {
    const { client, shelf } = await openShelf()

    watch(client.resources.transaction((t) => t.on(shelf).write(new Put('jam'))))
    await client.fail('transaction', new SessionExpiredError('ended', { outcome }))

    expect(await client.waiting()).toEqual(sent)
  })

  it('runs again despite an unknown outcome if it consumes a guard, and keeps that outcome if the guard is gone', async () => {
    const { client, shelf } = await openShelf()
    const result = watch(
      client.resources.transaction((t) => {
        t.on(shelf).consume(guardOf(shelf))
        t.on(shelf).write(new Put('jam'))
      }),
    )

    await client.fail('transaction', new SessionExpiredError('ended', { outcome: 'unknown' }))
    await client.answer('transaction', firstUnmet)

    expect(result.error).toMatchObject({ code: 'COPYCAT_LOCK_LOST', outcome: 'unknown' })
  })

  it.each(['COPYCAT_TIMEOUT', 'COPYCAT_ABORTED'])('writes nothing after it has ended with %s', async (code) => {
    const { client, shelf } = await openShelf()
    const controller = new AbortController()
    const result = watch(client.resources.transaction(increment(shelf), { timeout: 100, signal: controller.signal }))

    if (code === 'COPYCAT_ABORTED') controller.abort()
    await client.advance(100)
    await client.answer('count')

    expect(result.error).toMatchObject({ code, outcome: 'not-applied' })
    expect(await client.waiting()).toEqual([])
  })

  it('says that its function may be the other writer, if it times out after a conflict', async () => {
    const { client, shelf } = await openShelf()
    const result = watch(client.resources.transaction(increment(shelf), { timeout: 100 }))

    await client.answer('count')
    await client.answer('transaction', firstUnmet)
    await client.advance(100)

    expect(result.error).toMatchObject({ message: expect.stringContaining('directly or in a nested transaction') })
  })

  it.each<[string, (t: Transaction, shelf: Shelf, foreign: Shelf) => void]>([
    ['missing an await', (t, shelf) => void t.on(shelf).read(new Count('jam'))],
    ['must be a resource', (t) => void t.on({} as Shelf)],
    ['must come from the client', (t, _, foreign) => void t.on(foreign)],
    ['must be a lock handle', (t) => t.require({} as Guard)],
    ['at most 1024', (t, shelf) => Array.from({ length: 1025 }).forEach(() => t.on(shelf).write(new Put(1)))],
  ])('rejects a mistake in its function (%s)', async (message, body) => {
    const { client, shelf } = await openShelf()
    const foreign = await openShelf()

    await expect(client.resources.transaction((t) => body(t, shelf, foreign.shelf))).rejects.toThrow(message)
  })

  it('is malformed when it is truncated', async () => {
    const { client, shelf } = await openShelf()

    void client.resources.transaction(increment(shelf))
    await client.answer('count')
    const { bytes } = await client.next('transaction')

    for (let end = 1; end < bytes.length; end++) expect(() => readTransaction(bytes, 0, end)).toThrow('malformed')
  })
})

describe('a transaction whose second read fails', () => {
  const taken = new ApplicationError('taken')

  /** Starts a transaction whose second read depends on its first, and answers the first with 1. */
  async function start() {
    const { client, shelf } = await openShelf()
    const result = watch(
      client.resources.transaction(async (t) => {
        const first = await t.on(shelf).read(new Count('first'))
        return t.on(shelf).read(new Count(`seat ${first}`))
      }),
    )

    await client.answer('count', encoded(1))
    return { client, result }
  }

  it('passes on the error if the query also fails in a state that has the first answer', async () => {
    const { client, result } = await start()

    await client.fail('count', taken)
    expect(result).toEqual({})

    await client.answer('readAll', encodeAnswers([encoded(1), null]))
    expect(result.error).toMatchObject({ message: 'taken' })
  })

  it('runs again if the query succeeds in a state that has the first answer', async () => {
    const { client, result } = await start()

    await client.fail('count', taken)
    for (let left = 2; left > 0; left--) await client.answer('readAll', encodeAnswers([encoded(1), encoded(10)]))

    expect(result).toEqual({ value: 10 })
  })

  it('passes on the error in its second run if the first answer keeps changing', async () => {
    const { client, shelf } = await openShelf()
    const result = watch(
      client.resources.transaction(async (t) => [
        await t.on(shelf).read(new Count('busy')),
        await t.on(shelf).read(new Count('seat')),
      ]),
    )

    await client.answer('count', encoded(1))
    await client.fail('count', taken)
    for (const busy of [2, 3]) await client.answer('readAll', encodeAnswers([encoded(busy), null]))
    await client.fail('count', taken)

    expect(result.error).toMatchObject({ message: 'taken' })
  })

  it('runs again without that read if its resource is deleted and the first answer has changed', async () => {
    const { client, result } = await start()

    await client.fail('count', refusal('COPYCAT_RESOURCE_DELETED'))
    await client.answer('verify', firstUnmet)
    await client.answer('readAll', encodeAnswers([encoded(2)]))
    await client.answer('count', encoded(20))
    await client.answer('verify')

    expect(result).toEqual({ value: 20 })
  })
})

describe('a condition', () => {
  it.each([
    ['absent', '', undefined, true],
    ['absent', '', '', false],
    ['equals', '', undefined, false],
    ['equals', 'ab', 'ab', true],
    ['equals', 'ab', 'abc', false],
    ['equals', 'ab', 'ac', false],
    ['startsWith', 'ab', 'abc', true],
    ['startsWith', 'ab', 'a', false],
  ] as const)('%s %o is met by %o: %s', (comparison, expected, answer, met) => {
    const asBytes = answer === undefined ? undefined : Buffer.from(answer)

    expect(isMet({ comparison, expected }, answer)).toBe(met)
    expect(isMet({ comparison, expected }, asBytes)).toBe(met)
  })
})
