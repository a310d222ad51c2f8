import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { bundle } from '@copycat-tooling/sim/bundle'
import { CopycatClient } from '@copycat/core'
import type { Member } from '@copycat/protocol'
import { DistributedJobQueue, type JobInfo } from '@copycat/resources-jobs'
import { TcpTransport } from '@copycat/transport-tcp'
import { CopycatError } from '@copycat/utils'
import { expect, it, onTestFinished, vi } from 'vitest'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import type { DiaryEntry, ServiceConfiguration, Task } from '../src/job-service-process.ts'
import { type Program, startProgram } from '../src/program.ts'

const short: Task = { kind: 'short', millis: 20 }
/** It takes longer than a drain. */
const long: Task = { kind: 'long', millis: 15_000 }
const block: Task = { kind: 'block', millis: 10_000 }

const now = (): number => Number(process.hrtime.bigint()) / 1e6

/** Three members that work on jobs, each in a process of its own. */
class Services {
  readonly members: readonly Member[]
  private readonly url: URL
  private readonly folder: string
  private readonly programs = new Map<number, Program>()

  constructor(url: URL, folder: string, ports: readonly number[]) {
    this.url = url
    this.folder = folder
    this.members = ports.map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
  }

  async start(memberId: number): Promise<void> {
    const { folder, members } = this
    const directory = path.join(folder, String(memberId))
    const diary = path.join(folder, 'diary')
    const program = startProgram(this.url, { memberId, members, directory, diary } satisfies ServiceConfiguration)
    this.programs.set(memberId, program)

    const told = await Promise.race([once(program.process, 'message'), program.ended])
    if (!Array.isArray(told)) throw new Error(`member ${memberId} has ended with ${told}: ${program.stderr()}`)
  }

  async stop(memberId: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const program = this.programs.get(memberId)!
    program.process.kill(signal)

    expect(await program.ended, program.stderr()).toBe(signal === 'SIGTERM' ? 0 : signal)
  }

  diary(): DiaryEntry[] {
    const lines = readFileSync(path.join(this.folder, 'diary'), 'utf8').split('\n').slice(0, -1)
    return lines.map((line) => JSON.parse(line) as DiaryEntry)
  }

  async close(): Promise<void> {
    for (const { process } of this.programs.values()) process.kill('SIGKILL')
    await Promise.all(Array.from(this.programs.values(), ({ ended }) => ended))
    await rm(this.folder, { recursive: true })
  }
}

/** Adds ten short jobs a second, and a long one every three seconds. */
class Load {
  /** By id: what the job is, and when its `add` was called. */
  readonly added = new Map<number, { readonly task: Task; readonly time: number }>()
  private readonly jobs: DistributedJobQueue<Task>
  private readonly calls: Promise<number>[] = []
  private readonly timers = [setInterval(() => void this.add(short), 100), setInterval(() => void this.add(long), 3_000)]

  constructor(jobs: DistributedJobQueue<Task>) {
    this.jobs = jobs
  }

  add(task: Task): Promise<number> {
    const time = now()
    const options = { key: String(this.calls.length), keyTtl: 600_000 }
    const call = surely(() => this.jobs.add(task, options)).then(({ id }) => {
      this.added.set(id, { task, time })
      return id
    })
    this.calls.push(call)

    return call
  }

  async stop(): Promise<void> {
    for (const timer of this.timers) clearInterval(timer)
    await Promise.all(this.calls)
  }
}

/** Repeats a call that has failed with its session. */
async function surely<T>(call: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call()
    } catch (error) {
      if (!CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED') || attempt === 3) throw error
    }
  }
}

/** Waits until the cluster has ended a session. @returns the ids of the jobs that its worker has kept. */
function jobsOfEnded(jobs: DistributedJobQueue<Task>): Promise<number[]> {
  const look = async (): Promise<number[]> => {
    const kept = (await jobs.list('active')).jobs.filter(({ session }) => session === undefined)

    expect(kept).not.toEqual([])
    return kept.map(({ id }) => id)
  }
  return vi.waitFor(look, { timeout: 20_000, interval: 100 })
}

