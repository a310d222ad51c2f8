// @module-tag heavy
import { type CopycatClient, DistributedJobQueue } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { runNightly } from './nightly-job.ts'

/** The clock of a test cluster begins on the evening before. */
const night = Date.parse('2023-11-15T03:00:00Z')

let cluster: TestCluster
let instances: CopycatClient[]
/** The jobs that have begun. */
let runs: { readonly instance: CopycatClient; readonly date: number; end(): void }[]

async function startInstances(): Promise<void> {
  instances = [await cluster.client(), await cluster.client(), await cluster.client()]
  for (const instance of instances)
    await runNightly(instance, (job) => new Promise((end) => void runs.push({ instance, date: job.schedule!.scheduledAt, end })))
}

/** Stops everything, and starts it again at this time. */
async function restartAt(time: number): Promise<void> {
  for (const participant of [...instances, ...cluster.members]) await cluster.kill(participant)
  await cluster.advance(Math.round(time - cluster.now()))
  await cluster.restart(...cluster.members)
  await startInstances()
}

beforeEach(async () => {
  cluster = await TestCluster.open({ resources: [DistributedJobQueue] })
  runs = []
  await startInstances()
})

afterEach(async () => {
  for (const run of runs) run.end()
  await cluster.close()
})

it('runs at 3 o’clock on one instance, also when the leader of the cluster changes meanwhile', async () => {
  await restartAt(night - 10_000)
  await cluster.advance(Math.round(night - 500 - cluster.now()))
  expect(runs).toEqual([])

  await cluster.advance(1_000)
  await cluster.kill(await cluster.leader())
  await cluster.advance(5_000)

  runs[0]!.end()
  await cluster.advance(5_000)
  expect(runs.map(({ date }) => date)).toEqual([night])
})

it('runs late if everything was down at 3 o’clock, and again elsewhere if its instance dies', async () => {
  await restartAt(night + 3_600_000)

  // The job may first go to a worker from before the outage, which keeps it for its lockDuration.
  await cluster.advance(40_000)
  await cluster.kill(runs[0]!.instance)

  // That may be the job's second interruption, after which it waits up to 30 seconds longer.
  await cluster.advance(70_000)

  expect(runs.map(({ date }) => date)).toEqual([night, night])
  expect(runs[1]!.instance).not.toBe(runs[0]!.instance)
})
