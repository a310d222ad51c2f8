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
    const client = await cluster.client()
    map = await cluster.until(client.create('/sessions', DistributedMap))
  })
  afterAll(() => cluster.close())
  beforeEach(() => cluster.until(map.clear()))

  it('refuses an unknown option', () => {
    expect(() => new CopycatStore(map, { maxAge: 1_000 } as never)).toThrow('maxAge')
  })

  it('ends a session whose lifetime was set to nothing, although it is only touched', async () => {
    const store = promised(new CopycatStore(map))
    await store.set('kiosk', sessionOf(60_000, { name: 'ada' }))

    await store.touch('kiosk', sessionOf(0, { name: 'ada' }))

    expect(await store.get('kiosk')).toBeUndefined()
  })

  it('saves a loaded session only while it exists', async () => {
    const plain = new CopycatStore(map)
    const store = promised(plain)
    await store.set('ada', sessionOf(60_000))
    const loaded = plain.createSession({ sessionID: 'ada' } as never, (await store.get('ada'))!)

    await store.set('ada', Object.assign(loaded, { visits: 1 }))
    expect(await store.get('ada')).toMatchObject({ visits: 1 })

    await store.destroy('ada')
    await store.set('ada', loaded)
    expect(await store.get('ada')).toBeUndefined()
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
    const store = promised(new CopycatStore(map, { ttl: 2_999.5 }))
    const storedIds = async (): Promise<string[]> => Object.keys((await store.all())!)

    await store.set('by its cookie', sessionOf(1_000))
    await store.set('by default', sessionOf(null))
    await store.set('over', sessionOf(60_000))
    await store.set('over', sessionOf(0))
    expect(await storedIds()).toEqual(['by its cookie', 'by default'])

    await cluster.advance(2_000)
    expect(await storedIds()).toEqual(['by default'])

    await cluster.advance(2_000)
    expect(await store.length()).toBe(0)
  })

  it('touch a session, without bringing back old data or an ended session', async () => {
    const store = promised(new CopycatStore(map))
    const maxAge = 3_000
    await store.set('untouched', sessionOf(maxAge, { visits: 1 }))
    await store.set('touched', sessionOf(maxAge, { visits: 1 }))
    await store.set('changed', sessionOf(maxAge, { visits: 2 }))
    await cluster.advance(maxAge - 1_000)

    for (const sid of ['touched', 'changed', 'ended']) await store.touch(sid, sessionOf(maxAge, { visits: 1 }))
    await cluster.advance(maxAge - 1_000)

    expect(await store.all()).toMatchObject({ touched: { visits: 1 }, changed: { visits: 2 } })
    expect(await store.length()).toBe(2)
  })

  it('neither return nor revive a session whose time ran out while the cluster was switched off', async () => {
    const store = promised(new CopycatStore(map))
    const maxAge = 900_000
    await store.set('a', sessionOf(maxAge))

    const clock = vi.spyOn(SystemContext.prototype, 'wall').mockReturnValue(Date.now() + maxAge + 100_000)
    onTestFinished(() => clock.mockRestore())
    expect(await store.get('a')).toBeUndefined()
    expect(await store.all()).toEqual({})
    expect(await store.length()).toBe(0)

    await store.touch('a', sessionOf(maxAge))
    expect(await store.get('a')).toBeUndefined()
  })

  it('pass the errors of the map on', async () => {
    const store = promised(new CopycatStore(map.withOptions({ signal: AbortSignal.abort() })))

    for (const call of [store.get('a'), store.set('a', sessionOf(null)), store.touch('a', sessionOf(null)), store.length()])
      await expect(call).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  })
})

/** An application that counts the visits of each session. */
function createApp(store: CopycatStore) {
  const app = express()
  const secret = 'a secret of the test'
  const cookie = { maxAge: 60_000 }
  app.use(session({ store, secret, cookie, resave: false, saveUninitialized: false }))

  app.post('/visits', ({ session: mine }, response) => {
    mine.visits = (mine.visits ?? 0) + 1
    response.json(mine.visits)
  })
  app.get('/visits', ({ session: mine }, response) => {
    response.json({ visits: mine.visits, hasFreshMaxAge: mine.cookie.maxAge! > cookie.maxAge - 10_000 })
  })
  app.put('/visits', ({ session: mine }, response) => {
    // The README of express-session gives this value for a cookie that lasts until the browser closes.
    mine.cookie.expires = false as never
    mine.visits = 1
    response.json(mine.visits)
  })
  app.delete('/visits', ({ session: mine }, response) => void mine.destroy(() => response.json('gone')))

  return app
}

/** Makes a first request. @returns a function that makes further ones with the cookie that it got. */
async function startBrowsing(firstMethod: string, firstUrl: string) {
  const first = await fetch(firstUrl, { method: firstMethod })
  await first.json()
  const headers = { cookie: first.headers.getSetCookie()[0]!.split(';')[0]! }

  return async (method: string, url: string): Promise<unknown> => {
    const response = await fetch(url, { method, headers })
    return response.json()
  }
}

describe('an application on two servers', () => {
  const servers: Server[] = []
  let cluster: TestCluster
  let one: string
  let other: string

  /** @returns the URL of the server's counter. */
  async function startServer(): Promise<string> {
    const client = await cluster.client()
    const sessions = await client.create('/sessions', DistributedMap)
    const server = createApp(new CopycatStore(sessions)).listen(0, '127.0.0.1')
    servers.push(server)
    await once(server, 'listening')

    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/visits`
  }

  beforeAll(async () => {
    cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
    one = await startServer()
    other = await startServer()
  })
  afterAll(async () => {
    for (const server of servers) server.close()
    await cluster.close()
  })

  it('keeps one session for a browser', async () => {
    const request = await startBrowsing('POST', one)

    expect(await request('POST', other)).toBe(2)
    expect(await request('POST', one)).toBe(3)
    expect(await request('GET', one)).toEqual({ visits: 3, hasFreshMaxAge: true })
    expect(await request('GET', other)).toEqual({ visits: 3, hasFreshMaxAge: true })

    await request('DELETE', one)
    expect(await request('GET', other)).toEqual({ visits: undefined, hasFreshMaxAge: true })
  })

  it('keeps a session whose cookie has `expires = false`', async () => {
    const request = await startBrowsing('PUT', one)

    expect(await request('GET', other)).toEqual({ visits: 1, hasFreshMaxAge: false })
    expect(await request('POST', one)).toBe(2)
  })
})
