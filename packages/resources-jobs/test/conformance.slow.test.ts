import { testStateMachine } from '@copycat/resource-manager/test/conformance'
import { checkMalformedOperations } from '@copycat/resource-manager/testing'
import { describe, it } from 'vitest'
import { jobStates } from '../src/formats/job-records.ts'
import { ChangeGroup } from '../src/formats/group-operations.ts'
import * as jobs from '../src/formats/operations.ts'
import * as retired from '../src/formats/retired/operations.ts'
import { RunSchedules, SetSchedule, Unschedule } from '../src/formats/schedule-operations.ts'
import * as selections from '../src/formats/selection-operations.ts'
import { noRateLimit } from '../src/formats/settings.ts'
import { ViewSettings } from '../src/formats/views.ts'
import * as workers from '../src/formats/worker-operations.ts'
import * as flows from '../src/formats/workflow-operations.ts'
import { JobQueueStateMachine } from '../src/server/job-queue-state-machine.ts'
import { byId, input, page, report, schedule, startWorker } from './samples.ts'

const outcomes = ['completed', 'failed', 'unrecoverable', 'snoozed', 'returned', 'stopped', 'stalled'] as const

testStateMachine({
  test: { describe, it },
  create: () => new JobQueueStateMachine(),
  operation: (random, index) => {
    // Ids and tokens are indexes of the log, so recent ones often fit.
    const id = Math.max(1, index - 1 - random.integer(4))
    const attempt = { id, token: id + random.pick([0, 0, 0, 1]) }
    const name = { origin: 1, number: random.integer(3) }

    const key = random.pick(['k', 'l'])
    const options = { group: random.pick(['', 'a']), priority: random.integer(3) - 1, attemptTimeout: random.pick([0, 100]) }
    const delay = random.pick([0, 0, 0, 100])
    const job = input({ ...options, name: key, atMostOnce: random.chance(0.1) }, { delay })
    const limit = random.pick([noRateLimit, { max: 2, duration: 150 }])

    const additions = [
      new jobs.Add([job]),
      new jobs.Add([job, job]),
      new jobs.Add([input({ ...options, key, keyTtl: random.pick([0, 200]) }, { delay, replaces: random.chance(0.5) })]),
    ]
    const start = startWorker(name.number, random.integer(20))
    const workerOperations = [
      random.pick([start, start, new workers.StartNamedWorker({ ...start.input, names: [key] })]),
      new workers.StopWorker({ ...name, stage: random.pick(['draining', 'interrupted', 'closed']) }),
      new workers.Finish(report({ ...attempt, outcome: random.pick(outcomes), delay, error: `Error\n${'e'.repeat(500)}` })),
      new workers.FinishWithResult(report({ ...attempt, result: 'r' })),
    ]
    const saveProgress = random.pick([
      new workers.UpdateProgress({ ...attempt, progress: 'p' }),
      new workers.SaveSteps({ ...attempt, steps: [{ name: key, value: 'v', next: '' }] }),
    ])
    const interrupt = random.pick([new jobs.Cancel(byId(id)), new jobs.Cancel({ ...byId(0), key }), new jobs.Requeue(byId(id))])
    const retryOrRemove = random.pick([new jobs.Retry(byId(id)), new jobs.Remove(byId(id))])
    const configure = random.pick([
      new jobs.ChangeSettings({ groupConcurrency: 1 + random.integer(3), orderedGroups: random.chance(0.3) }),
      new retired.Configure({ completedCount: random.integer(4), failedCount: random.integer(3), failedAge: 300 }),
      new retired.Configure(random.chance(0.5) ? { rateLimit: limit } : { groupRateLimit: limit }),
    ])
    const { CancelJobs, PromoteJobs, RemoveJobs, RetryJobs } = selections
    const changeInBulk = new (random.pick([CancelJobs, PromoteJobs, RemoveJobs, RetryJobs]))([byId(id), byId(id + 1)])
    const configureGroup = new (random.pick([ChangeGroup, retired.ConfigureGroup]))({
      group: 'a',
      isPaused: random.chance(0.3),
      concurrency: random.integer(3),
      rateLimit: { max: random.integer(3), duration: random.pick([100, 250]) },
    })
    const waitOrWithdraw = random.pick([new jobs.AwaitEnd({ request: index, id }), new jobs.Withdraw(id)])
    const changeSchedule = random.pick([
      new SetSchedule(schedule('s', { every: 1000 })),
      new SetSchedule(schedule('t')),
      new Unschedule('s'),
    ])
    const step = { ...attempt, step: key }
    const fairGroups = random.chance(0.5)
    const workflowOperations = [
      new flows.SendMessage({ job: byId(id), message: { name: key, body: 'b' }, key: random.pick(['', key]) }),
      new flows.AddChildren({ ...step, value: 'v', inputs: [job, job], following: 0 }),
      random.pick([new flows.AwaitMessage({ ...step, names: [key], timeout: delay }), new flows.AwaitChildren(step)]),
      random.pick([new retired.ConfigureWithTurns({ change: {}, fairGroups }), new jobs.ChangeSettings({ fairGroups })]),
    ]

    return random.pick([
      ...workflowOperations,
      ...additions,
      ...workerOperations,
      saveProgress,
      new workers.IsActive(attempt),
      interrupt,
      retryOrRemove,
      configure,
      changeInBulk,
      configureGroup,
      waitOrWithdraw,
      changeSchedule,
    ])
  },
  probes: [
    new ViewSettings({}),
    new retired.CountJobs(),
    new retired.ListSchedules(''),
    new retired.ListGroups({ after: '', limit: 10 }),
    ...jobStates.map((state) => new retired.ListJobs({ ...page(state), reverse: true })),
  ],
  logs: 3,
})

