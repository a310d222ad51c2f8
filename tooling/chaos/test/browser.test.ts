import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { build } from 'esbuild'
import { chromium } from 'playwright-core'
import { afterEach, describe, expect, it } from 'vitest'
import { CopycatClient } from '@copycat/core'
import { CopycatReplica } from '@copycat/replica'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { WebSocketTransport } from '@copycat/transport-ws'
import { servePage } from '../src/browser/page-server.ts'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'

const names = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable']
const folders = (process.env['PATH'] ?? '').split(path.delimiter)
const executablePath = folders.flatMap((folder) => names.map((name) => path.join(folder, name))).find(existsSync)
const screenshotFile = path.resolve(import.meta.dirname, '../../../.reports/browser.png')

/** What Node.js 26 has and Safari 27.2 lacks, according to MDN's compatibility data. */
const missingInSafari = ['SuppressedError', 'DisposableStack', 'AsyncDisposableStack', 'Temporal', 'Error.isError']
const hiddenFromPage = ['Symbol.dispose', 'Symbol.asyncDispose', 'process', 'globalThis.process', 'Buffer', 'globalThis.Buffer']

const cleanups: (() => Promise<unknown>)[] = []

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

if (executablePath === undefined) console.log('no browser on the PATH (chromium, google-chrome): the test with one is left out')

describe.skipIf(executablePath === undefined)('a page in a real browser', () => {
  it('connects over WebSocket to three replicas, writes and reads a map, and sees what another client writes', async () => {
    const page = await servePage()
    cleanups.push(() => page.close())
    const { tcp, webSocket } = await startCluster(page.origin)
    const client = await CopycatClient.open({ members: tcp, transport: new TcpTransport() })
    cleanups.push(() => client.close())
    const map = await client.create('/shared', DistributedMap<string, string>)

    const browser = await chromium.launch({ executablePath: executablePath! })
    cleanups.push(() => browser.close())
    const opened = await browser.newPage()
    await opened.goto(`${page.origin}/?members=${webSocket.join(',')}`)
    await until(async () => (await map.get('page')) !== undefined)

    await map.set('other', 'greetings from Node.js')
    await until(async () => (await opened.evaluate('typeof finished')) === 'object')
    const story = await opened.evaluate('finished')
    await opened.screenshot({ path: screenshotFile })
    console.log(`screenshot of the page: ${screenshotFile}`)

    expect(await map.get('page')).toBe('written by the page')
    expect(story).toEqual([
      'connected over WebSocket',
      'the page wrote, and read: written by the page',
      'another client wrote: greetings from Node.js',
      'closed',
    ])
  })
})

it('a page works without the features that Safari lacks', async () => {
  const { webSocket } = await startCluster('http://127.0.0.1')
  const [host, port] = webSocket[0]!.split(':')

  const { outputFiles } = await build({
    entryPoints: [path.join(import.meta.dirname, '../src/browser/safari-process.ts')],
    bundle: true,
    platform: 'browser',
    format: 'esm',
    target: 'safari26',
    write: false,
    conditions: ['@copycat/source'],
    define: {
      member: JSON.stringify({ host, port: Number(port) }),
      // The engine doesn't let us delete these, or Node.js needs them for its WebSocket.
      ...Object.fromEntries(hiddenFromPage.map((name) => [name, 'undefined'])),
    },
  })
  const page = path.join(await newDirectory(), 'page.mjs')
  await writeFile(page, `${missingInSafari.map((name) => `delete globalThis.${name};`).join('')}\n${outputFiles[0]!.text}`)

  const { stdout } = await promisify(execFile)(process.execPath, [page], { timeout: 60_000 })

  expect(stdout.trim().split('\n')).toEqual([expect.stringContaining('too late'), 'locked', 'declined'])
})

async function newDirectory(): Promise<string> {
  const directory = await mkdtemp(path.join(tmpdir(), 'copycat-'))
  cleanups.push(() => rm(directory, { recursive: true, force: true }))
  return directory
}

/** Three replicas on TCP, each with a second listener for browsers. */
async function startCluster(origin: string): Promise<{ tcp: string[]; webSocket: string[] }> {
  const directory = await newDirectory()
  const members = (await freePorts(3)).map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
  const replicas = await Promise.all(
    members.map(({ id }) =>
      CopycatReplica.open({
        memberId: id,
        members,
        transport: new TcpTransport(),
        bootstrap: 'all',
        storage: new Storage({ directory: path.join(directory, String(id)) }),
        resources: [DistributedMap, DistributedLock, DistributedJobQueue],
      }),
    ),
  )
  cleanups.push(() => Promise.all(replicas.map((replica) => replica.close())))

  const webSockets = new WebSocketTransport({ origins: [origin] })
  cleanups.push(() => webSockets.close())
  const listeners = await Promise.all(
    replicas.map((replica) =>
      webSockets.listen({ host: '127.0.0.1', port: 0 }, (connection) => replica.server.accept(connection)),
    ),
  )

  return {
    tcp: members.map(({ host, port }) => `${host}:${port}`),
    webSocket: listeners.map(({ address }) => `${address.host}:${address.port}`),
  }
}

async function until(condition: () => Promise<boolean>): Promise<void> {
  for (const end = Date.now() + 60_000; Date.now() < end;) {
    if (await condition()) return
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
  throw new Error('what was waited for did not happen within a minute')
}
