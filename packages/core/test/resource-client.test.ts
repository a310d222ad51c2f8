import { HeapBuffer } from '@copycat/buffer'
import { describe, expect, it } from 'vitest'
import { isResourcePath, ResourceHeldError } from '../src/index.ts'
import { encodeCreation, encodeKeys, operationResource, readForce } from '../src/internal.ts'
import { ScriptedClient, watch } from './scripted-client.ts'
import { id, refusal, Shelf } from './shelf.ts'

const creation = encodeCreation({ id, type: 'shelf' })

/** The arguments of a call, which follow its first byte. */
const argumentsOf = ({ bytes }: { bytes: Uint8Array }): HeapBuffer => HeapBuffer.wrap(bytes.subarray(1))

describe('ResourceClient', () => {
  it.each([
    ['a slash', true, '/'],
    ['1,024 characters', true, '/'.repeat(1024)],
    ['1,025 characters', false, '/'.repeat(1025)],
    ['a relative path', false, 'shelf'],
    ['half of a surrogate pair', false, '/\ud800'],
  ])('takes %s as a path: %s', async (_, isValid, path) => {
    const client = new ScriptedClient()

    watch(client.resources.exists(path))

    expect(isResourcePath(path)).toEqual(isValid)
    expect(await client.waiting()).toEqual(isValid ? ['exists'] : [])
  })

  it.each([
    ['must be a resource class', {}],
    ['.type', class {}],
    ['raise revision', Object.assign(class {}, { type: 'a', version: 1 })],
    ['.type', Object.assign(class {}, { type: 'copycat' })],
    ['.stateMachine', Object.assign(class {}, { type: 'a' })],
  ])('says what is wrong with a resource class (%s)', async (message, type) => {
    await expect(new ScriptedClient().resources.create('/a', type as never)).rejects.toThrow(message)
  })

  it('looks up resources without creating them', async () => {
    const client = new ScriptedClient()
    const { resources } = client
    const exists = resources.exists('/a')
    const type = resources.typeOf('/a')
    const existing = resources.get('/a', Shelf)
    const missing = resources.get('/b', Shelf)

    await client.answer('exists', Uint8Array.of(1))
    for (const answer of [creation, creation, undefined]) await client.answer('get', answer)

    expect(await exists).toBe(true)
    expect(await type).toBe('shelf')
    expect(await existing).toBeInstanceOf(Shelf)
    expect(await missing).toBeUndefined()
  })

  it('refuses to open a resource of another type', async () => {
    const type = 'drawer'
    const client = new ScriptedClient()
    const created = watch(client.resources.create('/a', Shelf))

    await client.answer('create', encodeCreation({ id, type }))

    expect(created.error).toMatchObject({ code: 'COPYCAT_RESOURCE_TYPE', requested: 'shelf', actual: type })
  })

  it.each(['COPYCAT_FORBIDDEN', 'COPYCAT_QUOTA'] as const)('opens only a resource that exists after %s', async (code) => {
    const client = new ScriptedClient()
    const [existing, missing] = ['/a', '/b'].map((path) => watch(client.resources.create(path, Shelf)))

    await client.fail('create', refusal(code))
    await client.fail('create', refusal(code))
    await client.answer('get', creation)
    await client.answer('get')

    expect(existing?.value).toBeInstanceOf(Shelf)
    expect(missing?.error).toMatchObject({ code })
  })

  it('lists paths in pages, each after the last path of the page before', async () => {
    const client = new ScriptedClient()
    const fullPage = Array.from({ length: 1_000 }, (_, at) => `/a/${at}`)
    const keys = client.resources.keys('/a')

    await client.answer('keys', encodeKeys(fullPage))
    const second = await client.answer('keys', encodeKeys(['/a/z']))

    const sent = argumentsOf(second)
    expect(sent.readString(), 'prefix').toBe('/a')
    expect(sent.readString(), 'after').toBe(fullPage.at(-1))
    expect(await keys).toEqual([...fullPage, '/a/z'])
  })

  it.each([true, false])('deletes with force: %s', async (force) => {
    const client = new ScriptedClient()
    const deleted = client.resources.delete('/a', { force })

    const call = await client.answer('delete', Uint8Array.of(0))

    const sent = argumentsOf(call)
    expect(sent.readString()).toBe('/a')
    expect(readForce(sent)).toEqual(force)
    expect(await deleted).toBe(false)
  })

  it('names the resource that cannot be deleted because it is held', async () => {
    const client = new ScriptedClient()
    const deleted = watch(client.resources.delete('/a'))

    await client.fail('delete', refusal('COPYCAT_RESOURCE_HELD'))

    expect(deleted.error).toBeInstanceOf(ResourceHeldError)
    expect(deleted.error).toMatchObject({ path: '/a' })
  })

  it('creates again, in the time that is left, if the leader is about to activate the type', async () => {
    const client = new ScriptedClient()
    const created = client.resources.create('/a', Shelf, { timeout: 100 })
    await client.advance(40)

    await client.fail('create', refusal('COPYCAT_TYPE_ACTIVATING', 'in the words of another release'))
    await client.answer('get')

    const repeated = await client.answer('create', creation)
    expect(repeated.options).toEqual({ timeout: 100 - 40 })

    const resource = await created
    await resource.waitUntilCreated()
  })
})

