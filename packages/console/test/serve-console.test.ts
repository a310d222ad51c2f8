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

/** Sends the token as the form of the login page does. */
function logIn(url: string, given: string = token): Promise<Response> {
  return fetch(`${url}login`, { method: 'POST', body: new URLSearchParams({ token: given }), redirect: 'manual' })
}

async function cookieOf(url: string): Promise<string> {
  return (await logIn(url)).headers.get('set-cookie')!.split(';')[0]!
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

it('does not show its token when it is printed', async () => {
  const transport = new LocalTransport({ network: new LocalNetwork(), logger: silentLogger })
  const options = { members: ['nobody:5001'], transport, token }
  await using served = await serveConsole(options)
  const objects = [served, consoleHandler(options)]

  expect(inspect(objects, { depth: Infinity, showHidden: true }) + JSON.stringify(objects)).not.toContain(token)
})

describe('a console whose cluster is not there', () => {
  async function serve(): Promise<string> {
    const transport = new LocalTransport({ network: new LocalNetwork(), logger: silentLogger })
    const served = await serveConsole({ members: ['nobody:5001'], transport, token })
    onTestFinished(() => served.close())
    return served.url
  }

  it('listens on this machine only, and shows an anonymous visitor nothing but the login page', async () => {
    const url = await serve()
    expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/)

    const pageResponse = await fetch(url)
    expect(await pageResponse.text()).toContain('type="password"')
    for (const path of ['events', 'resources', 'console.js', 'index.html', 'nothing'])
      expect((await fetch(url + path)).status, path).toBe(401)
    expect((await fetch(`${url}?token=${encodeURIComponent(token)}`)).headers.get('set-cookie')).toBeNull()
  })

  it('gives a cookie for the token, and for nothing else', async () => {
    const url = await serve()
    const wrong = await logIn(url, `${token}!`)
    expect(wrong.status).toBe(303)
    expect(wrong.headers.get('location')).toBe('./#refused')
    expect(wrong.headers.get('set-cookie')).toBeNull()

    const right = await logIn(url)
    expect(right.status).toBe(303)
    expect(right.headers.get('location')).toBe('./')

    const cookie = right.headers.get('set-cookie')!
    expect(cookie).toMatch(/^copycat-[0-9a-f]{8}=[0-9a-f]{64}; HttpOnly; SameSite=Strict$/)

    const page = await fetch(url, { headers: { cookie: `other=1; ${cookie.split(';')[0]}` } })
    expect(await page.text()).toContain('id="members"')
    expect((await fetch(`${url}console.js`, { headers: { cookie: 'copycat=1' } })).status).toBe(401)
    expect((await logIn(url, 'x'.repeat(5_000))).status).toBe(413)
  })

  it('spends little time on an attacker who sends thousands of cookies, also with the right name', async () => {
    const url = await serve()
    const [name] = (await logIn(url)).headers.get('set-cookie')!.split('=')
    const headers = { cookie: `${name}=;`.repeat(200) + 'a;'.repeat(5_000) }
    const before = process.cpuUsage()

    for (let count = 0; count < 20; count++) expect((await fetch(`${url}events`, { headers })).status).toBe(401)
    // Two hashes for each cookie would take more than a second.
    expect(process.cpuUsage(before).user / 1_000).toBeLessThan(700)
  })

  it('allows only its own scripts, and cannot be framed or stored', async () => {
    const { headers } = await fetch(await serve())

    expect(headers.get('content-security-policy')).toMatch(/^default-src 'none'; script-src 'self'; .*frame-ancestors 'none'/)
    expect(headers.get('content-security-policy')).not.toContain('unsafe')
    expect(headers.get('cache-control')).toBe('no-store')
    expect(headers.get('x-content-type-options')).toBe('nosniff')
  })

  it('serves its own files and no others, and changes nothing', async () => {
    const url = await serve()
    const headers = { cookie: await cookieOf(url) }

    expect((await fetch(`${url}plot.js`, { headers })).headers.get('content-type')).toBe('text/javascript; charset=utf-8')
    for (const path of ['package.json', '..%2fpackage.json', 'src/index.ts'])
      expect((await fetch(url + path, { headers })).status, path).toBe(404)
    for (const method of ['POST', 'PUT', 'DELETE']) expect((await fetch(url, { headers, method })).status, method).toBe(405)
  })

  it('says that no member answers', async () => {
    const url = await serve()
    const response = await fetch(`${url}events`, { headers: { cookie: await cookieOf(url) } })
    for await (const { cluster } of eventsOf(response)) {
      if (cluster === undefined) continue
      expect(cluster.problems).toMatchObject([{ code: 'COPYCAT_NO_RESPONSE' }])
      break
    }
  })
})

it('a page that has left before the console got its request is not kept as a viewer', async () => {
  const transport = new LocalTransport({ network: new LocalNetwork(), logger: silentLogger })
  const handler = consoleHandler({ members: ['nobody:5001'], transport, token })
  await using server = createServer((request, response) => {
    if (request.url !== '/events') return handler(request, response)

    // A slow middleware passes the request on after its connection has ended.
    response.once('close', () => setImmediate(() => server.emit('passed', handler(request, response))))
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
  const transport = new LocalTransport({ network: new LocalNetwork(), logger: silentLogger })
  const open = (): unknown => consoleHandler({ members: ['nobody:5001'], transport, token: 'secret' })

  expect(open).toThrow(expect.objectContaining({ code: 'COPYCAT_CONFIGURATION', message: expect.not.stringContaining('secret') }))
})

it('a page hears the status of the cluster, and can list its resources while it listens', async () => {
  await using cluster = await Cluster.open()
  await using served = await serveConsole({ ...cluster.access, token })
  const headers = { cookie: await cookieOf(served.url) }
  const resources = (): Promise<Response> => fetch(`${served.url}resources?prefix=/l`, { headers })

  expect((await resources()).status).toBe(503)

  const response = await fetch(`${served.url}events`, { headers })
  for await (const seen of eventsOf(response)) {
    // The latency is known when the leader has answered once.
    if (seen.cluster?.point.latency === undefined) continue
    expect(seen.history).toEqual({ points: [], changes: [] })
    expect(seen.cluster).toMatchObject({ leader: cluster.leader.server.memberId, canWrite: true, sessions: 3 })
    expect(seen.sessions).toHaveLength(3)

    const listResponse = await resources()
    expect(await listResponse.json()).toEqual([])

    break
  }
})
