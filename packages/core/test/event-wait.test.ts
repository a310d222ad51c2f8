import { describe, expect, it } from 'vitest'
import { deletion, redacted } from '../src/internal.ts'
import { type ScriptedClient, serializer, watch } from './scripted-client.ts'
import { delivered, id, openShelf, refusal, type Shelf } from './shelf.ts'

const yes = serializer.encode(true)
const no = serializer.encode(false)

/** Starts a `take` that the cluster has put in line. */
async function inLine(...args: Parameters<Shelf['take']>) {
  const { client, shelf } = await openShelf()
  const take = watch(shelf.take(...args))
  await client.answer('take')
  return { client, take }
}

describe('a call that waits for an event', () => {
  it('resolves at once if the response has the answer', async () => {
    const { client, shelf } = await openShelf()
    const take = shelf.take()

    await client.answer('take', serializer.encode('jam'))

    expect(await take).toBe('jam')
  })

  it('waits for the event with its own request number, for as long as it takes', async () => {
    const { client, take } = await inLine()
    await client.advance(10 * client.callTimeout)

    client.publish(id, delivered.of({ request: 2, item: 'tea' }), delivered.of({ request: 1, item: 'jam' }))
    await client.advance(0)
    client.loseEvents()
    client.endLease()

    expect(await client.waiting()).toEqual([])
    expect(take).toEqual({ value: 'jam' })
  })

  it.each<[string, (client: ScriptedClient, controller: AbortController) => unknown]>([
    ['COPYCAT_TIMEOUT', (client) => client.advance(100)],
    ['COPYCAT_ABORTED', (_, controller) => controller.abort()],
    ['COPYCAT_CLOSED', (client) => client.beginClosing()],
    ['COPYCAT_FORBIDDEN', (client) => client.publish(id, redacted.of(null))],
    ['COPYCAT_RESOURCE_DELETED', (client) => client.publish(id, deletion.of(null))],
  ])('withdraws its request when it ends with %s', async (code, cause) => {
    const controller = new AbortController()
    const { client, take } = await inLine({ timeout: 100, signal: controller.signal }, { isForWork: true })

    await cause(client, controller)

    expect(await client.waiting()).toEqual(['withdraw'])
    expect(take.error).toMatchObject({ code })
  })

  it('goes on while the client drains, unless it waits for work', async () => {
    const { client, take } = await inLine()

    client.beginClosing()

    expect(await client.waiting()).toEqual([])
    expect(take).toEqual({})
  })

  it('has nothing to withdraw if the request was refused or never sent', async () => {
    const { client, shelf } = await openShelf()
    const takes = [shelf.take(), shelf.take({ signal: AbortSignal.abort() })].map(watch)

    await client.fail('take', refusal('COPYCAT_QUOTA'))

    expect(takes).toMatchObject([{ error: { code: 'COPYCAT_QUOTA' } }, { error: { outcome: 'not-applied' } }])
    expect(await client.waiting()).toEqual([])
  })

  it('gives back an answer that arrives after it was aborted', async () => {
    const { client, shelf } = await openShelf()
    const controller = new AbortController()
    const take = watch(shelf.take({ signal: controller.signal }))

    controller.abort()
    await client.answer('take', serializer.encode('jam'))

    expect(take.error).toMatchObject({ code: 'COPYCAT_ABORTED' })
    expect(await client.waiting()).toEqual(['withdraw'])
  })

  it('asks again after a gap, in case the answer was among the lost events', async () => {
    const { client, take } = await inLine()

    client.loseEvents()
    await client.answer('isWaiting', yes)
    await client.answer('take', serializer.encode('jam'))

    expect(take).toEqual({ value: 'jam' })
  })

  it.each([
    [{ value: 'jam' }, { value: 'jam' }],
    [undefined, { error: { code: 'COPYCAT_SESSION_EXPIRED', outcome: 'unknown' } }],
  ])('recalls the answer if its request is gone after a gap (%o)', async (recalled, end) => {
    const { client, take } = await inLine({}, { recall: async () => recalled })

    client.loseEvents()
    await client.answer('isWaiting', no)

    expect(take).toMatchObject(end)
  })

  it.each(['COPYCAT_RESOURCE_DELETED', 'COPYCAT_CLOSED'] as const)('has an unknown outcome after a gap and %s', async (code) => {
    const { client, take } = await inLine()

    client.loseEvents()
    await client.fail('isWaiting', refusal(code))

    expect(take.error).toMatchObject({ code, outcome: 'unknown' })
  })

  it('outlasts a short outage, and fails once the cluster has been silent for the call timeout', async () => {
    const { client, take } = await inLine()
    client.endLease()
    await client.answer('isWaiting', yes)
    await client.advance(client.callTimeout)

    client.millisSinceLastAck = 5_000
    client.endLease()
    await client.advance(client.callTimeout - 5_001)
    expect(take).toEqual({})

    await client.advance(1)
    expect(take.error).toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'unknown' })
  })
})
