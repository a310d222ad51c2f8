import { readOperation } from '@copycat/protocol'
import { describe, expect, it } from 'vitest'
import { ResourceDeletedError } from '../src/index.ts'
import { deletion, operationHeaderBytes, operationResource } from '../src/internal.ts'
import { type ScriptedClient, serializer, watch } from './scripted-client.ts'
import { added, delivered, id, openShelf, Put, refusal } from './shelf.ts'

async function optionsOfNext(client: ScriptedClient, operation: string): Promise<unknown> {
  const { options } = await client.next(operation)
  return options
}

describe('a call on a resource', () => {
  it('sends a command with the id of the resource, and resolves to its result', async () => {
    const { client, shelf } = await openShelf()
    const put = shelf.put('jam')

    const { bytes, isQuery } = await client.answer('put', serializer.encode(3))

    const fieldsStart = operationHeaderBytes + 1 + 'put'.length
    expect(isQuery).toBe(false)
    expect(operationResource(bytes, 0)).toEqual(id)
    expect(readOperation(Put, bytes, fieldsStart, bytes.length, serializer)).toEqual(new Put('jam'))
    expect(await put).toBe(3)
  })

  it('sends a query as a query', async () => {
    const { client, shelf } = await openShelf()
    const count = shelf.count('jam')

    expect(await client.answer('count', serializer.encode(2))).toMatchObject({ isQuery: true })
    expect(await count).toBe(2)
  })

  it('names the operation and the path when it times out', async () => {
    const { client, shelf } = await openShelf()

    const call = watch(shelf.withOptions({ timeout: 50 }).inspect(() => new Promise(() => {})))
    await client.advance(50)

    expect(String(call.error)).toMatch(/inspect on \/shelf.*the callback has not returned/)
  })

  it('rejects with the path when the resource was deleted', async () => {
    const { client, shelf } = await openShelf()
    const put = watch(shelf.put('jam'))

    await client.fail('put', refusal('COPYCAT_RESOURCE_DELETED'))

    expect(put.error).toBeInstanceOf(ResourceDeletedError)
    expect(put.error).toMatchObject({ path: '/shelf', outcome: 'not-applied' })
  })
})

describe('withOptions', () => {
  it('adds to earlier defaults, yields to the options of a call, and leaves the original alone', async () => {
    const { client, shelf } = await openShelf()
    const hasty = shelf.withOptions({ timeout: 9 }).withOptions({ consistency: 'SERIALIZABLE' }).withOptions({ timeout: 10 })

    void hasty.count('a')
    void hasty.count('a', { timeout: 20 })
    void shelf.count('a')

    expect(await optionsOfNext(client, 'count')).toEqual({ timeout: 10, consistency: 'SERIALIZABLE' })
    expect(await optionsOfNext(client, 'count')).toEqual({ timeout: 20, consistency: 'SERIALIZABLE' })
    expect(await optionsOfNext(client, 'count')).toBeUndefined()
  })

  it.each([{ ttl: 5 }, { consistency: 'EVENTUAL' }, { timeout: -1 }])('rejects %o', async (options) => {
    const { shelf } = await openShelf()

    expect(() => shelf.withOptions(options as never)).toThrow(Object.keys(options)[0])
  })

  it.each([
    [{}, {}, { consistency: 'SERIALIZABLE', maxStaleness: 500 }],
    [{ consistency: 'LINEARIZABLE' }, {}, { consistency: 'LINEARIZABLE' }],
    [{ consistency: 'LINEARIZABLE' }, { consistency: 'LINEARIZABLE_LEASE' }, { consistency: 'LINEARIZABLE_LEASE' }],
  ] as const)('turns a serializable query with the defaults %o and the options %o into %o', async (defaults, options, sent) => {
    const { client, shelf } = await openShelf()

    void shelf.withOptions(defaults).estimate(options)

    expect(await optionsOfNext(client, 'estimate')).toEqual(sent)
  })
})

describe('submitWithRetry', () => {
  it('repeats a command without a timeout while the cluster is overloaded', async () => {
    const { client, shelf } = await openShelf()
    const call = shelf.restock()

    await client.fail('put', refusal('COPYCAT_OVERLOADED'))

    const repeated = await client.answer('put', serializer.encode(1))
    expect(repeated.options).toEqual({ timeout: Infinity })
    expect(await call).toBe(1)
  })

  it.each([
    ['the command is no longer wanted', 'COPYCAT_OVERLOADED', false],
    ['the cluster is over its quota', 'COPYCAT_QUOTA', true],
  ] as const)('gives up when %s', async (_, code, isWanted) => {
    const { client, shelf } = await openShelf()
    const call = watch(shelf.restock(() => isWanted))

    await client.fail('put', refusal(code))

    expect(call.error).toMatchObject({ code })
  })
})

describe('submitRelease', () => {
  it('keeps trying after the call has timed out, even while the client drains', async () => {
    const { client, shelf } = await openShelf()
    const call = watch(shelf.withdraw({ timeout: 100 }))

    await client.advance(100)
    expect(call.error).toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'unknown' })

    await client.fail('withdraw', refusal('COPYCAT_QUOTA'))
    expect(await optionsOfNext(client, 'withdraw')).toEqual({ timeout: Infinity, whileDraining: true, isRelease: true })
  })

  it('sends the release even if the signal has fired', async () => {
    const { client, shelf } = await openShelf()

    await expect(shelf.withdraw({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
    expect(await client.waiting()).toEqual(['withdraw'])
  })

  it('resolves when the lease ends', async () => {
    const { client, shelf } = await openShelf()
    const call = shelf.withdraw()

    client.endLease()

    await expect(call).resolves.toBeUndefined()
  })

  it.each([
    ['COPYCAT_SESSION_EXPIRED', 'value'],
    ['COPYCAT_RESOURCE_DELETED', 'value'],
    ['COPYCAT_CLOSED', 'value'],
    ['COPYCAT_FORBIDDEN', 'error'],
  ] as const)('rejects only if something is still held (%s)', async (code, end) => {
    const { client, shelf } = await openShelf()
    const call = watch(shelf.withdraw())

    await client.fail('withdraw', refusal(code))

    expect(Object.keys(call)).toEqual([end])
  })
})

describe('the events of a resource', () => {
  it('reach the listeners for their resource and type, until these are closed', async () => {
    const { client, shelf } = await openShelf()
    const received: string[] = []
    const listener = shelf.overhear((item) => received.push(item))
    shelf.overhear((item) => received.push(item.toUpperCase()))

    client.publish(id + 1, added.of('elsewhere'))
    client.publish(id, delivered.of({ request: 1, item: 'other' }), added.of('jam'))
    listener.close()
    client.publish(id, added.of('tea'))

    expect(received).toEqual(['jam', 'JAM', 'TEA'])
  })

  it('have a new epoch after a gap and after a deletion', async () => {
    const { client, shelf } = await openShelf()
    const first = shelf.epoch

    client.publish(id, added.of('jam'))
    expect(shelf.epoch).toBe(first)

    client.loseEvents()
    const second = shelf.epoch
    client.publish(id, deletion.of(null))
    expect(new Set([first, second, shelf.epoch]).size).toBe(3)
  })
})
