import { TimeoutError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { deletion, redacted, skipped, subscribed } from '../src/internal.ts'
import { watch } from './scripted-client.ts'
import { added, id, openShelf, refusal } from './shelf.ts'

async function startListening(topic = '') {
  const { client, shelf } = await openShelf()
  const received: string[] = []
  const listener = shelf.onAdded(topic, (item) => received.push(item), {
    onGap: () => received.push('gap'),
    onDelete: () => received.push('deleted'),
  })
  const first = await client.answer('subscribe')
  return { client, shelf, received, first, listener: await listener }
}

describe('a subscription', () => {
  it('delivers the events after its own confirmation, even before the response', async () => {
    const { client, shelf } = await openShelf()
    const received: string[] = []

    void shelf.onAdded('', (item) => received.push(item))
    client.publish(id, subscribed.of(2), added.of('early'), subscribed.of(1), added.of('jam'))

    expect(received).toEqual(['jam'])
  })

  it('warns when its resource is deleted, unless it has onDelete', async () => {
    const { client, shelf } = await startListening()
    void shelf.onAdded('', () => undefined)
    await client.answer('subscribe')

    client.publish(id, deletion.of(null))

    expect(client.logged).toEqual([expect.stringContaining('was deleted, so a listener on it was closed')])
  })

  it('delivers the events on its topic, and those without one', async () => {
    const { client, received } = await startListening('food')
    client.publish(id, ['added', 'jam', 'food'], ['added', 'saw', 'tools'], ['added', 'oil', ['tools', 'food']], added.of('bag'))

    expect(received).toEqual(['jam', 'oil', 'bag'])
  })

  it('unsubscribes once when it is closed, and then stays silent', async () => {
    const { client, received, listener } = await startListening()

    listener.close()
    listener.close()
    client.publish(id, added.of('jam'))
    client.loseEvents()

    expect(await client.waiting()).toEqual(['unsubscribe'])
    expect(received).toEqual([])
  })

  it.each([
    ['not-applied', []],
    ['unknown', ['unsubscribe']],
  ] as const)('unsubscribes after a failure only if it may exist (%s)', async (outcome, sent) => {
    const { client, shelf } = await openShelf()
    const listener = watch(shelf.onAdded('', () => {}))

    await client.fail('subscribe', new TimeoutError('late', { outcome }))

    expect(listener.error).toBeInstanceOf(TimeoutError)
    expect(await client.waiting()).toEqual(sent)
  })

  it('renews itself under the same id after a gap, and reports the gap once it listens again', async () => {
    const { client, received, first } = await startListening()
    client.loseEvents()
    client.loseEvents()
    await client.answer('subscribe')
    expect(received).toEqual([])
    expect((await client.answer('subscribe')).bytes).toEqual(first.bytes)

    client.publish(id, added.of('jam'), skipped.of(null))
    expect(received).toEqual(['gap', 'jam', 'gap'])
  })

  it('reports the gap and backs off after three renewals over the quota', async () => {
    const { client, received } = await startListening()
    client.loseEvents()
    for (let attempt = 0; attempt < 3; attempt++) await client.fail('subscribe', refusal('COPYCAT_QUOTA'))
    expect(await client.waiting()).toEqual([])
    expect(received).toEqual(['gap'])

    await client.advance(500)
    await client.answer('subscribe')
    expect(received).toEqual(['gap', 'gap'])
  })

  describe.each([
    ['the resource is deleted', deletion, 'COPYCAT_RESOURCE_DELETED', { received: ['deleted'], waiting: [], logLines: 0 }],
    [
      'the client may no longer read',
      redacted,
      'COPYCAT_FORBIDDEN',
      { received: ['gap'], waiting: ['unsubscribe'], logLines: 1 },
    ],
  ] as const)('ends when %s', (_, event, code, expected) => {
    it('and an event says so', async () => {
      const { client, received } = await startListening()
      client.publish(id, event.of(null), added.of('late'))

      expect({ received, waiting: await client.waiting(), logLines: client.logged.length }).toEqual(expected)
    })

    it('during a gap', async () => {
      const { client, received } = await startListening()

      client.loseEvents()
      await client.fail('subscribe', refusal(code))

      expect({ received, waiting: await client.waiting(), logLines: client.logged.length }).toEqual(expected)
    })
  })
})
