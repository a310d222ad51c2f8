import { once } from 'node:events'
import type { Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { promisify } from 'node:util'
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'
import { SystemContext } from '@copycat/utils'
import express from 'express'
import session, { type SessionData } from 'express-session'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { CopycatStore } from '../src/index.ts'

declare module 'express-session' {
  interface SessionData {
    visits?: number
    name?: string
  }
}

function sessionOf(originalMaxAge: number | null, data: Partial<SessionData> = {}): SessionData {
  return { cookie: { originalMaxAge, path: '/' }, ...data }
}

describe('the methods of a store', () => {
  let cluster: TestCluster
  let map: DistributedMap<unknown, unknown>

  beforeAll(async () => {
    cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
    map = await cluster.until((await cluster.client()).create('/sessions', DistributedMap))
  })
  afterAll(() => cluster.close())
  beforeEach(() => cluster.until(map.clear()))

  it('refuses an unknown option', () => {
    expect(() => new CopycatStore(map, { maxAge: 1_000 } as never)).toThrow('maxAge')
  })

  /** The methods of a store as promises. */
  function promised(store: CopycatStore) {
    const whileTimePasses =
      <P extends unknown[], R>(method: (...parameters: P) => Promise<R>) =>
      (...parameters: P): Promise<R> =>
        cluster.until(method(...parameters))
    return {
      get: whileTimePasses(promisify(store.get.bind(store))),
      set: whileTimePasses(promisify(store.set.bind(store))),
      destroy: whileTimePasses(promisify(store.destroy.bind(store))),
      touch: whileTimePasses(promisify(store.touch.bind(store))),
      all: whileTimePasses(promisify(store.all.bind(store))),
      length: whileTimePasses(promisify(store.length.bind(store))),
      clear: whileTimePasses(promisify(store.clear.bind(store))),
    }
  }

  it('set, get and destroy sessions', async () => {
    const store = promised(new CopycatStore(map))
    await store.set('a', sessionOf(null, { name: 'Ada' }))
    expect(await store.get('a')).toEqual({ cookie: { originalMaxAge: null, maxAge: null, path: '/' }, name: 'Ada' })

    await store.destroy('a')
    expect(await store.get('a')).toBeUndefined()
  })

  it('list, count and clear sessions', async () => {
    const store = promised(new CopycatStore(map))
    await store.set('a', sessionOf(null, { name: 'Ada' }))
    await store.set('b', sessionOf(1_000, { name: 'Bob' }))
    expect(await store.all()).toMatchObject({ a: { name: 'Ada' }, b: { name: 'Bob' } })
    expect(await store.length()).toBe(2)

    await store.clear()
    expect(await store.all()).toEqual({})
  })

  it('remove a session after the time of its cookie, or after `ttl`', async () => {
    const store = promised(new CopycatStore(map, { ttl: 3_000 }))
    await store.set('by its cookie', sessionOf(1_000))
    await store.set('by default', sessionOf(null))
    await store.set('over', sessionOf(60_000))
    await store.set('over', sessionOf(0))
    expect(Object.keys((await store.all())!)).toEqual(['by its cookie', 'by default'])

    await cluster.advance(2_000)
    expect(Object.keys((await store.all())!)).toEqual(['by default'])

    await cluster.advance(2_000)
    expect(await store.length()).toBe(0)
  })

  it('touch a session, without bringing back old data or an ended session', async () => {
    const store = promised(new CopycatStore(map))

    await store.set('untouched', sessionOf(3_000, { visits: 1 }))
    await store.set('touched', sessionOf(3_000, { visits: 1 }))
    await store.set('changed', sessionOf(3_000, { visits: 2 }))
    await cluster.advance(2_000)

    for (const sid of ['touched', 'changed', 'ended']) await store.touch(sid, sessionOf(3_000, { visits: 1 }))
    await cluster.advance(2_000)

    expect(await store.all()).toMatchObject({ touched: { visits: 1 }, changed: { visits: 2 } })
    expect(await store.length()).toBe(2)
  })

  it('neither return nor revive a session whose time ran out while the cluster was switched off', async () => {
    const store = promised(new CopycatStore(map))
    await store.set('a', sessionOf(900_000))

    const clock = vi.spyOn(SystemContext.prototype, 'wall').mockReturnValue(Date.now() + 1_000_000)
    onTestFinished(() => clock.mockRestore())
    expect(await store.get('a')).toBeUndefined()
    expect(await store.all()).toEqual({})
    expect(await store.length()).toBe(0)

    await store.touch('a', sessionOf(900_000))
    expect(await store.get('a')).toBeUndefined()
  })

  it('pass the errors of the map on', async () => {
    const store = promised(new CopycatStore(map.withOptions({ signal: AbortSignal.abort() })))
    for (const call of [store.get('a'), store.set('a', sessionOf(null)), store.touch('a', sessionOf(null)), store.length()])
      await expect(call).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  })
})

describe('an application on two servers', () => {
  const servers: Server[] = []
  let cluster: TestCluster
  let urls: string[]

  beforeAll(async () => {
    cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
    for (let count = 0; count < 2; count++) {
      const client = await cluster.client()
      const sessions = await client.create('/sessions', DistributedMap)
      const app = express()
      const secret = 'a secret of the test'
      const cookie = { maxAge: 60_000 }

      app.use(session({ store: new CopycatStore(sessions), secret, cookie, resave: false, saveUninitialized: false }))
      app.post('/visits', ({ session: mine }, response) => void response.json((mine.visits = (mine.visits ?? 0) + 1)))
      app.get('/visits', ({ session: mine }, response) => void response.json([mine.visits, mine.cookie.maxAge! > 50_000]))
      app.put('/visits', ({ session: mine }, response) => {
        // The README of express-session gives this value for a cookie that lasts until the browser closes.
        mine.cookie.expires = false as never
        response.json((mine.visits = 1))
      })

      app.delete('/visits', ({ session: mine }, response) => void mine.destroy(() => response.json('gone')))
      const server = app.listen(0, '127.0.0.1')
      servers.push(server)
      await once(server, 'listening')
    }

    urls = servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}/visits`)
  })
  afterAll(async () => {
    for (const server of servers) server.close()
    await cluster.close()
  })

  it('keeps one session for a browser', async () => {
    const first = await fetch(urls[0]!, { method: 'POST' })
    const headers = { cookie: first.headers.getSetCookie()[0]!.split(';')[0]! }
    const visits = async (at: number, method = 'GET'): Promise<unknown> => (await fetch(urls[at]!, { method, headers })).json()

    expect(await visits(1, 'POST')).toBe(2)
    expect(await visits(0, 'POST')).toBe(3)
    expect(await visits(0)).toEqual([3, true])
    expect(await visits(1)).toEqual([3, true])

    await visits(0, 'DELETE')
    expect(await visits(1)).toEqual([null, true])
  })

  it('keeps a session whose cookie has `expires = false`', async () => {
    const first = await fetch(urls[0]!, { method: 'PUT' })
    await first.json()
    const headers = { cookie: first.headers.getSetCookie()[0]!.split(';')[0]! }
    const readResponse = await fetch(urls[1]!, { headers })
    expect(await readResponse.json()).toEqual([1, false])

    const writeResponse = await fetch(urls[0]!, { method: 'POST', headers })
    expect(await writeResponse.json()).toBe(2)
  })
})
