// Measures whether a call for one group costs the same in a small queue and in a large one. Each group has ten waiting jobs, and
// half of the groups are paused. The arguments are the two numbers of jobs.
import { CopycatReplica, DistributedJobQueue, LocalTransport, Storage } from '@copycat/all'
import { ascending, middle } from './median.ts'

type Queue = DistributedJobQueue<string>
type Call = (queue: Queue, group: string) => Promise<unknown>

const jobsPerGroup = 10
const groupsPerBulk = 100
const callsPerRound = 400
const rounds = 7

/** A call in the large queue may take so many times as long as in the small one. */
const maxRatio = 2

const calls: Readonly<Record<string, Call>> = {
  counts: (queue, group) => queue.counts({ group }),
  list: (queue, group) => queue.list('waiting', { group }),
  groups: (queue, group) => queue.groups({ after: group, limit: 10 }),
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

async function fill(queue: Queue, groups: number): Promise<void> {
  for (let first = 0; first < groups; first += groupsPerBulk) {
    const names = Array.from({ length: Math.min(groupsPerBulk, groups - first) }, (_, n) => `tenant ${first + n}`)
    await queue.addBulk(names.flatMap((group) => Array.from({ length: jobsPerGroup }, () => ({ data: 'event', group }))))
    await Promise.all(names.filter((_, n) => n % 2 === 1).map((group) => queue.pause({ group })))
  }
}

/** @returns the median microseconds of CPU for a call, on groups that are not paused and lie all over the queue. */
async function measure(queue: Queue, groups: number, call: Call): Promise<number> {
  const times: number[] = []
  for (let round = 0; round < rounds; round++) {
    const start = process.threadCpuUsage()
    for (let n = 0; n < callsPerRound; n++) await call(queue, `tenant ${2 * Math.floor((Math.random() * groups) / 2)}`)

    const { user, system } = process.threadCpuUsage(start)
    times.push((user + system) / callsPerRound)
  }
  return middle(ascending(times))
}

async function measureQueue(jobs: number): Promise<Map<string, number>> {
  await using replica = await CopycatReplica.open({
    memberId: 1,
    members: [{ id: 1, host: 'member', port: 5001 }],
    bootstrap: 'single',
    transport: new LocalTransport(),
    storage: new Storage({ level: 'MEMORY' }),
    resources: [DistributedJobQueue],
    logger: { warn() {}, error: console.error },
  })
  const queue = await replica.create('/jobs', DistributedJobQueue<string>)
  const groups = Math.ceil(jobs / jobsPerGroup)

  const before = heapBytes()
  await fill(queue, groups)
  console.log(`${jobs} jobs in ${groups} groups: ${Math.round((heapBytes() - before) / jobs)} bytes of heap for each`)

  const micros = new Map<string, number>()
  for (const [name, call] of Object.entries(calls)) micros.set(name, await measure(queue, groups, call))
  return micros
}

const [fewJobs = 10_000, manyJobs = 1_000_000] = process.argv.slice(2).map(Number)

// The first run only warms up the compiler.
await measureQueue(fewJobs)
const small = await measureQueue(fewJobs)
const large = await measureQueue(manyJobs)

const rows = Array.from(small, ([call, micros]) => ({
  call,
  'small, µs': Math.round(micros),
  'large, µs': Math.round(large.get(call)!),
  ratio: Number((large.get(call)! / micros).toFixed(2)),
}))
console.table(rows)
if (rows.some(({ ratio }) => ratio > maxRatio)) process.exitCode = 1
