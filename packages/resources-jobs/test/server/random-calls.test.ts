// @module-tag heavy
import { StateMachineTester } from '@copycat/executor/testing'
import type { Command } from '@copycat/protocol'
import { CopycatError } from '@copycat/utils'
import { SeededRandom } from '@copycat/utils/testing'
import { expect, it } from 'vitest'
import type { JobInput, JobRecord } from '../../src/formats/job-records.ts'
import * as jobs from '../../src/formats/operations.ts'
import * as retired from '../../src/formats/retired/operations.ts'
import { firstSettings, noRateLimit } from '../../src/formats/settings.ts'
import { Finish, SaveSteps, StopWorker } from '../../src/formats/worker-operations.ts'
import * as flows from '../../src/formats/workflow-operations.ts'
import type { JobState } from '../../src/index.ts'
import { JobQueueStateMachine } from '../../src/server/job-queue-state-machine.ts'
import { byId, input, page, report, startWorker } from '../samples.ts'
import { isAllowed, type Transition, watchTransitions } from '../transitions.ts'

const outcomes = [
  'completed',
  'failed',
  'failed',
  'unrecoverable',
  'snoozed',
  'returned',
  'stopped',
  'stalled',
  'stalled',
] as const

function hasDuplicate(names: readonly string[]): boolean {
  const present = names.filter((name) => name !== '')
  return new Set(present).size < present.length
}

/** Mixes keys, groups, limits, stalls and ends of sessions. Each of them has an index, and a mistake leaves an entry behind. */
function runRandomCalls(seed: number): void {
  const random = SeededRandom.of(seed)
  const tester = new StateMachineTester(new JobQueueStateMachine())
  const transitions: Transition[] = []
  watchTransitions(tester.machine, (transition) => transitions.push(transition))

  const session = tester.register()
  const processes = [tester.register(), tester.register()]

  const list = (state: JobState): JobRecord[] =>
    session.submit(new retired.ListJobs({ ...page(state), limit: 1_000 })).jobs.map(({ job }) => job)
  const anyJob = (state: JobState): Pick<JobRecord, 'id' | 'token'> => random.pick([...list(state), { id: 0, token: 0 }])
  const anyId = (): number => anyJob(random.pick(['waiting', 'delayed', 'retrying', 'active', 'failed'])).id
  const orderedGroups = random.chance(0.5)

  session.submit(new retired.Configure({ orderedGroups }))

  const pickJob = (): JobInput => {
    const key = random.pick(['', 'k', 'l'])
    const options = { key, keyTtl: key === '' ? 0 : random.pick([0, 99]), group: random.pick(['', 'a', 'b']), maxAttempts: 4 }
    const job = input({ ...options, priority: random.integer(3), attemptTimeout: random.pick([0, 0, 150]) })
    return { ...job, delay: random.pick([0, 0, 60]), replaces: random.chance(0.7) }
  }

  const add = (): unknown => session.submit(new jobs.Add([pickJob()]))

  const useWorkflows = (): void => {
    const { id, token } = anyJob('active')
    const step = { id, token, step: `flow ${random.integer(9)}` }
    const command = random.pick([
      new flows.SendMessage({ job: byId(anyId()), message: { name: 'm', body: 'b' }, key: random.pick(['', 'k']) }),
      new flows.AwaitMessage({ ...step, names: ['m'], timeout: 200 }),
      new flows.AddChildren({ ...step, value: '', inputs: [pickJob(), pickJob()], following: 0 }),
      new flows.AwaitChildren(step),
      new retired.ConfigureWithTurns({ change: {}, fairGroups: random.chance(0.5) }),
    ])

    try {
      session.submit<Command<unknown>>(command)
    } catch (error) {
      if (!CopycatError.is(error) || !/was not sent|could never start/.test(error.message)) throw error
    }
    if (command instanceof flows.AwaitChildren || command instanceof flows.AwaitMessage)
      session.submit(new Finish(report({ id, token, outcome: 'snoozed' })))
  }

  const finish = (): unknown =>
    session.submit(new Finish(report({ ...anyJob('active'), outcome: random.pick(outcomes), delay: 30 })))
  const limit = () => random.pick([noRateLimit, { max: 1 + random.integer(3), duration: 100 }])
  const passTime = (): unknown => tester.advance(random.integer(120))
  const addWorker = (): unknown => random.pick(processes).submit(startWorker(random.integer(3), random.integer(4)))

  const cancel = (): void => {
    const target = random.chance(0.5) ? byId(anyId()) : { ...byId(0), key: 'k' }
    session.submit(new jobs.Cancel(target))
  }

  const intervene = (): void => {
    const Intervention = random.pick([jobs.Requeue, jobs.Retry, jobs.Remove])
    session.submit(new Intervention(byId(anyId())))
  }

  const saveStep = (): void => {
    const job = anyJob('active')
    const step = { name: String(random.integer(3)), value: '', next: '' }
    session.submit(new SaveSteps({ ...job, steps: [step] }))
  }

  const configure = (): void => {
    const settings = { groupConcurrency: 1 + random.integer(2), rateLimit: limit(), groupRateLimit: limit() }
    session.submit(new retired.Configure(settings))
  }

  const loseWorker = (): unknown => {
    const stage = random.pick(['draining', 'interrupted', 'closed'] as const)
    if (random.chance(0.5)) return session.submit(new StopWorker({ origin: 1, number: random.integer(3), stage }))

    tester.expire(processes.shift()!)
    return processes.push(tester.register())
  }

  const calls: (() => unknown)[] = [
    add,
    add,
    add,
    finish,
    finish,
    finish,
    passTime,
    addWorker,
    cancel,
    intervene,
    saveStep,
    configure,
    loseWorker,
    ...(seed % 3 === 0 ? [] : [useWorkflows, useWorkflows, useWorkflows, useWorkflows]),
  ]

  for (let call = 0; call < 300; call++) {
    random.pick(calls)()

    const active = list('active')
    const keys = active.map(({ spec }) => spec.key)
    if (hasDuplicate(keys)) throw new Error(`seed ${seed}: two jobs of one key have started`)
    if (!orderedGroups) continue

    const pausing = [...list('delayed'), ...list('retrying')].filter(({ keepsGroup }) => keepsGroup)
    const groups = [...active, ...pausing].map(({ spec }) => spec.group)
    if (hasDuplicate(groups)) throw new Error(`seed ${seed}: two jobs of one ordered group have started`)
  }

  // One last worker completes all jobs, and the queue keeps none.
  session.submit(new retired.Configure({ ...firstSettings, orderedGroups, completedCount: 0, failedCount: 0 }))
  for (const process of processes) tester.expire(process)
  session.submit(startWorker(9, 9))

  for (let round = 0; round < 200; round++) {
    for (const job of list('active')) session.submit(new Finish(report({ id: job.id, token: job.token })))
    tester.advance(500)
  }

  session.submit(new StopWorker({ origin: 1, number: 9, stage: 'closed' }))

  // An empty table has no chunk.
  const chunksOf = (machine: JobQueueStateMachine): number => [...machine.snapshot()].length

  expect(chunksOf(tester.machine), `seed ${seed}`).toEqual(chunksOf(new StateMachineTester(new JobQueueStateMachine()).machine))
  expect(tester.scheduled, `seed ${seed}`).toEqual([])
  expect(
    transitions.filter((transition) => !isAllowed(transition)),
    `seed ${seed}`,
  ).toEqual([])
}

it('after random calls, all jobs end, and every table of the queue is empty again', { timeout: 60_000 }, () => {
  for (let seed = 1; seed <= 15; seed++) runRandomCalls(seed)
})