it('no job fails and short jobs wait at most 5 s, through a rolling update, a kill and a block of 10 s', async () => {
  const url = pathToFileURL(await bundle(path.resolve(import.meta.dirname, '../src/job-service-process.ts')))
  const services = new Services(url, await mkdtemp(path.join(tmpdir(), 'copycat-')), await freePorts(3))
  onTestFinished(() => services.close())
  const { members } = services

  await Promise.all(members.map(({ id }) => services.start(id)))
  const addresses = members.map(({ host, port }) => `${host}:${port}`)
  await using client = await CopycatClient.open({ members: addresses, transport: new TcpTransport() })
  const jobs = await client.create('/jobs', DistributedJobQueue<Task>)
  await jobs.configure({ retention: { completed: { count: Infinity } } })

  const load = new Load(jobs)
  onTestFinished(() => load.stop())
  await delay(5_000)

  // A rolling update, while long jobs are running.
  for (const { id } of members) {
    await Promise.all([long, long, long].map((task) => load.add(task)))
    await services.stop(id, 'SIGTERM')
    await services.start(id)
    await delay(2_000)
  }
  const stopped = services.diary().filter(({ event }) => event === 'stops')
  expect(stopped.length, 'the drains have stopped long jobs').toBeGreaterThan(0)

  const { jobs: active } = await jobs.list('active')
  for (const { id, interruptions, session } of active) {
    const stops = stopped.filter((entry) => entry.id === id)

    expect(interruptions, `only drains have interrupted job ${id}`).toBe(stops.length)
    expect(session, `job ${id} has a live worker`).toBeDefined()
  }

  // One process blocks its event loop.
  const blocker = await load.add(block)
  const ofBlocked = await jobsOfEnded(jobs)
  expect(ofBlocked).toContain(blocker)

  await surely(() => jobs.result(blocker))
  await delay(3_000)

  // The leader is killed.
  const leader = services.diary().at(-1)!.leader!
  await services.stop(leader, 'SIGKILL')
  const killedAt = now()
  const ofKilled = await jobsOfEnded(jobs)
  await services.start(leader)
  await delay(killedAt + 40_000 - now())

  // Every job finishes in its first attempt. One that was interrupted four times waits for up to two minutes.
  await load.stop()
  const idle = { waiting: 0, delayed: 0, retrying: 0, active: 0 }
  await vi.waitFor(async () => expect(await jobs.counts()).toMatchObject(idle), { timeout: 180_000, interval: 500 })
  expect(await jobs.counts()).toMatchObject({ completed: load.added.size, failed: 0, cancelled: 0 })

  const completed: JobInfo<Task, unknown>[] = []
  for await (const job of jobs.jobs('completed')) completed.push(job)
  const retried = completed.filter(({ attemptsMade }) => attemptsMade !== 1)
  expect(retried, 'neither a stop nor a stall uses an attempt').toEqual([])

  const diary = services.diary()
  const waits = { short: 0, blocked: 0, killed: 0 }
  for (const [id, { task, time }] of load.added) {
    const entries = diary.filter((entry) => entry.id === id)
    const events = entries.map(({ event }) => event).join(' ')

    // Only the killed process may leave a handler without an end, or one whose report is lost.
    if (ofKilled.includes(id)) expect(events, `job ${id}`).toMatch(/begins completes$/)
    else expect(events, `job ${id}`).toMatch(task === long ? /^(begins stops )*begins completes$/ : /^begins completes$/)

    let kind: keyof typeof waits = 'short'
    if (ofKilled.includes(id)) kind = 'killed'
    else if (ofBlocked.includes(id)) kind = 'blocked'
    if (task === short) waits[kind] = Math.max(waits[kind], Math.round(entries[0]!.time - time))
  }

  const laterStops = diary.filter(({ event, time }) => event === 'stops' && !stopped.some((one) => one.time === time))
  const stoppedByBlock = laterStops.filter(({ id }) => ofBlocked.includes(id))
  expect(stoppedByBlock, 'the block stops no handler').toEqual([])

  console.log(
    `${load.added.size} jobs, ${stopped.length} stopped by drains, ${ofBlocked.length} in the blocked and ${ofKilled.length} `
      + `in the killed process; longest waits of short jobs in ms: ${JSON.stringify(waits)}`,
  )
  expect(waits.short).toBeLessThanOrEqual(5_000)
}, 400_000)
