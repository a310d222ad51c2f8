// @module-tag lengthy
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { CopycatReplica } from '@copycat/replica'
import { DistributedJobQueue, UnrecoverableError } from '@copycat/resources-jobs'
import { Serializer } from '@copycat/serializer'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished, vi } from 'vitest'
import { idleTimeout } from '../src/idle-timer.ts'
import { serveConsole } from '../src/index.ts'

const token = 'a token that nobody guesses'
const clients = { console: ['the secret of the client console'] }

const expectStatus = async (request: Promise<Response>, status: number): Promise<void> => {
  expect(await request).toHaveProperty('status', status)
}

const textOf = async (request: Promise<Response>): Promise<string> => (await request).text()

/** A queue with two failed jobs, and a console that a person looks at. It may always read, and write if `mayWrite`. */
async function open({ manageJobs = true, mayWrite = true }: { manageJobs?: boolean | 'read-only'; mayWrite?: boolean } = {}) {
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
    /** Counts the jobs of a bulk action. @returns a function that confirms it, and resolves with its message. */
    preview: async (query: string) => {
      const counted = await fetch(`${served.url}preview?path=/mails&${query}`, { headers: own })
      const { count, extent } = (await counted.json()) as { count: number; extent: Record<string, string> }
      const url = `${served.url}jobs?path=/mails&${query}&count=${count}&${new URLSearchParams(extent).toString()}`
      return { count, confirm: () => textOf(fetch(url, { method: 'POST', headers: own })) }
    },
    change: (action: string, id: unknown, headers: Record<string, string> = own) =>
      fetch(`${served.url}jobs?path=/mails&action=${action}&id=${String(id)}`, { method: 'POST', headers }),
  }
}

it('shows what a job waits for, and sends it a message', async () => {
  const { mails, ids, get, change } = await open()
  await mails.work(async (job) => (await job.waitForMessage('decision', 'approve\u001b')).value)
  const { id } = await mails.add('refund')
  await vi.waitFor(async () => expect(await mails.counts()).toMatchObject({ awaitingMessage: 1 }))

  const wait = { text: expect.not.stringContaining('\u001b'), step: 'decision', messages: [{ encodedName: 'approve%1B' }] }
  expect(await get('jobs?path=/mails&state=delayed')).toMatchObject({ items: [{ id, wait }] })
  expect(await get(`job?path=/mails&id=${id}`)).toMatchObject({ wait })

  await expectStatus(change('send&name=approve%1B&value=ada', id), 400)
  await expectStatus(change('send&name=approve%1B&value=[1234567890123456789]', id), 400)
  await expectStatus(change('send&name=approve%1B', ids.short), 409)
  for (const status of [200, 409]) await expectStatus(change('send&name=approve%1B&step=later', id), status)
  expect(await textOf(change('send&name=approve%1B&value="ada"', id))).toContain(`Sent the message to job ${id}.`)
  expect(await mails.result(id)).toBe('ada')
})

it('takes one answer for a wait, even from two people at once and although the next run has the same wait', async () => {
  const { mails, change } = await open()
  const read: unknown[] = []
  await mails.work(async (job) => job.restart(String(read.push(await job.waitForMessage('ask', 'approve')))))
  const { id } = await mails.add('refund')
  await vi.waitFor(async () => expect(await mails.counts()).toMatchObject({ awaitingMessage: 1 }))
  const answer = (restarts: number) => textOf(change(`send&name=approve&step=ask&restarts=${restarts}`, id))

  const [first, second] = (await Promise.all([answer(0), answer(0)])).toSorted()

  expect(first).toContain('already has an answer')
  expect(second).toContain('Sent the message')
  await vi.waitFor(async () => expect(await mails.get(id)).toMatchObject({ restarts: 1, state: 'delayed' }))
  expect(read).toHaveLength(1)
  expect(await answer(1)).toContain('Sent the message')
})

it('takes another answer once a deploy has made the wait expect other messages', async () => {
  const { mails, change } = await open()
  const old = await mails.work((job) => job.waitForMessage('ask', 'approve'))
  const { id } = await mails.add('refund')
  await vi.waitFor(async () => expect(await mails.counts()).toMatchObject({ awaitingMessage: 1 }))
  await old.close()
  await mails.work(async (job) => (await job.waitForMessage('ask', 'sign')).name)
  const answer = (name: string) => textOf(change(`send&name=${name}&awaits=${name}&step=ask&restarts=0`, id))

  await answer('approve')
  await vi.waitFor(async () => expect(await mails.get(id)).toMatchObject({ waitsFor: { names: ['sign'] } }))

  expect(await answer('sign')).toContain('Sent the message')
  expect(await mails.result(id)).toBe('sign')
})

