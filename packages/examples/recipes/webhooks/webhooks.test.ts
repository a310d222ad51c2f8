// @module-tag heavy
import { DistributedJobQueue } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it, onTestFinished } from 'vitest'
import { openWebhooks } from './webhooks.ts'

const minute = 60_000

async function open() {
  const cluster = await TestCluster.open({
    size: 1,
    resources: [DistributedJobQueue],
    logger: { warn() {}, error: console.error },
  })
  onTestFinished(() => cluster.close())

  const statuses = new Map<string, number>()
  const posts: string[] = []
  const post = (endpoint: string, { id }: { id: string }): Promise<number> => {
    posts.push(`${endpoint}${id}`)
    return Promise.resolve(statuses.get(`${endpoint}${id}`) ?? 200)
  }

  const webhooks = await cluster.until(openWebhooks(cluster.replica(1), { post, cooldown: 10 * minute }))
  const send = async (...events: string[]): Promise<void> => {
    for (const event of events) await cluster.until(webhooks.send(event[0]!, { id: event[1]!, body: null }))
  }
  return { cluster, webhooks, statuses, posts, send }
}

it('leaves a failing endpoint alone, probes it after each cooldown, and delivers in order when it is back', async () => {
  const { cluster, webhooks, statuses, posts, send } = await open()
  statuses.set('a1', 500)
  await send('a1', 'a2', 'b1')

  await cluster.advance(9 * minute)
  expect(posts.splice(0).sort()).toEqual(['a1', 'a1', 'a1', 'b1'])
  await cluster.advance(9 * minute)
  expect(posts.splice(0)).toEqual(['a1'])

  statuses.clear()
  await cluster.until(webhooks.deliverNow('a'))
  await cluster.advance(100)
  expect(posts).toEqual(['a1', 'a2'])
})

it('goes on after a rejected event, and replays it on request', async () => {
  const { cluster, webhooks, statuses, posts, send } = await open()
  statuses.set('a1', 400)
  await send('a1', 'a2', 'a2')
  await cluster.advance(100)

  statuses.clear()
  expect(await cluster.until(webhooks.replay('a'))).toBe(1)
  await cluster.advance(100)
  expect(posts).toEqual(['a1', 'a2', 'a1'])
})

it('limits one endpoint', async () => {
  const { cluster, webhooks, posts, send } = await open()
  await cluster.until(webhooks.limit('a', 1))
  await send('a1', 'a2', 'b1', 'b2')

  await cluster.advance(500)
  expect(posts).toEqual(['a1', 'b1', 'b2'])
  await cluster.advance(1_000)
  expect(posts.at(-1)).toBe('a2')
})
