import { describe, expect, it } from 'vitest'
import type { GroupedCopy } from '../src/internal.ts'
import { id, openShelf, Shelf } from './shelf.ts'

function copyOf(name: string, steps: string[], caughtUp?: Promise<void>): GroupedCopy {
  const events: unknown[] = []
  return {
    receive: (event) => void events.push(event),
    prepare: () => ({
      apply: () => void steps.push(`${name} applies ${events.splice(0).join()}`),
      notify: () => void steps.push(`${name} notifies`),
    }),
    catchUp: () => caughtUp,
  }
}

describe('the local copies of a client', () => {
  it('all apply an entry before any of them notifies', async () => {
    const { client, shelf } = await openShelf()
    const steps: string[] = []
    const { copies } = shelf['~context'].events

    for (const name of ['a', 'b']) copies.add(id, copyOf(name, steps))
    copies.add(id, copyOf('closed', steps)).close()
    client.publish(id, 1, 2)

    expect(steps).toEqual(['a applies 1,2', 'b applies 1,2', 'a notifies', 'b notifies'])
  })

  it.each(['has loaded', 'is closed'])('wait until a copy that reloads %s', async (end) => {
    const { client, shelf } = await openShelf()
    const steps: string[] = []
    const { copies } = shelf['~context'].events
    const reloading = copyOf('b', [])

    copies.add(id, copyOf('a', steps))
    const membership = copies.add(id + 1, reloading)
    copies.reloadStarted(reloading)
    client.publish(id, 1)
    expect(steps).toEqual([])

    if (end === 'is closed') membership.close()
    else copies.loadEnded(reloading)
    expect(steps).toEqual(['a applies 1', 'a notifies'])
  })

  it('hold back a write until they show it, and with it the later writes to other resources', async () => {
    const { client, shelf } = await openShelf()
    const other = await client.create('/other', Shelf, id + 1)
    let catchUp = (): void => {}

    shelf['~context'].events.copies.add(id, copyOf('a', [], new Promise((resolve) => (catchUp = resolve))))
    const settled: string[] = []
    const writes = [shelf, other].map((each) => each.put('jam').then(() => settled.push(each.path)))

    await client.answer('put')
    await client.answer('put')
    expect(settled).toEqual([])

    catchUp()
    await Promise.all(writes)
    expect(settled).toEqual(['/shelf', '/other'])
  })
})