it('finds a wait by its name as the page shows it, and escapes that name in a refusal', async () => {
  const { mails, get, change } = await open()
  await mails.work((job) => job.waitForMessage(' ask\u202e', 'approve'))
  const { id } = await mails.add('refund')
  await vi.waitFor(async () => expect(await mails.counts()).toMatchObject({ awaitingMessage: 1 }))

  const search = encodeURIComponent('␣ask\\u202e')
  expect(await get(`jobs?path=/mails&state=awaiting&search=${search}`)).toMatchObject({ items: [{ id }] })

  await mails.pause()
  const send = () => textOf(change(`send&name=approve&step=${encodeURIComponent(' ask\u202e')}`, id))
  await send()
  expect(await send()).toContain('ask\\u202e')
})

it('narrows the waiting workflows to those that wait for one message', async () => {
  const { mails, get } = await open()
  await mails.work((job) => job.waitForMessage('decision', job.data === 'refund' ? 'approve' : 'sign'))
  const [refund] = await mails.addBulk([{ data: 'refund' }, { data: 'contract' }])
  await vi.waitFor(async () => expect(await mails.counts()).toMatchObject({ awaitingMessage: 2 }))

  for (const list of ['awaiting', 'awaitingMessage'])
    expect(await get(`jobs?path=/mails&state=${list}&search=approve`)).toMatchObject({ items: [{ id: refund!.id }] })
})

it('shows the clean-ups of a failed job, and says why they keep it from being retried', async () => {
  const { mails, get, change } = await open()
  await mails.work({
    async trip(job) {
      for (const name of ['room', 'car']) await job.addCleanup(`free\n${name}`, { name: 'free', data: name })
      await mails.send(job.id, 'unread', 1n)
      await job.step('book\n', () => Promise.reject(new UnrecoverableError('full')))
    },
  })
  const { id } = await mails.add('Oslo', { name: 'trip' })
  await mails.result(id).catch(() => undefined)
  const [car, room] = (await mails.get(id))!.cleanups!.map((cleanup) => cleanup.id)

  expect(await get(`job?path=/mails&id=${id}`)).toMatchObject({
    failedStep: 'book↵',
    messages: [{ text: "'unread' 1n", sentAt: expect.any(Number) }],
    cleanups: [{ step: 'free↵car', id: car }, { id: room }],
  })
  expect(await get('jobs?path=/mails&state=delayed')).toMatchObject({ items: [{ id: room, cleanupOf: id, isHeld: true }] })
  expect(await textOf(change('promote', room))).toContain('starts when those before it have ended')
  expect(await textOf(change('retry', id))).toMatch(/its clean-up was added.* --from STEP/)
})

