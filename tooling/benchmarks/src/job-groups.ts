// Measures whether a call for one group costs the same in a small queue and in a large one. Each group has ten waiting jobs, and
// half of the groups are paused. Every tenth group also has a failed job. The arguments are the two numbers of jobs.
import { setTimeout as delay } from 'node:timers/promises'
import { CopycatReplica, DistributedJobQueue, LocalNetwork, LocalTransport, Storage } from '@copycat/all'
import { ascending, middle } from './median.ts'

type Queue = DistributedJobQueue<string>
type Call = (queue: Queue, group: string) => Promise<unknown>

const jobsPerGroup = 10
const groupsPerBulk = 100
const callsPerRound = 200
const rounds = 15

/** A call in the large queue may take so many times as long as in the small one. */
const maxRatio = 2

const calls: Readonly<Record<string, Call>> = {
  counts: (queue, group) => queue.counts({ group }),
  list: (queue, group) => queue.list('waiting', { group }),
  groups: (queue, group) => queue.groups({ after: group, limit: 10 }),
  'groups, failing': (queue) => queue.groups({ only: 'failing', limit: 10 }),
  'groups, behind': (queue) => queue.groups({ only: 'behind', limit: 10 }),
  'groups, paused': (queue, group) => queue.groups({ only: 'paused', after: group, limit: 10 }),
  'pause and resume': (queue, group) => queue.pause({ group }).then(() => queue.resume({ group })),
  configureGroup: (queue, group) =>
    queue.configureGroup(group, { concurrency: 1 }).then(() => queue.configureGroup(group, { concurrency: null })),
  promoteAll: (queue, group) => queue.add('', { group, delay: 3_600_000 }).then(() => queue.promoteAll({ group })),
  clean: (queue, group) => queue.clean({ state: 'waiting', group, age: 3_600_000 }),
}

function heapBytes(): number {
  globalThis.gc!()
  return process.memoryUsage().heapUsed
}

async function addFailedJobs(queue: Queue, groups: number): Promise<void> {
  const jobs = Array.from({ length: Math.ceil(groups / 10) }, (_, n) => ({
    data: 'event',
    group: `tenant ${10 * n}`,
    attempts: 1,
  }))
  const worker = await queue.work(() => Promise.reject(new Error('refused')), { concurrency: 100 })
  for (let first = 0; first < jobs.length; first += 1_000) await queue.addBulk(jobs.slice(first, first + 1_000))

  while ((await queue.counts()).failed < jobs.length) await delay(50)
  await worker.close()
}

async function fill(queue: Queue, groups: number): Promise<void> {
  for (let first = 0; first < groups; first += groupsPerBulk) {
    const names = Array.from({ length: Math.min(groupsPerBulk, groups - first) }, (_, n) => `tenant ${first + n}`)
    await queue.addBulk(names.flatMap((group) => Array.from({ length: jobsPerGroup }, () => ({ data: 'event', group }))))
    await Promise.all(names.filter((_, n) => n % 2 === 1).map((group) => queue.pause({ group })))
  }
}

/** A member with a filled queue. */
interface Subject extends AsyncDisposable {
  readonly queue: Queue
  readonly groups: number
}

async function openQueue(jobs: number): Promise<Subject> {
  const replica = await CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: 'member', port: 5001 }],
    bootstrap: 'single',
    transport: new LocalTransport({ network: new LocalNetwork() }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [DistributedJobQueue],
    logger: { warn() {}, error() {} },
  })
  const queue = await replica.create('/jobs', DistributedJobQueue<string>)
  const groups = Math.ceil(jobs / jobsPerGroup)

  await queue.configure({ retention: { failed: { count: groups } } })
  await addFailedJobs(queue, groups)
  await fill(queue, groups)
  return { queue, groups, [Symbol.asyncDispose]: () => replica.close() }
}

/** @returns the microseconds of CPU for a call, on groups that are not paused and lie all over the queue. */
async function measureRound({ queue, groups }: Subject, call: Call): Promise<number> {
  const start = process.threadCpuUsage()
  for (let n = 0; n < callsPerRound; n++) await call(queue, `tenant ${2 * Math.floor((Math.random() * groups) / 2)}`)

  const { user, system } = process.threadCpuUsage(start)
  return (user + system) / callsPerRound
}

const [fewJobs = 10_000, manyJobs = 1_000_000] = process.argv.slice(2).map(Number)

await using small = await openQueue(fewJobs)
const before = heapBytes()
await using large = await openQueue(manyJobs)
console.log(`${manyJobs} jobs in ${large.groups} groups: ${Math.round((heapBytes() - before) / manyJobs)} bytes of heap for each`)

// Calls and queues take turns. Otherwise one snapshot, or a busy moment of the machine, would fall on all rounds of one figure.
const samples = Object.entries(calls).map(([name, call]) => ({ name, call, few: [] as number[], many: [] as number[] }))
for (let round = 0; round < rounds; round++) {
  for (const { call, few, many } of samples) {
    few.push(await measureRound(small, call))
    many.push(await measureRound(large, call))
  }
}

const median = (values: readonly number[]): number => middle(ascending(values))
const rows = samples.map(({ name, few, many }) => ({
  call: name,
  'small, µs': Math.round(median(few)),
  'large, µs': Math.round(median(many)),
  ratio: Number((median(many) / median(few)).toFixed(2)),
}))
console.table(rows)
if (rows.some(({ ratio }) => ratio > maxRatio)) process.exitCode = 1
