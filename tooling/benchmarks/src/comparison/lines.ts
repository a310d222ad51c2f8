import { execFile } from 'node:child_process'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { LoadClient } from '../load/load-client.ts'
import type { JobLibrary, JobWorkloadName, StoreAddress, ValueSize, WorkflowLoad } from '../load/messages.ts'
import { type OpenProbe, type Probe, withFasterPipelining } from './probe.ts'
import type { Connection, Operation } from '../rows.ts'
import { memoryOf } from '../systems/programs.ts'
import type { System } from '../systems/system.ts'

/** A system that runs, and the process that puts load on it. */
export interface Contender {
  /** The heading of its column. */
  readonly name: string
  readonly system: System
  readonly kind: StoreAddress['kind']
  readonly client: LoadClient
  /** The root of the checkout from which its client comes. */
  readonly checkout: string
}

/** A line of the table. */
export interface Line {
  readonly title: string
  readonly best: 'highest' | 'lowest'
  /** How many figures are taken of each contender. */
  readonly figures: number
  /** The contenders that cannot do this, or are not measured. */
  readonly without?: readonly Contender['kind'][]
  /** Whether the workload must run until its figures are steady, before any of them counts. */
  readonly needsWarmUp?: boolean
  /** Prepares a contender. @param isQuick whether to do little work, at the cost of precision. */
  open(contender: Contender, isQuick: boolean): Promise<Probe>
}

/** Keys in each store. */
export const keys = 1_000

/** Milliseconds of a window. It is short, so that all contenders meet the same speed of the machine. */
const duration = 1_000

const figures = 5

/** Without Sentinel, which is not measured, no replica takes the place of a Redis. */
const withoutFailover = ['redis', 'redis-replicas'] as const

const withoutJobs = ['etcd', 'zookeeper', 'redis-replicas'] as const

/** The lines for small values, in the order in which they are measured. */
export const lines: readonly Line[] = [
  rate('writes per second, one at a time', 'write', 1),
  rate('writes per second, 64 in flight', 'write', 64),
  rate('writes per second, 512 in flight', 'write', 512),
  embedded('writes per second from inside the leader, one at a time', 1, 'leader'),
  embedded('writes per second from inside a follower, one at a time', 1, 'follower'),
  embedded('writes per second from inside the leader, 64 in flight', 64, 'leader'),
  embedded('writes per second from inside a follower, 64 in flight', 64, 'follower'),
  { ...rate('up-to-date reads per second, one at a time', 'read', 1), without: ['zookeeper'] },
  { ...rate('up-to-date reads per second, 64 in flight', 'read', 64), without: ['zookeeper'] },
  rate('possibly stale reads per second, 64 in flight', 'serializable', 64, { connection: 'follower' }),
  rate('lock acquisitions per second, one client', 'lock', 1),
  rate('lock acquisitions per second, 16 competing clients', 'lock', 16),
  jobs('jobs added per second, 64 in flight', 'addOnly'),
  jobs('queued jobs processed per second, one at a time', 'workOneByOne', { count: 1_000 }),
  jobs('queued jobs processed per second, 100 at a time', 'workOffBacklog'),
  jobs('jobs added and processed per second, 64 at a time', 'addAndWork'),
  jobs('queued BullMQ jobs processed per second', 'workOffBacklog', { library: 'bullmq' }),
  jobs('BullMQ jobs added and processed per second', 'addAndWork', { library: 'bullmq' }),
  { title: 'server CPU time per write (µs)', best: 'lowest', figures: 3, needsWarmUp: true, open: processorTime },
  { title: 'memory used by the leader (MiB)', best: 'lowest', figures: 1, open: memory },
  { title: 'CPU time to import Copycat or BullMQ (ms)', best: 'lowest', figures, without: withoutJobs, open: importTime },
  {
    title: 'downtime after the leader is killed (ms)',
    best: 'lowest',
    figures,
    without: withoutFailover,
    open: outage('SIGKILL'),
  },
  {
    title: 'downtime after the leader freezes (ms)',
    best: 'lowest',
    figures: 3,
    without: withoutFailover,
    open: outage('SIGSTOP'),
  },
]

/** These get servers of their own, because their data would change the memory use and the failovers of the others. */
export const largeValueLines: readonly Line[] = [
  rate('writes of 10 kB per second, 64 in flight', 'write', 64, { size: 'large' }),
  { ...rate('up-to-date reads of 10 kB per second, 64 in flight', 'read', 64), without: ['zookeeper'] },
  rate('possibly stale reads of 10 kB per second, 64 in flight', 'serializable', 64, { connection: 'follower' }),
  jobs('jobs of 10 kB added and processed per second, 64 at a time', 'addAndWork', { count: 4_000, size: 'large' }),
]

/** BullMQ has neither steps nor messages, and only its flows are made for many children. */
export const workflowLines: readonly Line[] = [
  // This line comes first, because it gets the code compiled much sooner than the next one would.
  workflows('workflows of three steps per second, 64 at a time', { of: 'steps', inFlight: 64, duration }, ['redis']),
  workflows('workflows of three steps per second, one at a time', { of: 'steps', inFlight: 1, duration }, ['redis']),
  workflows("time from a message to its workflow's result (µs)", { of: 'messages', count: 50 }, ['redis']),
  workflows('children per second, in workflows with 1,000', { of: 'children', children: 1_000, duration }, ['dbos', 'restate']),
]

/** A line that is measured while each sync takes `syncMillis` longer. */
export interface SlowDiskLine extends Line {
  readonly syncMillis: number
}