describe('a resource whose type some members lack', () => {
  const pollInterval = 250

  async function createPostponed(): Promise<{ client: ScriptedClient; shelf: Shelf }> {
    const client = new ScriptedClient()
    const created = client.resources.create('/shelf', Shelf)
    await client.fail('create', refusal('COPYCAT_UNKNOWN_RESOURCE', 'member 3 lacks it'))
    await client.answer('get')
    await client.answer('unavailableReason', 'member 3 lacks it')

    return { client, shelf: await created }
  }

  async function finishUpdate(client: ScriptedClient): Promise<void> {
    await client.advance(pollInterval)
    await client.answer('unavailableReason', '')
  }

  it('rejects calls with the latest reason, and warns once a minute', async () => {
    const { client, shelf } = await createPostponed()

    for (let elapsed = 0; elapsed < 75_000; elapsed += pollInterval) {
      await client.advance(pollInterval)
      await client.answer('unavailableReason', 'member 2 lacks it')
    }

    await expect(shelf.put('jam')).rejects.toThrow('member 2 lacks it')
    await expect(shelf.count('jam')).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_RESOURCE' })
    expect(client.logged).toEqual([expect.stringContaining('member 3'), expect.stringContaining('member 2')])
    expect(client.resources.waits).toHaveLength(1)
  })

  it('is created after the update despite a passing error, and then starts its listeners and takers', async () => {
    const { client, shelf } = await createPostponed()
    await shelf.onAdded('', () => {})
    void shelf.take({}, { isForWork: true })

    await finishUpdate(client)
    await client.fail('create', refusal('COPYCAT_SESSION_EXPIRED'))
    await finishUpdate(client)
    await client.answer('create', creation)

    const subscription = await client.next('subscribe')
    expect(operationResource(subscription.bytes, 0)).toBe(id)
    expect(await client.waiting()).toEqual(['take'])
    expect(client.resources.waits).toEqual([])
  })

  it('fails for good if another type has taken the path', async () => {
    const { client, shelf } = await createPostponed()

    await finishUpdate(client)
    await client.answer('create', encodeCreation({ id, type: 'drawer' }))

    await expect(shelf.put('jam')).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_TYPE' })
    expect(client.logged.at(-1)).toContain('cannot be created')
  })

  it.each<[string, (client: ScriptedClient, controller: AbortController) => unknown]>([
    ['COPYCAT_TIMEOUT', (client) => client.advance(100)],
    ['COPYCAT_ABORTED', (_, controller) => controller.abort()],
    ['COPYCAT_CLOSED', (client) => client.beginClosing()],
    ['COPYCAT_RESOURCE_DELETED', (client) => client.resources.delete('/shelf')],
  ])('ends waitUntilCreated with %s', async (code, cause) => {
    const { client, shelf } = await createPostponed()
    const controller = new AbortController()
    const created = shelf.waitUntilCreated({ timeout: 100, signal: controller.signal })

    cause(client, controller)

    await expect(created).rejects.toMatchObject({ code, outcome: 'not-applied' })
  })
})
