// @module-tag heavy
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { promisify } from 'node:util'
import { DistributedMap } from '@copycat/resources-collections'
import { TestCluster } from '@copycat/testing'
import type * as utilities from '@copycat/utils'
import { SeededRandom } from '@copycat/utils/testing'
import express, { type Request } from 'express'
import type expressSession from 'express-session'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type * as entry from '../src/index.ts'

/** The store rounds a deadline up by a tenth. No multiple of this time falls into that tenth of a lifetime below. */
const pause = 700

const call = (request: Request, method: 'save' | 'reload' | 'regenerate' | 'destroy') =>
  promisify(request.session[method].bind(request.session))()

const actions: Record<string, (request: Request) => unknown> = {
  read: () => {},
  write: ({ session, query }) => Object.assign(session, { step: query['step'] }),
  unset: ({ session }) => Reflect.deleteProperty(session, 'step'),
  shortLife: ({ session }) => (session.cookie.maxAge = 1_000),
  longLife: ({ session }) => (session.cookie.maxAge = 3_000),
  noLife: ({ session }) => (session.cookie.maxAge = 0),
  pastDate: ({ session }) => (session.cookie.expires = new Date(1_000)),
  untilBrowserCloses: ({ session }) => (session.cookie.expires = false as never),
  save: (request) => call(request, 'save'),
  reload: (request) => call(request, 'reload').catch(() => {}),
  regenerate: (request) => call(request, 'regenerate'),
  destroy: (request) => call(request, 'destroy'),
}

/** Starts an application. @returns a function that makes a request as one of several browsers. */
async function startSite(session: typeof expressSession, options: Omit<expressSession.SessionOptions, 'secret'>) {
  let sessions = 0
  const app = express().use(session({ ...options, secret: 'for the cookies', genid: () => `session-${sessions++}` }))
  app.get('/', async (request, response) => {
    const { cookie, ...data } = request.session
    const found = { id: request.sessionID, data, lifetime: cookie.originalMaxAge }
    for (const name of [request.query['action']].flat()) await actions[name as string]!(request)
    response.json(found)
  })

  const server = app.listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')

  // These browsers keep expired cookies, as a thief would.
  const cookies = new Map<number, string>()
  return async (browser: number, query: string) => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/?${query}`
    const response = await fetch(url, { headers: { cookie: cookies.get(browser) ?? '' } })
    const [cookie] = response.headers.getSetCookie()
    if (cookie !== undefined) cookies.set(browser, cookie.split(';')[0]!)

    const found: unknown = await response.json()
    const all = await promisify(options.store!.all!.bind(options.store))()
    return { found, cookie, stored: Object.keys(all!).sort() }
  }
}

describe.each(['express-session-oldest', 'express-session'])('with the package %s', (name) => {
  let cluster: TestCluster
  let session: typeof expressSession
  let ours: typeof entry
  let utils: typeof utilities

  beforeAll(async () => {
    cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
    session = ((await import(name)) as { default: typeof expressSession }).default

    // Test files share their modules, and only this copy of the store must extend this version's class.
    vi.resetModules()
    vi.doMock('express-session', () => ({ Store: session.Store }))
    ours = await import('../src/index.ts')
    utils = await import('@copycat/utils')
    vi.doUnmock('express-session')
    vi.resetModules()
  })

  afterAll(() => cluster.close())

  it.each([
    { seed: 1, resave: false, rolling: false, saveUninitialized: false },
    { seed: 2, resave: false, rolling: true, saveUninitialized: true },
    { seed: 3, resave: true, rolling: false, saveUninitialized: false },
  ])('an application answers random requests as it does with a MemoryStore (%o)', async ({ seed, ...options }) => {
    vi.setSystemTime('2030-01-01')
    onTestFinished(() => void vi.useRealTimers())
    vi.spyOn(utils.SystemContext.prototype, 'wall').mockImplementation(() => Date.now())

    const random = SeededRandom.of(seed, 'sessions')
    const client = await cluster.client()
    const store = new ours.CopycatStore(await client.create(`/sessions-${seed}`, DistributedMap))
    expect(store).toBeInstanceOf(session.Store)
    const sites = await Promise.all(
      [store, new session.MemoryStore()].map((each) =>
        startSite(session, { ...options, cookie: { maxAge: 3_000 }, store: each }),
      ),
    )

    for (let step = 0; step < 80; step++) {
      const browser = random.integer(2)
      const query = `step=${step}&action=${random.pick(['read', 'write'])}&action=${random.pick(Object.keys(actions))}`

      const [answer, reference] = await Promise.all(sites.map((request) => request(browser, query)))

      expect(answer, query).toEqual(reference)
      if (random.chance(0.5)) vi.setSystemTime(Date.now() + pause)
    }
  })
})