export const slowDiskLines: readonly SlowDiskLine[] = [
  onSlowDisk(10, rate('writes per second, one at a time', 'write', 1)),
  onSlowDisk(50, rate('writes per second, one at a time', 'write', 1)),
  onSlowDisk(10, jobs('queued jobs processed per second, one at a time', 'workOneByOne', { count: 100 })),
  onSlowDisk(10, jobs('jobs added and processed per second, 64 at a time', 'addAndWork', { count: 2_000 })),
]

function onSlowDisk(syncMillis: number, line: Line): SlowDiskLine {
  return { ...line, syncMillis, title: `${line.title}, ${syncMillis} ms syncs` }
}

interface RateOptions {
  readonly connection?: Connection
  /** Applies to writes. Reads get the values with which the store was filled. */
  readonly size?: ValueSize
}

function rate(title: string, operation: Operation, inFlight: number, options: RateOptions = {}): Line {
  const { connection = 'leader', size = 'small' } = options

  const open = async ({ system, kind, client }: Contender): Promise<Probe> => {
    const take = async (): Promise<number> =>
      ((await client.run({ operation, inFlight, keys, size, duration })).operations * 1_000) / duration
    const address = await system.address(connection)
    const connect: OpenProbe = async (enableAutoPipelining) => {
      await client.open({ ...address, enableAutoPipelining })
      return { take, close: () => client.close() }
    }

    // A connection with one call at a time has nothing to pipeline, and each client of the lock has its own connection.
    const callsOverlap = inFlight > 1 && operation !== 'lock'
    return kind.startsWith('redis') && callsOverlap ? withFasterPipelining(connect) : connect(false)
  }
  return { title, best: 'highest', figures, needsWarmUp: true, open }
}

/** The application calls the member in its own process, which only Copycat can offer. */
function embedded(title: string, inFlight: number, role: Connection): Line {
  const line = rate(title, 'write', inFlight, { connection: role })
  return {
    ...line,
    without: ['etcd', 'zookeeper', 'redis', 'redis-replicas'],
    open: async (contender, isQuick) => line.open({ ...contender, client: await contender.system.embedded!(role) }, isQuick),
  }
}

interface JobOptions {
  /** The library that runs on Copycat. On Redis, it is always BullMQ. */
  readonly library?: JobLibrary
  /** Jobs for one figure. */
  readonly count?: number
  readonly size?: ValueSize
}

function jobs(title: string, workload: JobWorkloadName, options: JobOptions = {}): Line {
  const { library = 'copycat', count = 10_000, size = 'small' } = options

  const open: Line['open'] = async ({ system, kind, client }, isQuick) => {
    const address = await system.address('leader')
    const connect: OpenProbe = async (enableAutoPipelining) => {
      await client.openJobs({ ...address, enableAutoPipelining }, library, size)
      return { take: () => client.runJobs(workload, isQuick ? count / 20 : count), close: () => client.close() }
    }

    return kind === 'copycat' ? connect(false) : withFasterPipelining(connect)
  }
  return { title, best: 'highest', figures, needsWarmUp: true, without: withoutJobs, open }
}

function workflows(title: string, load: WorkflowLoad, without: readonly Contender['kind'][]): Line {
  const open: Line['open'] = async ({ system, kind, client }) => {
    const address = await system.address('leader')
    const connect: OpenProbe = async (enableAutoPipelining) => {
      await client.openWorkflows({ ...address, enableAutoPipelining })
      return { take: () => client.runWorkflows(load), close: () => client.close() }
    }

    return kind === 'redis' ? withFasterPipelining(connect) : connect(false)
  }
  return { title, best: load.of === 'messages' ? 'lowest' : 'highest', figures, needsWarmUp: true, without, open }
}

/** Each figure comes from a new process, and leaves out the start of Node.js. */
async function importTime({ kind, checkout }: Contender): Promise<Probe> {
  const program = `
    const before = process.cpuUsage()
    await import('${kind === 'copycat' ? '@copycat/all' : 'bullmq'}')
    const { user, system } = process.cpuUsage(before)
    process.stdout.write(String((user + system) / 1_000))`

  const cwd = path.join(checkout, 'tooling/benchmarks')
  const run = promisify(execFile)
  return { take: async () => Number((await run(process.execPath, ['--input-type=module', '--eval', program], { cwd })).stdout) }
}

/** This figure does not depend on how much a client can send, which limits etcd. Pipelining saves Redis system calls. */
async function processorTime({ system, client }: Contender): Promise<Probe> {
  await client.open({ ...(await system.address('leader')), enableAutoPipelining: true })

  const take = async (): Promise<number> => {
    const before = await system.cpu()
    const { operations } = await client.run({ operation: 'write', inFlight: 64, keys, duration })
    return (((await system.cpu()) - before) * 1e6) / operations
  }

  return { take, close: () => client.close() }
}

async function memory({ system }: Contender): Promise<Probe> {
  const pid = await system.leaderPid()
  return { take: async () => (await memoryOf(pid)) / 2 ** 20 }
}

function outage(signal: NodeJS.Signals): Line['open'] {
  return async ({ system, client }) => ({
    async take() {
      const pid = await system.leaderPid()
      await client.open(await system.address('follower'))
      await client.run({ operation: 'write', inFlight: 1, keys, duration: 200 })

      const milliseconds = await client.failOver(pid, signal)
      await system.restart(pid)
      await client.close()
      await delay(500)
      return milliseconds
    },
  })
}
