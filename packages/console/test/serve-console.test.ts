import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { inspect } from 'node:util'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { consoleHandler, serveConsole } from '../src/index.ts'
import type { PageMessages } from '../src/cluster-watch.ts'
import { Cluster } from './cluster.ts'

const token = 'a token that nobody guesses'

function optionsWithoutCluster() {
  const transport = new LocalTransport({ network: new LocalNetwork(), logger: silentLogger })
  return { members: ['nobody:5001'], transport, token }
}

async function statusOf(url: string, init?: RequestInit): Promise<number> {
  const response = await fetch(url, init)
  return response.status
}

/** Sends the token as the form of the login page does. */
function logIn(url: string, given: string = token): Promise<Response> {
  return fetch(`${url}login`, { method: 'POST', body: new URLSearchParams({ token: given }), redirect: 'manual' })
}

async function cookieOf(url: string): Promise<string> {
  const { headers } = await logIn(url)
  return headers.get('set-cookie')!.split(';')[0]!
}

/** Server-sent events, one by one: what has come so far, by its kinds. */
async function* eventsOf(response: Response): AsyncGenerator<Partial<PageMessages>> {
  let seen: Partial<PageMessages> = {}
  let text = ''
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk
    for (let end = text.indexOf('\n\n'); end >= 0; end = text.indexOf('\n\n')) {
      const [, kind, data] = /^event: (.*)\ndata: (.*)$/.exec(text.slice(0, end))!
      text = text.slice(end + 2)
      seen = { ...seen, [kind!]: JSON.parse(data!) as unknown }
      yield seen
    }
  }
}

/** Reads events until the condition holds, and leaves the stream open. */
async function readUntil(
  events: AsyncGenerator<Partial<PageMessages>>,
  condition: (seen: Partial<PageMessages>) => boolean,
): Promise<Partial<PageMessages>> {
  for (;;) {
    const next = await events.next()
    if (next.done === true) throw new Error('the events have ended')
    if (condition(next.value)) return next.value
  }
}

it('does not show its token when it is printed', async () => {
  const options = optionsWithoutCluster()
  await using served = await serveConsole(options)
  const objects = [served, consoleHandler(options)]

  expect(inspect(objects, { depth: Infinity, showHidden: true })).not.toContain(token)
  expect(JSON.stringify(objects)).not.toContain(token)
})

