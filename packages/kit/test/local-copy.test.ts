import { type ReadOptions, Resource, ResourceDeletedError, StaleCopyError } from '@copycat/core'
import { skipped, Subscribe, Unsubscribe } from '@copycat/core/internal'
import { ScriptedClient, serializer, watch } from '@copycat/core/test/white-box'
import { ForbiddenError, OverloadedError } from '@copycat/protocol'
import { ClosedError } from '@copycat/utils'
import { describe, expect, it, vi } from 'vitest'
import { LatestUpdates } from '../src/copied-entries.ts'
import {
  type ChangeType,
  CopySync,
  defineCommand,
  defineQuery,
  deletion,
  type EntryUpdate,
  type LocalChange,
  LocalCopy,
  type LocalOptions,
  noField,
  noResult,
  plainResult,
  undecodable,
  ValueDecoder,
} from '../src/index.ts'

type Row = readonly [type: ChangeType, version: number, key: string, value?: Uint8Array]

const id = 7
const Rows = defineQuery('rows', noField, plainResult<Row[]>())
const Write = defineCommand('write', noField, noResult)
const invalidBytes = Uint8Array.of(0xc1)

// Rows of the state, and events.
const put = (key: string, value: unknown, { version = 1 } = {}): Row => ['set', version, key, serializer.encode(value)]
const garbled = (key: string, { version = 1 } = {}): Row => ['set', version, key, invalidBytes]
const deleted = (key: string, { version = 1 } = {}): Row => ['delete', version, key]
const expired = (key: string, { version = 1 } = {}): Row => ['expire', version, key]

class LocalPrices extends LocalCopy<string, unknown> {
  get(key: string): unknown {
    return this.content.find(key, String)?.value
  }
}

class Prices extends Resource {
  static readonly type = 'prices'
  static readonly stateMachine = (): never => expect.unreachable()

  write(): Promise<void> {
    return this.submit(new Write())
  }

  async local(options?: LocalOptions): Promise<LocalPrices> {
    const decoder = new ValueDecoder(this, options)
    const updateOf = ([type, version, key, bytes]: Row): EntryUpdate<string, unknown> => ({
      id: key,
      type,
      version,
      decode() {
        const value = decoder.decode(bytes!, key)
        return value === undecodable ? undecodable : [key, value]
      },
    })

    const rows = (read: ReadOptions): Promise<Row[]> => this.submit(new Rows(), read)
    const source = {
      topic: '',
      updateOf: ([name, row]: [string, Row]) => (name === 'row' ? updateOf(row) : undefined),
      async *state(read: ReadOptions) {
        yield* (await rows(read)).map(updateOf)
      },
    }
    return new LocalPrices(await CopySync.open(this, source, options))
  }
}

class Client extends ScriptedClient {
  change(...rows: Row[]): void {
    this.publish(id, ...rows.map((row) => ['row', row]))
  }

  /** Answers the subscription, the query for the state, and the query that confirms it. */
  async load(rows: Row[], ...meanwhile: Row[]): Promise<void> {
    await this.answer(Subscribe.operation)
    this.change(...meanwhile)

    const query = await this.answer('rows', serializer.encode(rows))
    expect(query.options).toMatchObject({ consistency: 'LINEARIZABLE' })

    await this.answer('exists')
  }

  async skipEvents(): Promise<void> {
    this.publish(id, skipped.of(null))
    await this.answer(Unsubscribe.operation)
  }
}

async function open(rows: Row[], options?: LocalOptions) {
  const client = new Client()
  const prices = await client.create('/prices', Prices, id)
  const [copy] = await Promise.all([prices.local(options), client.load(rows)])
  const changes: LocalChange<string, unknown>[] = []
  copy.onChange((change) => changes.push(change))

  return { client, prices, copy, changes }
}

