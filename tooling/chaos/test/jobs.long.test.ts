import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedJobQueue, type JobInfo } from '@copycat/resources-jobs'
import { TcpTransport } from '@copycat/transport-tcp'
import { CopycatError } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { groupLimit, jobDelay, kindOf, optionsOf } from '../src/job-kinds.ts'
import { ProcessCluster } from '../src/process-cluster.ts'
import { type Program, startProgram } from '../src/program.ts'

const count = Number(process.env['COPYCAT_JOBS'] ?? 100_000)
const batch = 250
const kills = 18
const testTimeout = 900_000

type Jobs = DistributedJobQueue<number, number>

const now = (): number => Number(process.hrtime.bigint()) / 1e6

/** A run of a handler, as its worker has noted it. */
interface Attempt {
  readonly token: number
  readonly number: number
  readonly start: number
  end: number
}

/** A worker in a process of its own. */
class Worker {
  readonly isWorking: Promise<unknown>
  private readonly diary: string
  private readonly program: Program
  private killedAt = Infinity

  constructor(cluster: ProcessCluster, name: string) {
    this.diary = path.join(cluster.directory, name)
    const url = new URL('../src/job-worker-process.ts', import.meta.url)
    this.program = startProgram(url, { members: cluster.addresses, diary: this.diary })
    this.isWorking = once(this.program.process, 'message')
    onTestFinished(() => void this.program.process.kill('SIGKILL'))
  }

  async kill(): Promise<void> {
    this.program.process.kill('SIGKILL')
    this.killedAt = now()

    expect(await this.program.ended, this.program.stderr()).toBe('SIGKILL')
  }

  /** An attempt without a noted end has lasted until the process was killed. */
  attempts(): Attempt[] {
    const attempts = new Map<number, Attempt>()
    for (const line of readFileSync(this.diary, 'utf8').split('\n').slice(0, -1)) {
      const [token, number, time] = line.split(' ').map(Number) as [number, number, number]
      const started = attempts.get(token)
      if (started === undefined) attempts.set(token, { token, number, start: time, end: Math.max(time, this.killedAt) })
      else {
        expect(started.end, 'a token starts one attempt').toBeGreaterThanOrEqual(this.killedAt)
        started.end = time
      }
    }

    return [...attempts.values()]
  }
}

/** Repeats a call that a kill has interrupted. Jobs have keys, so they are added once. */
async function surely<T>(call: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call()
    } catch (error) {
      if (!CopycatError.is(error) || attempt === 10) throw error
      await delay(500)
    }
  }
}

async function ended(jobs: Jobs): Promise<number> {
  const { completed, failed } = await surely(() => jobs.counts())
  return completed + failed
}

async function listAll(jobs: Jobs, state: 'completed' | 'failed'): Promise<JobInfo<number, number>[]> {
  const all: JobInfo<number, number>[] = []
  let after: number | undefined
  do {
    const page = await jobs.list(state, { after, limit: 1_000 })
    all.push(...page.jobs)
    after = page.next
  } while (after !== undefined)

  return all
}

/** The most attempts of one group that ran at the same moment. */
function busiestGroup(attempts: readonly Attempt[]): number {
  const changes = attempts.flatMap(({ number, start, end }) => {
    const { group } = optionsOf(number)
    return group === undefined ? [] : [[start, 1, group] as const, [end, -1, group] as const]
  })
  const running = new Map<string, number>()
  let most = 0

  for (const [, change, group] of changes.sort((a, b) => (a[0] === b[0] ? a[1] - b[1] : a[0] - b[0]))) {
    running.set(group, (running.get(group) ?? 0) + change)
    most = Math.max(most, running.get(group)!)
  }

  return most
}

