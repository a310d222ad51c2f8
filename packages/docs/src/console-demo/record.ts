import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import {
  allResources,
  CopycatReplica,
  DistributedJobQueue,
  DistributedLock,
  DistributedMap,
  type Job,
  LocalNetwork,
  LocalTransport,
  Storage,
  UnrecoverableError,
} from '@copycat/all'
import { serveConsole } from '@copycat/console'

// Records what the console tells its page about a small shop whose leader fails and returns.
// Run it again when these messages change.

const directory = await mkdtemp(path.join(tmpdir(), 'copycat-recording-'))
const network = new LocalNetwork()
const members = [1, 2, 3].map((id) => ({ id, host: `shop-${id}`, port: 5001 }))

interface Instance {
  readonly replica: CopycatReplica
  /** Cuts its connections without a word, as the end of its process would. */
  kill(): Promise<void>
}

interface Mail {
  readonly to: string
  readonly order?: number
}

async function sendMail(job: Job<Mail>): Promise<string> {
  await job.step('render', () => ({ subject: `Your order ${job.data.order}` }))
  await delay(300)
  if (job.data.to.startsWith('customer-7@')) throw new UnrecoverableError('550 no such mailbox')
  if (job.data.to.startsWith('customer-3') && job.attempt < 3) throw new Error('421 try again later')

  return '250 queued'
}

/** An instance that takes orders, and sends a mail for each. */
async function startInstance(memberId: number): Promise<Instance> {
  const transport = new LocalTransport({ network, logger: {} })
  const storage = new Storage({ directory: path.join(directory, String(memberId)) })
  const name = `shop-${memberId}`
  const replica = await CopycatReplica.open({
    memberId,
    members,
    bootstrap: 'all',
    transport,
    storage,
    resources: allResources,
    name,
    logger: {},
  })

  const settings = await replica.create('/settings', DistributedMap<string, number>)
  await settings.setAll([['free shipping from', 50]])
  const orders = await replica.create('/orders', DistributedMap<string, string>)
  const mails = await replica.create('/mails', DistributedJobQueue<Mail, string>)

  await mails.work(sendMail, { concurrency: 8 })
  await mails.schedule('weekly digest', { cron: '0 8 * * MON', timeZone: 'Europe/Lisbon' }, { to: 'subscribers@example.org' })
  await mails.schedule('stock report', { every: 3_600_000 }, { to: 'warehouse@example.org' })

  const lock = await replica.create('/invoices/lock', DistributedLock)
  lock.lock().catch(() => {})

  let isRunning = true

  async function takeOrders(): Promise<void> {
    for (let count = 0; isRunning; count++) {
      const to = `customer-${count % 70}@example.org`
      await Promise.all([orders.set(`${name}/${count}`, to), mails.add({ to, order: count }, { name: 'receipt' })])
      await delay(150 + 100 * Math.sin(count / 15))
    }
  }

  // The calls of a killed instance fail.
  takeOrders().catch(() => {})

  const kill = async (): Promise<void> => {
    isRunning = false
    await transport.close()
    await replica.close()
  }
  return { replica, kill }
}

const instances = await Promise.all(members.map(({ id }) => startInstance(id)))
const token = 'only for this recording'
const served = await serveConsole({ members, transport: new LocalTransport({ network, logger: {} }), token, manageJobs: true })
const headers = { 'x-copycat-token': encodeURIComponent(token) }

/** Each is `[milliseconds, name, data]`. The name is the address of a request. */
const lines: string[] = []
const answers = new Map<string, string>()
const begin = performance.now()
const record = (name: string, json: string): unknown =>
  lines.push(`[${Math.round(performance.now() - begin)},${JSON.stringify(name)},${json}]\n`)

/** Jobs that are recorded of each state. More would make the recording large. */
const maxJobs = 6

/** Stacks name files of the machine that records. */
const root = path.resolve(import.meta.dirname, '../../../..')

async function recordAnswer(address: string): Promise<void> {
  const response = await fetch(`${served.url}${address}`, { headers })
  if (!response.ok) return

  const answer = (await response.json()) as { jobs?: { id: number; state: string }[] } | null
  answer?.jobs?.splice(maxJobs)
  const json = JSON.stringify(answer).replaceAll(root, '/app')
  if (answers.get(address) === json) return

  answers.set(address, json)
  record(address, json)

  for (const { id, state } of answer?.jobs ?? []) {
    const page = `job?path=/mails&id=${id}`
    if (!answers.has(page) || state === 'failed') void recordAnswer(page)
  }
}

async function recordStates(): Promise<void> {
  const states = ['failed', 'retrying', 'active', 'waiting', 'delayed', 'completed', 'cancelled']
  const addresses = [
    'resources',
    'counts?path=/mails',
    'schedules?path=/mails',
    ...states.map((state) => `jobs?path=/mails&state=${state}`),
  ]

  for (let known = 0; ; await delay(100)) {
    const response = await fetch(`${served.url}state?known=${known}`, { headers })
    const state = (await response.json()) as { cluster: { value: { at: number } } } | null
    if (state === null) continue

    known = state.cluster.value.at
    record('state', JSON.stringify(state))
    for (const address of addresses) void recordAnswer(address)
  }
}

void recordStates()
await delay(15_000)

const leader = instances.find(({ replica }) => replica.server.state === 'leader')!
await leader.kill()
await delay(12_000)

await startInstance(leader.replica.server.memberId)
await delay(13_000)

await writeFile(path.join(import.meta.dirname, 'recording.jsonl'), lines.join(''))
await rm(directory, { recursive: true, force: true, maxRetries: 5 })
process.exit()