it('a job queue rejects hostile operations, and ignores those for things that do not exist', () => {
  const max = { jobsPerAdd: 1_000, traceContextLength: 512, stepBytes: 1_048_576, workerSize: 1_000, errorLength: 4_096 }
  // One such step fits into a job, but two do not.
  const large = { name: 'n', value: 'v'.repeat(600_000), next: '' }

  // Ids and tokens start at the index of the entry that adds the two jobs. The worker has room only for the first.
  const active = { id: 3, token: 3 }
  const wrongToken = { ...active, token: 4 }
  const waitingId = 4
  const unknown = 99

  checkMalformedOperations({
    create: () => new JobQueueStateMachine(),
    before: [startWorker(1), new jobs.Add([input(), input()])],
    refused: {
      'a timer': new jobs.Wake(),
      'a timer by date': new jobs.WakeAtDate(),
      'a timer of schedules': new RunSchedules(),
      'too many jobs': new jobs.Add(Array.from({ length: max.jobsPerAdd + 1 }, () => input())),
      'a priority of 33 bits': new jobs.Add([input({ priority: 2 ** 31 })]),
      'a delay without end': new jobs.Add([input({}, { delay: Number.MAX_SAFE_INTEGER })]),
      'too long a trace context': new jobs.Add([input({ traceContext: 't'.repeat(max.traceContextLength + 1) })]),
      'a job with too large steps': new jobs.Add([input({}, { steps: [large, large] })]),
      'too large a step': new workers.SaveSteps({
        ...active,
        steps: [{ name: 'n', value: 'v'.repeat(max.stepBytes), next: '' }],
      }),
      'too large a worker': startWorker(1, max.workerSize + 1),
      'a result in a command that is always allowed': new workers.Finish(report({ ...active, result: 'r' })),
      'too long an error': new workers.Finish(report({ ...active, error: 'e'.repeat(max.errorLength + 1) })),
      'a group without places': new retired.Configure({ groupConcurrency: 0 }),
      'a group without a name': new retired.ConfigureGroup({ group: '', isPaused: true }),
      'a current change to a group without places': new jobs.ChangeSettings({ groupConcurrency: 0 }),
      'a current change to a group without a name': new ChangeGroup({ group: '', isPaused: true }),
      'a window without length': new retired.Configure({ rateLimit: { max: 1, duration: 0 } }),
      'a schedule for each millisecond': new SetSchedule(schedule('s', { every: 1 })),
      'a schedule without hours': new SetSchedule(schedule('s', { hours: [] })),
      'a schedule whose hours are out of order': new SetSchedule(schedule('s', { hours: [2, 1] })),
      'a schedule with a key': new SetSchedule({ ...schedule('s'), job: input({ key: 'k' }).spec }),
    },
    noOps: [
      // Reports of attempts that are not running.
      new workers.Finish(report(wrongToken)),
      new workers.Finish(report({ ...active, id: waitingId })),
      new workers.UpdateProgress({ ...wrongToken, progress: 'p' }),
      new workers.SaveSteps({ ...wrongToken, steps: [large] }),
      // Jobs in the wrong state.
      new jobs.Retry(byId(active.id)),
      new jobs.Remove(byId(waitingId)),
      new jobs.Requeue(byId(waitingId)),
      new selections.PromoteJobs([byId(waitingId), byId(active.id), byId(unknown)]),
      // A worker, jobs, a wait and a schedule that do not exist.
      new workers.StopWorker({ origin: 1, number: 2, stage: 'closed' }),
      new jobs.Cancel(byId(unknown)),
      new jobs.Cancel(byId(0)),
      new jobs.Cancel({ ...byId(active.id), position: unknown }),
      new jobs.Withdraw(1),
      new Unschedule('s'),
    ],
    probe: new workers.IsActive(active),
  })
})