describe('a local copy', () => {
  it('follows the events of its resource, and tells listeners the previous values', async () => {
    const { client, copy, changes } = await open([put('apple', 1), put('pear', 2, { version: 2 })])

    client.change(
      put('apple', 5, { version: 3 }),
      expired('pear', { version: 3 }),
      put('fig', 6, { version: 3 }),
      deleted('unknown', { version: 3 }),
    )

    expect(copy.get('apple')).toBe(5)
    expect(copy.get('pear')).toBeUndefined()
    expect(copy.get('fig')).toBe(6)
    expect(changes).toEqual([
      { type: 'update', key: 'apple', value: 5, previous: 1 },
      { type: 'expire', key: 'pear', previous: 2 },
      { type: 'set', key: 'fig', value: 6 },
    ])
  })

  it('keeps no second table of its first state, and applies the events that arrive while it reads it', async () => {
    const client = new Client()
    const prices = await client.create('/prices', Prices, id)
    const add = vi.spyOn(LatestUpdates.prototype, 'add')

    const rows = [put('apple', 1), put('pear', 2), put('plum', 3)]
    const [copy] = await Promise.all([prices.local(), client.load(rows, deleted('pear', { version: 2 }))])
    const added = add.mock.calls.length
    add.mockRestore()

    expect({ added, apple: copy.get('apple'), pear: copy.get('pear') }).toEqual({ added: 1, apple: 1, pear: undefined })
  })

  it('cannot be changed through an object that it has returned', async () => {
    const { copy } = await open([put('apple', { cents: 1 })])

    Object.assign(copy.get('apple')!, { cents: 2 })

    expect(copy.get('apple')).toEqual({ cents: 1 })
  })

  it('keeps its state after lost events until it has read the new one, and reports only the differences', async () => {
    const { client, copy, changes } = await open([put('apple', 1), put('pear', 2, { version: 2 }), put('fig', 3, { version: 3 })])

    client.loseEvents()
    await client.answer(Unsubscribe.operation)
    expect(copy.get('pear')).toBe(2)

    await client.load([put('apple', 1), put('fig', 4, { version: 5 })])
    expect(changes).toEqual([
      { type: 'update', key: 'fig', value: 4, previous: 3 },
      { type: 'delete', key: 'pear', previous: 2 },
    ])
  })

  it('prefers the events that arrive during a reload to the rows that it reads', async () => {
    const { client, copy } = await open([])
    const rows = [put('apple', 1), put('pear', 2, { version: 2 })]
    const eventsMeanwhile = [put('apple', 9, { version: 3 }), deleted('pear', { version: 3 })]

    await client.skipEvents()
    await client.load(rows, ...eventsMeanwhile)

    expect(copy.get('apple')).toBe(9)
    expect(copy.get('pear')).toBeUndefined()
  })

  it('tries again a second after a reload has failed', async () => {
    const { client, copy } = await open([])
    await client.skipEvents()
    await client.answer(Subscribe.operation)

    await client.fail('rows', new OverloadedError('busy'))
    await client.answer(Unsubscribe.operation)
    await client.advance(999)
    expect(await client.waiting()).toEqual([])

    await client.advance(1)
    await client.load([put('apple', 1)])
    expect(copy.get('apple')).toBe(1)
  })

  it('holds back the result of a write until it shows the write', async () => {
    const { client, prices, copy } = await open([])
    const shown = watch(prices.write().then(() => copy.get('apple')))
    const write = await client.next('write')

    await client.skipEvents()
    await write.answer()
    await client.load([put('apple', 1)])
    await client.answer('exists')

    expect(shown).toEqual({ value: 1 })
  })

  it('holds back no result beyond the session lease', async () => {
    const { client, prices } = await open([])
    const results = watch(Promise.all([prices.write(), client.resources.delete('/other')]).then(() => 'delivered'))
    const write = await client.next('write')
    const laterWrite = await client.next('delete')

    await client.skipEvents()
    await write.answer()
    await laterWrite.answer(Uint8Array.of(1))
    expect(results).toEqual({})

    client.endLease()
    await client.advance(0)

    expect(results).toEqual({ value: 'delivered' })
  })

  it('reloads without the default signal of its resource', async () => {
    const client = new Client()
    const request = new AbortController()
    const prices = await client.create('/prices', Prices, id)
    await Promise.all([prices.withOptions({ signal: request.signal }).local(), client.load([])])

    request.abort()
    await client.skipEvents()
    await client.answer(Subscribe.operation)

    const reload = await client.next('rows')
    expect(reload.options?.signal?.aborted).not.toBe(true)
  })

  it('stops waiting for its first state when the default signal fires', async () => {
    const client = new Client()
    const request = new AbortController()
    const prices = await client.create('/prices', Prices, id)
    const opening = watch(prices.withOptions({ signal: request.signal }).local())

    request.abort()
    await client.advance(0)

    expect(opening).toMatchObject({ error: { code: 'COPYCAT_ABORTED' } })
  })

  it('counts its age from when the last answered request was sent, and refuses reads above maxAge', async () => {
    const maxAge = 400
    const requestSentAt = maxAge / 4
    const { client, copy } = await open([put('apple', 1)], { maxAge: Temporal.Duration.from({ milliseconds: maxAge }) })

    await client.advance(maxAge)
    expect(copy.get('apple')).toBe(1)

    await client.advance(1)
    expect(() => copy.get('apple')).toThrow(StaleCopyError)

    await client.answer('exists')
    expect(copy.age).toBe(maxAge + 1 - requestSentAt)
    expect(copy.get('apple')).toBe(1)
  })

  it('stays readable after it is closed, but neither changes nor sends requests', async () => {
    const { client, copy } = await open([put('apple', 1)])

    await copy.close()
    client.change(put('apple', 2, { version: 2 }))
    await client.advance(10_000)

    expect(copy.get('apple')).toBe(1)
    expect(await client.waiting()).toEqual([Unsubscribe.operation])
    await expect(copy.refresh()).rejects.toThrow(ClosedError)
  })

  it('ends with the deletion of its resource', async () => {
    const onDelete = vi.fn()
    const { client, copy } = await open([], { onDelete })

    client.publish(id, deletion.of(null))

    expect(onDelete).toHaveBeenCalledOnce()
    await expect(copy.refresh()).rejects.toThrow(ResourceDeletedError)
  })

  it('warns of the deletion of its resource if it has no onDelete', async () => {
    const { client } = await open([])

    client.publish(id, deletion.of(null))

    expect(client.logged).toEqual([expect.stringContaining('was deleted, so its local copy no longer updates')])
  })

  it('leaves no subscription if its first state cannot be read', async () => {
    const { client, prices } = await open([])
    const second = watch(prices.local())

    await client.answer(Subscribe.operation)
    await client.fail('rows', new ForbiddenError('no'))

    expect(second.error).toBeInstanceOf(ForbiddenError)
    expect(await client.waiting()).toEqual([Unsubscribe.operation])
  })
})

describe('an undecodable value', () => {
  it('counts as removed, and is reported once, even if a reload finds it again', async () => {
    const onDecodeError = vi.fn()
    const { client, changes } = await open([put('apple', 1)], { onDecodeError })

    client.change(garbled('apple', { version: 2 }))
    await client.skipEvents()
    await client.load([garbled('apple', { version: 2 })])

    expect(onDecodeError.mock.calls).toMatchObject([[{ path: '/prices', key: 'apple', bytes: invalidBytes }]])
    expect(changes).toEqual([{ type: 'delete', key: 'apple', previous: 1 }])
    expect(client.logged).toEqual([])
  })

  it('is logged without onDecodeError, eight times at first and then once a minute', async () => {
    const { client } = await open(Array.from({ length: 20 }, (_, at) => garbled(`key ${at}`)))
    expect(client.logged).toHaveLength(8)

    await client.advance(60_000)
    client.change(garbled('apple', { version: 2 }), garbled('pear', { version: 2 }))
    expect(client.logged.slice(8)).toEqual([expect.stringMatching(/apple.*21 so far/)])
  })
})
