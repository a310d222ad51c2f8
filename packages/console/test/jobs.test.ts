import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { CopycatReplica } from '@copycat/replica'
import { DistributedJobQueue, UnrecoverableError } from '@copycat/resources-jobs'
import { Serializer } from '@copycat/serializer'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { idleTimeout } from '../src/idle-timer.ts'
import { serveConsole } from '../src/index.ts'

const token = 'a token that nobody guesses'
const clients = { console: ['the secret of the client console'] }

/** How many jobs one request searches. */
const pageSize = 250

const expectStatus = async (request: Promise<Response>, status: number): Promise<void> => {
  expect(await request).toHaveProperty('status', status)
}

/** A queue with two failed jobs, and a console that a person looks at. It may always read, and write if `mayWrite`. */
async function open({ manageJobs = true, mayWrite = true } = {}) {
  const replica = await CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: '127.0.0.1', port: 0 }],
    transport: new TcpTransport({ secrets: { members: ['the secret of all members'], clients }, logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [DistributedJobQueue],
    serializer: new Serializer({ keepReferences: true }),
    permissions: [{ access: ['admin', 'read', ...(mayWrite ? (['write'] as const) : [])] }],
    logger: silentLogger,
  })

  const transport = new TcpTransport({ secrets: { clients }, logger: silentLogger })
  const served = await serveConsole({ members: [replica.server.address], transport, token, manageJobs })
  onTestFinished(async () => {
    await served.close()
    await transport.close()
    await replica.close()
  })

  const mails = await replica.create('/mails', DistributedJobQueue<string>)
  const worker = await mails.work(() => Promise.reject(new UnrecoverableError('no mailbox')))
  const [short, long] = await mails.addBulk([{ data: 'ada' }, { data: 'b'.repeat(1_000) }])
  const ids = { short: short!.id, long: long!.id }
  await Promise.allSettled([mails.result(ids.short), mails.result(ids.long)])
  await worker.close()

  const own = { 'x-copycat-token': encodeURIComponent(token) }

  return {
    replica,
    mails,
    ids,
    close: () => served.close(),
    list: (query = 'path=/mails&state=failed') => fetch(`${served.url}jobs?${query}`, { headers: own }),
    get: async (address: string): Promise<unknown> => {
      const response = await fetch(`${served.url}${address}`, { headers: own })
      return response.json()
    },
    change: (action: string, id: unknown, headers: Record<string, string> = own) =>
      fetch(`${served.url}jobs?path=/mails&action=${action}&id=${String(id)}`, { method: 'POST', headers }),
  }
}

