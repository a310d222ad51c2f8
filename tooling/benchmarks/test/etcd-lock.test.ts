import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { openEtcdLock } from '../src/load/stores/etcd-lock.ts'

const base64 = (text: string): string => Buffer.from(text).toString('base64')

/** A server that answers by path until the test ends, and records what is posted to it. */
async function fakeEtcd(answers: Readonly<Record<string, object>>) {
  const posts: unknown[] = []
  const server = createServer((request, response) => {
    let text = ''
    request.on('data', (chunk: Buffer) => {
      text += chunk.toString()
    })
    request.on('end', () => {
      posts.push([request.url, JSON.parse(text)])
      response.end(JSON.stringify(answers[request.url!]))
    })
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())

  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  return { address: { host: '127.0.0.1', port }, posts }
}

it('a lock of etcd is taken with a lease, and given back by its key', async () => {
  const { address, posts } = await fakeEtcd({
    '/v3/lease/grant': { ID: '77' },
    '/v3/lock/lock': { key: base64('key') },
    '/v3/lock/unlock': {},
  })
  const lock = await openEtcdLock(address, 'lock')
  onTestFinished(() => lock.close())

  await lock.cycle()

  expect(posts).toEqual([
    ['/v3/lease/grant', { TTL: 600 }],
    ['/v3/lock/lock', { name: base64('lock'), lease: '77' }],
    ['/v3/lock/unlock', { key: base64('key') }],
  ])
})