describe('a console whose cluster is not there', () => {
  async function serve(): Promise<string> {
    const served = await serveConsole(optionsWithoutCluster())
    onTestFinished(() => served.close())
    return served.url
  }

  it('listens on this machine only', async () => {
    const url = await serve()

    expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/)
  })

  it('shows an anonymous visitor nothing but the login page', async () => {
    const url = await serve()

    const pageResponse = await fetch(url)

    expect(await pageResponse.text()).toContain('type="password"')
    for (const path of ['events', 'resources', 'console.js', 'index.html', 'nothing'])
      expect(await statusOf(url + path), path).toBe(401)
  })

  it('takes no token from the query of an address', async () => {
    const url = await serve()

    const { headers } = await fetch(`${url}?token=${encodeURIComponent(token)}`)

    expect(headers.get('set-cookie')).toBeNull()
  })

  it('gives no cookie for a wrong token', async () => {
    const url = await serve()

    const wrong = await logIn(url, `${token}!`)

    expect(wrong.status).toBe(303)
    expect(wrong.headers.get('location')).toBe('./#refused')
    expect(wrong.headers.get('set-cookie')).toBeNull()
  })

  it('gives a cookie for the token, and accepts no other cookie', async () => {
    const url = await serve()

    const right = await logIn(url)
    expect(right.status).toBe(303)
    expect(right.headers.get('location')).toBe('./')

    const cookie = right.headers.get('set-cookie')!
    expect(cookie).toMatch(/^copycat-[0-9a-f]{8}=[0-9a-f]{64}; HttpOnly; SameSite=Strict$/)

    const page = await fetch(url, { headers: { cookie: `other=1; ${cookie.split(';')[0]}` } })
    expect(await page.text()).toContain('id="members"')
    expect(await statusOf(`${url}console.js`, { headers: { cookie: 'copycat=1' } })).toBe(401)
  })

  it('refuses a login that is too large', async () => {
    const url = await serve()

    const { status } = await logIn(url, 'x'.repeat(5_000))

    expect(status).toBe(413)
  })

  it('spends little time on an attacker who sends thousands of cookies, also with the right name', async () => {
    const url = await serve()
    const cookie = await cookieOf(url)
    const [name] = cookie.split('=')
    const headers = { cookie: `${name}=;`.repeat(200) + 'a;'.repeat(5_000) }
    const before = process.cpuUsage()

    for (let count = 0; count < 20; count++) expect(await statusOf(`${url}events`, { headers })).toBe(401)

    // Two hashes for each cookie would take more than a second.
    const milliseconds = process.cpuUsage(before).user / 1_000
    expect(milliseconds).toBeLessThan(700)
  })

  it('allows only its own scripts, and cannot be framed or stored', async () => {
    const { headers } = await fetch(await serve())

    expect(headers.get('content-security-policy')).toMatch(/^default-src 'none'; script-src 'self'; .*frame-ancestors 'none'/)
    expect(headers.get('content-security-policy')).not.toContain('unsafe')
    expect(headers.get('cache-control')).toBe('no-store')
    expect(headers.get('x-content-type-options')).toBe('nosniff')
  })

  it('serves its own files and no others', async () => {
    const url = await serve()
    const headers = { cookie: await cookieOf(url) }

    const script = await fetch(`${url}plot.js`, { headers })
    expect(script.headers.get('content-type')).toBe('text/javascript; charset=utf-8')

    for (const path of ['package.json', '..%2fpackage.json', 'src/index.ts'])
      expect(await statusOf(url + path, { headers }), path).toBe(404)
  })

  it('refuses methods that change something', async () => {
    const url = await serve()
    const headers = { cookie: await cookieOf(url) }

    for (const method of ['POST', 'PUT', 'DELETE']) expect(await statusOf(url, { headers, method }), method).toBe(405)
  })

  it('says that no member answers', async () => {
    const url = await serve()

    const headers = { cookie: await cookieOf(url) }
    const events = eventsOf(await fetch(`${url}events`, { headers }))

    const { cluster } = await readUntil(events, (seen) => seen.cluster !== undefined)
    await events.return(undefined)

    expect(cluster!.problems).toMatchObject([{ code: 'COPYCAT_NO_RESPONSE' }])
  })
})

it('a page that has left before the console got its request is not kept as a viewer', async () => {
  const handler = consoleHandler(optionsWithoutCluster())
  await using server = createServer((request, response) => {
    if (request.url !== '/events') return handler(request, response)

    // A slow middleware passes the request on after its connection has ended.
    const passOn = (): void => {
      handler(request, response)
      server.emit('passed')
    }
    response.once('close', () => setImmediate(passOn))
    request.socket.destroy()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const headers = { cookie: await cookieOf(url) }

  await Promise.allSettled([once(server, 'passed'), fetch(`${url}events`, { headers })])

  const resourcesResponse = await fetch(`${url}resources`, { headers })
  expect(await resourcesResponse.text()).toContain('the console is not connected')
})

it('a short token is refused, and is not repeated in the error', () => {
  const open = (): unknown => consoleHandler({ ...optionsWithoutCluster(), token: 'secret' })

  expect(open).toThrow(expect.objectContaining({ code: 'COPYCAT_CONFIGURATION', message: expect.not.stringContaining('secret') }))
})

it('a page hears the status of the cluster, and can list its resources while it listens', async () => {
  await using cluster = await Cluster.open()
  await using served = await serveConsole({ ...cluster.access, token })
  const headers = { cookie: await cookieOf(served.url) }
  const resourcesUrl = `${served.url}resources?prefix=/l`
  expect(await statusOf(resourcesUrl, { headers })).toBe(503)

  // The latency is known when the leader has answered once.
  const events = eventsOf(await fetch(`${served.url}events`, { headers }))
  const seen = await readUntil(events, (messages) => messages.cluster?.point.latency !== undefined)
  expect(seen.history).toEqual({ points: [], changes: [] })
  expect(seen.cluster).toMatchObject({ leader: cluster.leader.server.memberId, canWrite: true, sessions: 3 })
  expect(seen.sessions).toHaveLength(3)

  const listResponse = await fetch(resourcesUrl, { headers })
  expect(await listResponse.json()).toEqual([])

  await events.return(undefined)
})