it(
  'each job ends once, and groups keep their limit, while workers and members are killed',
  async () => {
    const cluster = await ProcessCluster.start()
    onTestFinished(() => cluster.stop())
    await using client = await CopycatClient.open({ members: cluster.addresses, transport: new TcpTransport() })
    const jobs: Jobs = await client.create('/jobs', DistributedJobQueue<number, number>)

    await jobs.configure({ groupConcurrency: groupLimit, retention: { completed: { count: Infinity } } })
    const workers = ['a', 'b', 'c'].map((name) => new Worker(cluster, `worker ${name}`))
    await Promise.all(workers.map(({ isWorking }) => isWorking))

    const killed: Worker[] = []
    const addedAt: number[] = []
    const deadline = now() + testTimeout - 60_000
    const untilEnded = async (least: number): Promise<void> => {
      while ((await ended(jobs)) < least) {
        if (now() > deadline) throw new Error(`the queue stands still: ${JSON.stringify(await jobs.counts())}`)
        await delay(50)
      }
    }

    // Each kill comes while its share of the jobs is added and worked on.
    const share = Math.ceil(count / kills)
    for (let round = 0; round < kills; round++) {
      const end = Math.min(count, addedAt.length + share)
      const adding = (async () => {
        while (addedAt.length < end) {
          const numbers = Array.from({ length: Math.min(batch, end - addedAt.length) }, (_, at) => addedAt.length + at)
          addedAt.push(...numbers.map(now))
          await surely(() => jobs.addBulk(numbers.map((data) => ({ data, ...optionsOf(data) }))))
        }
      })()
      await untilEnded(round * share + share / 10)

      if (round % 2 === 0) {
        killed.push(workers.shift()!)
        await killed.at(-1)!.kill()
        workers.push(new Worker(cluster, `worker ${round}`))
        await workers.at(-1)!.isWorking
      } else {
        const leader = await cluster.leader(60_000)
        await cluster.replace(round % 6 === 3 ? (leader % 3) + 1 : leader)
      }

      await adding
    }
    await untilEnded(count)
    await Promise.all(workers.map((worker) => worker.kill()))

    const done = await listAll(jobs, 'completed')
    const failed = await listAll(jobs, 'failed')
    expect(await jobs.counts()).toMatchObject({ waiting: 0, delayed: 0, retrying: 0, active: 0 })

    const written: number[] = []
    const ends = await client.create('/ends', DistributedMap<number, number>)
    for await (const number of ends.values()) written.push(number)

    // The comparisons below keep this process busy for longer than a session lasts.
    await client.close()

    const attempts = [...killed, ...workers].flatMap((worker) => worker.attempts())
    const numbers = addedAt.map((_, number) => number)
    const isDoomed = (number: number): boolean => ['always fails', 'gives up'].includes(kindOf(number))
    const numbersOf = (infos: readonly JobInfo<number, number>[]): number[] => infos.map(({ key }) => Number(key)).sort(ascending)
    expect(numbersOf(done)).toEqual(numbers.filter((number) => !isDoomed(number)))
    expect(numbersOf(failed)).toEqual(numbers.filter(isDoomed))

    expect(new Set(attempts.map(({ token }) => token)).size, 'no two attempts have the same token').toBe(attempts.length)

    const lastToken = new Map(attempts.sort((a, b) => a.token - b.token).map(({ number, token }) => [number, token]))
    const withStaleResult = done.filter(({ key, result }) => result !== lastToken.get(Number(key)))
    expect(withStaleResult, 'the last attempt of a job has ended it').toEqual([])
    expect(written.sort(ascending)).toEqual(numbers.filter((number) => kindOf(number) === 'ends in a transaction'))

    const early = attempts.filter(({ number, start }) => kindOf(number) === 'delayed' && start < addedAt[number]! + jobDelay)
    expect(early).toEqual([])
    expect(busiestGroup(attempts)).toBe(groupLimit)
    console.log(`${done.length} done, ${failed.length} failed, ${attempts.length} attempts, ${kills} kills`)
  },
  testTimeout,
)

function ascending(a: number, b: number): number {
  return a - b
}