it('lists failed jobs with their errors, and shortens long data', async () => {
  const { ids, list } = await open()

  const listResponse = await list()

  expect(await listResponse.json()).toMatchObject({
    items: [
      { data: expect.stringMatching(/^"b{299}…$/) },
      { id: ids.short, attemptsMade: 1, data: '"ada"', error: expect.stringContaining('no mailbox') },
    ],
  })
})

it('retries, cancels and removes jobs, and says whether a job changed', { tags: 'heavy' }, async () => {
  const { mails, ids, change } = await open()
  const resultOf = async (action: string, id: unknown): Promise<unknown> => {
    const response = await change(action, id)
    return response.json()
  }

  expect(await resultOf('retry', ids.short)).toBe(`Job ${ids.short} was requeued. The queue has no worker.`)
  expect(await resultOf('retry', ids.short)).toContain('was not changed')
  expect(await resultOf('cancel', ids.short)).toContain('was cancelled')
  expect(await resultOf('remove', ids.long)).toContain('was removed')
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
      items: expect.arrayContaining([expect.objectContaining({ data: '"an integer of 56000001 bits"' })]),
    })

    const page = await get(`job?path=/hostile&id=${huge.id}`)
    expect(page).toMatchObject({ data: expect.stringMatching(/^\{\n {2}"k0":.{19991}…$/s) })
    expect(await get('jobs?path=/hostile&state=waiting&search=nowhere')).toEqual({ items: [] })
  },
)

it('escapes control characters, also those that reverse the direction of a text', async () => {
  const { mails, get } = await open()
  const text = 'a\u202Eb'
  const { id } = await mails.add(text, { name: text, key: text, group: text })
  await mails.schedule(text, { every: 86_400_000 }, text)

  for (const address of [
    'jobs?path=/mails&state=waiting',
    `job?path=/mails&id=${id}`,
    'schedules?path=/mails',
    'groups?path=/mails',
  ]) {
    const answer = JSON.stringify(await get(address))
    expect(answer, address).toContain(String.raw`a\\u202eb`)
    expect(answer, address).not.toContain('\u202E')
  }
})

it('finds an old job behind many others', { tags: 'heavy' }, async () => {
  const { mails, get } = await open()
  const [oldest] = await mails.addBulk(Array.from({ length: 1_000 }, (_, at) => ({ data: `Customer "${at}"` })))

  const found = await get('jobs?path=/mails&state=waiting&search=customer "0"')

  expect(found).toEqual({ items: [expect.objectContaining({ id: oldest!.id })] })
})

it('shows line breaks, NaN, and that large data was dropped', async () => {
  const { mails, get } = await open()
  await mails.work(() => Number.NaN)
  const { id } = await mails.add('x'.repeat(600), { name: 'one\r\ntwo' })
  await mails.result(id)
  const shown = { name: 'one↵two', result: 'NaN', mayHaveDroppedData: true }

  const details = await get(`job?path=/mails&id=${id}`)
  const list = await get('jobs?path=/mails&state=completed')
  expect([details, list]).toMatchObject([{ ...shown, isDataDropped: true }, { items: [shown] }])
  expect(JSON.stringify([details, list])).not.toContain('"data"')
})

it('says that a hung job was only told to stop', async () => {
  const { mails, get, change } = await open()
  const handler = Promise.withResolvers<void>()
  const { id } = await mails.add('hangs')
  await mails.work(() => handler.promise)
  await expect.poll(() => mails.counts()).toMatchObject({ active: 1 })

  for (const action of ['requeue', 'cancel']) {
    const response = await change(action, id)
    expect(await response.json()).toContain('was told to stop')
    expect(await get(`job?path=/mails&id=${id}`)).toMatchObject({ state: 'active', stopReason: action })
  }
  handler.resolve()
})

it('promotes one job, or those of a group', async () => {
  const { mails, change, preview } = await open()
  const [first] = await mails.addBulk(['a', 'a', 'a', 'b'].map((group) => ({ data: '', group, delay: 3_600_000 })))

  await mails.pause({ group: 'a' })

  expect(await textOf(change('promote', first!.id))).toContain("was promoted. No job of the paused group 'a' starts.")
  const { confirm } = await preview('action=promoteAll&state=delayed&group=a')
  expect(await confirm()).toContain("Promoted 2 jobs. No job of the paused group 'a' starts.")
  expect(await mails.counts()).toMatchObject({ waiting: 3, delayed: 1 })
})

it('pauses and configures one group, and never takes an empty name for the whole queue', async () => {
  const { mails, get, change } = await open()

  const { id } = await mails.add('', { group: 'a' })
  expect(await textOf(change('pause&group=a%20', ''))).toContain("No group named 'a␣' has jobs. Did you mean 'a'?")
  await expectStatus(change('pause&group=a', ''), 200)
  await expectStatus(change('configureGroup&group=a&concurrency=unlimited&max=5&duration=2000', ''), 200)
  const group = { isPaused: true, concurrency: 'unlimited', rateLimit: { max: 5, duration: 2_000 } }
  expect(await get('counts?path=/mails&group=a')).toMatchObject({ isPaused: false, group })

  await expectStatus(change('configureGroup&group=a&max=6', ''), 200)
  expect(await mails.groups()).toMatchObject({ groups: [{ concurrency: Infinity, rateLimit: { max: 6, duration: 2_000 } }] })
  expect(await get('groups?path=/mails&only=paused')).toMatchObject({ items: [{ name: 'a' }] })

  await expectStatus(change('configureGroup&group=a&concurrency=&max=', ''), 200)
  await expectStatus(change('resume&group=a', ''), 200)
  expect(await mails.groups()).toMatchObject({ groups: [{ isPaused: false, concurrency: null, rateLimit: null }] })
  await mails.cancel(id)

  for (const action of ['pause', 'retryAll', 'configureGroup']) await expectStatus(change(`${action}&group=`, ''), 400)
  await expectStatus(change('configureGroup&group=a&concurrency=many', ''), 400)
  expect(await mails.counts()).toMatchObject({ isPaused: false, failed: 2 })
})

it('finds each group by its exact name', { tags: 'heavy' }, async () => {
  const { mails, get } = await open()
  const endings = ['', '\0', '\u0001', 'a', 'az', 'azz', 'b', '\ud7ff', '\u{10000}', '\u{10ffff}', '\ue000', '\uffff']
  const names = [...endings.map((ending) => `g${ending}`), 'x'.repeat(1_024), '\0']
  await mails.addBulk(names.map((group) => ({ data: '', group })))

  for (const name of names) {
    const encodedName = encodeURIComponent(name)
    expect(await get(`counts?path=/mails&group=${encodedName}`)).toMatchObject({ group: { encodedName, waiting: 1 } })
  }
  expect(await get('counts?path=/mails&group=gaa')).toMatchObject({ group: { name: 'gaa', waiting: 0 } })
})

it('pages through the groups whose names begin with a text, and through the schedules', { tags: 'heavy' }, async () => {
  const { mails, get } = await open()
  const names = Array.from({ length: 51 }, (_, at) => `b${100 + at}`)
  await mails.addBulk(['a', ...names, 'c'].map((group) => ({ data: '', group })))
  await Promise.all(names.map((name) => mails.schedule(name, { every: 86_400_000 }, '')))

  for (const list of ['groups?path=/mails&search=b', 'schedules?path=/mails']) {
    expect(await get(list)).toMatchObject({ items: names.slice(0, 50).map((name) => ({ name })), next: { after: 'b149' } })
    expect(await get(`${list}&after=b149`)).toEqual({ items: [expect.objectContaining({ name: 'b150' })] })
  }
})

it('retries all failed jobs', { tags: 'heavy' }, async () => {
  const { mails, get, preview } = await open()
  await mails.add('already waiting')

  const { count, confirm } = await preview('action=retryAll&state=failed')

  expect([count, await confirm()]).toEqual([2, expect.stringContaining('Retried 2 jobs.')])
  expect(await get('counts?path=/mails')).toMatchObject({ failed: 0, waiting: 3 })
})

it('removes only the old jobs that it has counted', async () => {
  const { mails, preview } = await open()
  expect(await preview('action=clean&state=failed&age=3600000')).toHaveProperty('count', 0)
  const { count, confirm } = await preview('action=clean&state=failed&age=0')

  await mails.work(() => Promise.reject(new UnrecoverableError('later')))
  const { id } = await mails.add('fails while the person reads the question')
  await mails.result(id).catch(() => undefined)

  expect([count, await confirm()]).toEqual([2, '"Removed 2 jobs."'])
  expect(await mails.list('failed')).toMatchObject({ jobs: [{ id }] })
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

it.each([
  { why: 'its client may not write', options: { mayWrite: false }, status: 403 },
  { why: 'it is read-only', options: { manageJobs: 'read-only' as const }, status: 405 },
])('only shows jobs if $why', async ({ options, status }) => {
  const { mails, ids, list, get, change } = await open(options)
  await mails.add('later', { group: 'a', delay: 3_600_000 })

  await expectStatus(list(), 200)
  expect(await get(`job?path=/mails&id=${ids.short}`)).toMatchObject({ failures: [{ attempt: 1 }] })
  expect(await get('groups?path=/mails')).toMatchObject({ items: [{ name: 'a' }] })
  expect(await get('resources?sort=size')).toMatchObject({ items: [{ path: '/mails' }] })

  for (const action of [
    'remove',
    'retry',
    'retryAll&state=failed&count=2&last=999&enteredBy=0',
    'promoteAll&state=delayed&count=1&last=999&enteredBy=0',
    'clean&state=failed&age=0&count=2&last=999&enteredBy=0',
    'pause',
    'pause&group=a',
    'configureGroup&group=a&concurrency=1',
  ])
    await expectStatus(change(action, ids.short), status)
  expect(await mails.counts()).toMatchObject({ failed: 2, delayed: 1, isPaused: false })
  expect(await mails.groups()).toMatchObject({ groups: [{ isPaused: false, concurrency: null }] })
})
