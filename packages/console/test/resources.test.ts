// @module-tag heavy
import { AdminClient } from '@copycat/client'
import { ProtocolError } from '@copycat/protocol'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { TimeoutError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { serveConsole } from '../src/index.ts'
import { RequestQuery } from '../src/request-query.ts'
import { describeResource, listResources } from '../src/resources-api.ts'
import { Cluster, loseTwoVolumes } from './cluster.ts'

const token = 'a token that nobody guesses'

async function json(url: string): Promise<Record<string, unknown>> {
  const response = await fetch(url, { headers: { 'x-copycat-token': encodeURIComponent(token) } })
  return (await response.json()) as Record<string, unknown>
}

it('pages through the resources by path and by size', { tags: 'heavy' }, async () => {
  await using cluster = await Cluster.open()
  await using served = await serveConsole({ ...cluster.access, token })
  const maps = await Promise.all(Array.from({ length: 101 }, (_, at) => cluster.leader.create(`/${100 + at}`, DistributedMap)))
  await maps[100]!.set(0, 'x'.repeat(100_000))

  expect(await json(`${served.url}resources`)).toMatchObject({ items: { length: 100 }, next: { after: '/199' } })
  expect(await json(`${served.url}resources?after=/199`)).toEqual({ items: [expect.objectContaining({ path: '/200' })] })

  await expect.poll(() => json(`${served.url}resources?sort=size`), { timeout: 10_000 }).toHaveProperty('items.0.path', '/200')
  const { next } = await json(`${served.url}resources?sort=size`)
  const cursor = new URLSearchParams(next as Record<string, string>).toString()
  const second = await json(`${served.url}resources?sort=size&${cursor}`)
  expect(second).toMatchObject({ items: { length: 1 } })
})

it('does not call a cluster empty through a port forward to a member that has lost its volume', async () => {
  const { portForward } = await loseTwoVolumes()
  await using served = await serveConsole({ ...portForward, token })
  const headers = { 'x-copycat-token': encodeURIComponent(token) }

  await expect.poll(() => json(`${served.url}state`), { timeout: 20_000 }).toHaveProperty('cluster.value.isAnswering', true)

  const requests = ['resources', 'resources?sort=size', 'resource?path=/mails']
  const responses = await Promise.all(requests.map((request) => fetch(served.url + request, { headers })))

  for (const response of responses) expect(await response.text()).toContain('The resources are not known')

  await using admin = new AdminClient({ ...portForward, timeout: 100 })
  await expect(admin.resources()).rejects.toThrow('"Lost majority"')
})

it('does not believe an empty answer, as 0.12.0 gives without data, unless a majority confirms a leader', async () => {
  const admin = {
    resources: () => Promise.resolve([]),
    resourceUsers: () => Promise.resolve([]),
    confirmLeader: () => Promise.reject(new TimeoutError('no leader')),
  } as unknown as AdminClient

  for (const read of [listResources, describeResource])
    await expect(read(admin, new RequestQuery(new URLSearchParams('path=/mails')))).rejects.toThrow('not known')
})

it('names the holder of each key of a lock, page by page', async () => {
  await using cluster = await Cluster.open()
  await using served = await serveConsole({ ...cluster.access, token })
  const lock = await cluster.leader.create('/orders', DistributedLock)
  await Promise.all(Array.from({ length: 101 }, (_, at) => lock.forKey(`order\n${at}`).lock()))
  const url = `${served.url}resource?path=/orders`
  const last = { key: 'order↵100', role: 'holder', origin: { name: expect.stringContaining(String(process.pid)) } }

  expect(await json(url)).toMatchObject({ status: { counts: { held: 101 } }, users: { next: { after: '100' } } })
  expect(await json(`${url}&after=100`)).toMatchObject({ users: { items: [last] } })
  expect(await json(`${url}&key=order%0A100`)).toMatchObject({ users: { items: [last] } })
  expect(await json(`${served.url}resource?path=/order`)).toBeNull()
})

it('finds each key and path that is pasted as the page shows it', async () => {
  await using cluster = await Cluster.open()
  await using served = await serveConsole({ ...cluster.access, token })
  const lock = await cluster.leader.create('/orders ', DistributedLock)
  const shown = { ' a ': '␣a␣', 'b\u200b\t': 'b\\u200b\\u0009', 'c\r\nd': 'c↵d', 'e␣': 'e␣', 'f\\u0041': 'f\\u0041' }
  await Promise.all(Object.keys(shown).map((key) => lock.forKey(key).lock()))

  for (const key of Object.values(shown)) {
    const details = await json(`${served.url}resource?path=/orders%20&key=${encodeURIComponent(key)}`)
    expect(details).toMatchObject({ users: { items: [{ key }] } })
  }
  expect(await json(`${served.url}resources?prefix=/orders␣`)).toMatchObject({ items: [{ path: '/orders ' }] })
})

describe('with members of an older release', () => {
  const users = [{ session: 7, role: 'holder' }]
  const unknownMethod = () => Promise.reject(new ProtocolError('this server has no such admin method'))
  const admin = {
    resources: () => Promise.resolve([{ path: '/lock', type: 'lock', counts: {}, users }]),
    largestResources: unknownMethod,
    resourceUsers: unknownMethod,
  } as unknown as AdminClient

  it('a lock shows the users that its status names', async () => {
    const details = await describeResource(admin, new RequestQuery(new URLSearchParams('path=/lock')))

    expect(details).toMatchObject({ users: { items: users }, isSummary: true })
  })

  it('a list by size is refused', async () => {
    const listing = listResources(admin, new RequestQuery(new URLSearchParams('sort=size')))

    await expect(listing).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_OPERATION' })
  })
})