it('lists failed jobs with their errors, and shortens long data', async () => {
  const { ids, list } = await open()

  const listResponse = await list()

  expect(await listResponse.json()).toMatchObject({
    jobs: [
      { data: expect.stringMatching(/^"b{299}…$/) },
      { id: ids.short, attemptsMade: 1, data: '"ada"', error: expect.stringContaining('no mailbox') },
    ],
    read: 2,
  })
})

it('retries, cancels and removes jobs, and says whether a job changed', { tags: 'heavy' }, async () => {
  const { mails, ids, change } = await open()
  const resultOf = async (action: string, id: unknown): Promise<unknown> => {
    const response = await change(action, id)
    return response.json()
  }

  expect(await resultOf('retry', ids.short)).toBe(true)
  expect(await resultOf('retry', ids.short)).toBe(false)
  expect(await resultOf('cancel', ids.short)).toBe(true)
  expect(await resultOf('remove', ids.long)).toBe(true)
  expect(await mails.counts()).toMatchObject({ failed: 0, waiting: 0, cancelled: 1 })
})

it('has a session only while a page sends requests', { tags: 'heavy' }, async () => {
  const { replica, list, close } = await open()
  const names = async (): Promise<string[]> => (await replica.server.cluster.sessions()).map(({ name }) => name)

  await list()
  expect(await names()).toContain('copycat console')
  await expect.poll(names, { timeout: 3 * idleTimeout, interval: 500 }).not.toContain('copycat console')

  // A click works even if the page has been silent, as it is while it asks for confirmation.
  await expectStatus(list(), 200)

  await close()
  await expect.poll(names, { timeout: idleTimeout / 2 }).not.toContain('copycat console')
})

it('pauses and resumes a queue, which the audit log records', async () => {
  const { mails, change } = await open()
  const audited: unknown[] = []
  const record = (event: unknown): void => void audited.push(event)
  subscribe('copycat.audit', record)
  onTestFinished(() => void unsubscribe('copycat.audit', record))

  await expectStatus(change('pause', ''), 200)
  expect(await mails.counts()).toMatchObject({ isPaused: true })
  expect(audited).toMatchObject([{ action: 'configure', path: '/mails', origin: { account: 'console' } }])

  await expectStatus(change('resume', ''), 200)
  expect(await mails.counts()).toMatchObject({ isPaused: false })
})

it(
  'shows only the start of data whose parts refer to each other, and only the length of a huge integer',
  { tags: 'heavy' },
  async () => {
    const { replica, list, get } = await open()
    const wide = (inner: unknown): unknown => Object.fromEntries(Array.from({ length: 400 }, (_, at) => [`k${at}`, inner]))
    const queue = await replica.create('/hostile', DistributedJobQueue)
    const huge = await queue.add(wide(wide(wide(1))))
    await queue.add(1n << 56_000_000n)

    const hostileResponse = await list('path=/hostile&state=waiting')
    expect(await hostileResponse.json()).toMatchObject({
      jobs: expect.arrayContaining([expect.objectContaining({ data: '"an integer of 56000001 bits"' })]),
    })

    const page = await get(`job?path=/hostile&id=${huge.id}`)
    expect(page).toMatchObject({ data: expect.stringMatching(/^\{\n {2}"k0":.{19991}…$/s) })
    expect(await get('jobs?path=/hostile&state=waiting&search=nowhere')).toMatchObject({ jobs: [] })
  },
)

it('escapes control characters, also those that reverse the direction of a text', async () => {
  const { mails, get } = await open()
  const text = 'a\u202Eb'
  const { id } = await mails.add(text, { name: text, key: text, group: text })
  await mails.schedule(text, { every: 86_400_000 }, text)

  for (const address of ['jobs?path=/mails&state=waiting', `job?path=/mails&id=${id}`, 'schedules?path=/mails']) {
    const answer = JSON.stringify(await get(address))
    expect(answer, address).toContain(String.raw`a\\u202eb`)
    expect(answer, address).not.toContain('\u202E')
  }
})

it('searches one page in each request', { tags: 'heavy' }, async () => {
  const { mails, get } = await open()
  const [oldest] = await mails.addBulk(Array.from({ length: pageSize + 50 }, (_, at) => ({ data: `Customer ${at}.` })))
  const search = 'jobs?path=/mails&state=waiting&search=customer 0.'

  const first = (await get(search)) as { next: number }
  expect(first).toMatchObject({ jobs: [], read: pageSize })
  expect(await get(`${search}&after=${first.next}`)).toEqual({ jobs: [expect.objectContaining({ id: oldest!.id })], read: 50 })
})

it('retries all failed jobs', { tags: 'heavy' }, async () => {
  const { mails, get, change } = await open()
  await mails.add('already waiting')

  const retryResponse = await change('retryAll', '')

  expect(await retryResponse.json()).toBe(2)
  expect(await get('counts?path=/mails')).toMatchObject({ failed: 0, waiting: 3 })
})

it('answers null for a job that does not exist', { tags: 'heavy' }, async () => {
  const { get } = await open()

  expect(await get('job?path=/mails&id=999999')).toBeNull()
})

it('changes nothing for unauthenticated users, for forms of other pages, and for requests that make no sense', async () => {
  const { mails, ids, list, change } = await open()

  await expectStatus(change('remove', ids.short, {}), 401)
  await expectStatus(change('pause', '', { cookie: `x-copycat-token=${token}` }), 401)
  await expectStatus(change('delete', ids.short), 400)
  await expectStatus(change('remove', 'first'), 400)
  await expectStatus(list('path=/letters&state=failed'), 400)
  await expectStatus(list('path=/mails&state=lost'), 400)

  expect(await mails.counts()).toMatchObject({ failed: 2 })
})

it('neither shows nor changes jobs without the option', async () => {
  const { ids, list, change } = await open({ manageJobs: false })

  await expectStatus(list(), 403)
  await expectStatus(change('remove', ids.short), 405)
  await expectStatus(change('pause', ''), 405)
})

it('only shows jobs if its client may not write', async () => {
  const { mails, ids, list, change } = await open({ mayWrite: false })

  await expectStatus(list(), 200)
  await expectStatus(change('remove', ids.short), 403)
  await expectStatus(change('pause', ''), 403)
  expect(await mails.counts()).toMatchObject({ failed: 2, isPaused: false })
})
