// @module-tag lengthy
import type { Transaction } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { defineResource, table } from '../src/index.ts'
import { lead, openCluster } from './clusters.ts'

const Notes = defineResource({
  name: 'notes',
  state: { notes: table<string>() },
  errors: ['MISSING'],
  commands: { put: (c, { id, text }: { id: string; text: string }) => c.state.notes.set(id, text) },
  queries: {
    size: (c) => c.state.notes.size,
    start: (c, id: string) => c.state.notes.get(id)?.slice(0, 10) ?? c.fail('MISSING'),
  },
})

const text = 'x'.repeat(1_000)
const range = (length: number): number[] => Array.from({ length }, (_, index) => index)

async function open() {
  const { cluster } = await openCluster(Notes)
  const client = await cluster.client()
  const notes = await client.create('/notes', Notes)

  /** Writes a note, and returns how many there are then. */
  const put = (t: Transaction, id: number): Promise<number> => {
    t.on(notes).put({ id: String(id), text })
    return t.on(notes).size()
  }
  return { cluster, client, notes, put }
}

/** Counts the bytes of the queries and commands that reach the members. */
function countBytes(): () => number {
  const spies = [vi.spyOn(ResourceManager.prototype, 'query'), vi.spyOn(ResourceManager.prototype, 'admit')]
  onTestFinished(() => void vi.restoreAllMocks())
  return () => spies.flatMap(({ mock }) => mock.calls.map(([, start, end]) => end - start)).reduce((sum, bytes) => sum + bytes, 0)
}

describe('a transaction that alternates many commands and queries', () => {
  it.each(['in turn', 'at once'])('sends each command only a few times if it asks %s', async (how) => {
    const { client, notes, put } = await open()
    const bytes = countBytes()

    const sizes = await client.transaction(async (t) => {
      if (how === 'at once') return Promise.all(range(60).map((id) => put(t, id)))
      return Array.fromAsync(range(60), (id) => put(t, id))
    })

    expect(sizes).toEqual(range(60).map((id) => id + 1))
    expect(await notes.size()).toBe(60)
    expect(bytes()).toBeLessThan(7 * 60 * text.length)
  })

  it('goes on when another member answers, or the same one after a long pause', async () => {
    const { cluster, client, put } = await open()
    let runs = 0

    const sizes = await client.transaction(
      async (t) => {
        runs += 1
        return Array.fromAsync(range(30), async (id) => {
          if (id === 10) await lead(cluster, ((await cluster.leader()) % 3) + 1)
          if (id === 20) await cluster.advance(11_000).then(() => client.create('/other', Notes))
          return put(t, id)
        })
      },
      { timeout: 60_000 },
    )

    expect({ runs, sizes }).toEqual({ runs: 1, sizes: range(30).map((id) => id + 1) })
  })

  it('runs again after a conflict, and then sees its new commands although its later queries are the same', async () => {
    const { cluster, client, notes, put } = await open()
    let runs = 0

    const running = client.transaction(async (t) => {
      runs += 1
      t.on(notes).put({ id: 'first', text: `run ${runs}`.padEnd(3_000) })
      await put(t, 0)
      const start = await t.on(notes).start('first')
      if (runs === 1) await notes.put({ id: 'other', text })
      return start.trim()
    })

    expect(await cluster.until(running)).toBe('run 2')
  })

  it('fails with the error of a query, and of a function that throws', async () => {
    const { client, notes, put } = await open()
    const fail = (end: (t: Transaction) => Promise<unknown>) =>
      client.transaction(async (t) => {
        for (const id of range(10)) await put(t, id)
        t.on(notes).put({ id: 'long', text: text.repeat(3) })
        await end(t)
      })

    await expect(fail((t) => Promise.all([t.on(notes).start('none'), put(t, 10)]))).rejects.toMatchObject({ code: 'MISSING' })
    await expect(fail(() => Promise.reject(new Error('enough')))).rejects.toThrow('enough')
    expect(await notes.size()).toBe(0)
  })
})
