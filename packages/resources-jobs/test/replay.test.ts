// @module-tag lengthy
import { countField, defineCommand, noResult } from '@copycat/kit'
import type { Command } from '@copycat/protocol'
import { describeReleasedOperations, describeReplay, range, type Recorder } from '@copycat/resource-manager/test/replay'
import type { Calendar } from '../src/calendar/calendar.ts'
import { AddInheritingChildren, AwaitChildrenUntil } from '../src/formats/child-operations.ts'
import { endOfDelay } from '../src/formats/clock-skew.ts'
import { ChangeGroup } from '../src/formats/group-operations.ts'
import type { JobInput, JobRecord, Step } from '../src/formats/job-records.ts'
import { openInput } from '../src/formats/open-records.ts'
import * as jobs from '../src/formats/operations.ts'
import { SetSchedule, Unschedule } from '../src/formats/schedule-operations.ts'
import { LocateWorker, ReleaseWorker } from '../src/formats/process-operations.ts'
import {
  EndRestore,
  ReserveIds,
  RestoreJob,
  RestoreKey,
  RestoreLink,
  RestoreLinkedJob,
} from '../src/formats/restore-operations.ts'
import * as retired from '../src/formats/retired/operations.ts'
import * as selections from '../src/formats/selection-operations.ts'
import { firstSettingsChangeField, noRateLimit } from '../src/formats/settings.ts'
import { RecordSteps, Restart, RetryFrom, type StepOutcomes } from '../src/formats/step-operations.ts'
import { TrimHistories } from '../src/formats/trim-operations.ts'
import * as workers from '../src/formats/worker-operations.ts'
import * as flows from '../src/formats/workflow-operations.ts'
import { DistributedJobQueue, type JobState } from '../src/index.ts'
import { everyTransition, transitionsBehindPredecessor } from './life-cycle-scenario.ts'
import { byId, input, page, report, schedule, startWorker } from './samples.ts'

const { url } = import.meta
const types = [DistributedJobQueue]
const hour = 3_600_000
const day = 24 * hour
const outcomes = ['completed', 'failed', 'unrecoverable', 'snoozed', 'returned', 'stopped', 'stalled'] as const
const error = `${'Long'.repeat(10)}Error\n{"message":"no"}`

function listJobs(log: Recorder, queue: number, state: JobState): JobRecord[] {
  return log.ask(queue, new retired.ListJobs({ ...page(state), isBrief: true })).jobs.map(({ job }) => job)
}

function finishActiveJobs(log: Recorder, queue: number, outcome: workers.AttemptOutcome): void {
  for (const { id, token } of listJobs(log, queue, 'active')) log.send(queue, new workers.Finish(report({ id, token, outcome })))
}

function recordOf(attempt: workers.AttemptId, steps: readonly Step[], others: Partial<StepOutcomes> = {}): Command<unknown> {
  const ended = steps.map((step) => ({ ...step, kind: 'step' as const, duration: 7 }))
  return new RecordSteps({ ...attempt, steps: ended, failed: [], seenCount: 0, believesLast: false, ...others })
}

function pickJob({ random, timeOfDay }: Recorder): JobInput {
  const spec = {
    data: random.pick(['d', 'data that is longer than its hash']),
    group: random.pick(['', 'a', 'a', 'b']),
    key: random.pick(['', '', 'k', 'l']),
    keyTtl: random.pick([0, 200]),
    priority: random.pick([-1, 0, 0, 1]),
    maxAttempts: random.pick([1, 2, 5]),
    backoffDelay: random.pick([0, 50, 200]),
    attemptTimeout: random.pick([0, 0, 100]),
    maxInterruptions: random.pick([1, 2, 10]),
    atMostOnce: random.chance(0.15),
  }
  const runAt = random.chance(0.1) ? timeOfDay + 200 : 0

  return input(spec, { runAt, delay: random.pick([0, 0, 0, 100]), replaces: random.chance(0.5) })
}

function pickSettings({ random }: Recorder): Command<unknown> {
  const limit = random.pick([noRateLimit, { max: 2, duration: 150 }, { max: 5, duration: 1_234 }])
  const change = random.pick([
    { groupConcurrency: 1 + random.integer(3), orderedGroups: random.chance(0.3) },
    { globalConcurrency: random.pick([2, 100]), isPaused: random.chance(0.1) },
    { completedCount: random.integer(4), completedAge: 5_000, failedCount: random.integer(4), failedAge: 3_000 },
    { rateLimit: limit },
    { groupRateLimit: limit },
  ])

  return new retired.Configure(change)
}

function pickSchedule({ random }: Recorder): Command<unknown> {
  const name = random.pick(['s', 't'])
  if (random.chance(0.5)) return new Unschedule(name)

  const spec = schedule(name, { every: random.pick([999, 1_000, 3_000]) })
  return new SetSchedule({ ...spec, mayOverlap: random.chance(0.3), catchesUp: random.chance(0.5) })
}

/** Commands for the jobs that the queue really has, so that most of them take effect. */
function queueCommands(log: Recorder, queue: number): Command<unknown>[] {
  const { random } = log
  const pickFrom = (state: JobState): { id: number; token: number } => {
    const found = listJobs(log, queue, state)
    return found.length === 0 ? { id: 1, token: 1 } : random.pick(found)
  }
  const { id, token } = pickFrom('active')
  const any = pickFrom(random.pick(['waiting', 'delayed', 'retrying', 'active', 'completed', 'failed'] as const))
  const worker = startWorker(random.integer(3), random.integer(4)).input

  return [
    new jobs.Add([pickJob(log)]),
    new jobs.Add([pickJob(log), pickJob(log)]),
    new workers.StartWorker({ ...worker, abandoned: random.pick([0, 0, 1]) }),
    new workers.Finish(report({ id, token, error, outcome: 'failed' })),
    new workers.Finish(report({ id, token, error, outcome: random.pick(outcomes), delay: random.pick([0, 100]) })),
    new workers.FinishWithResult(report({ id, token, result: 'a result that is longer than its hash' })),
    random.pick([
      new workers.UpdateProgress({ id, token, progress: 'half' }),
      new workers.SaveSteps({ id, token, steps: [{ name: random.pick(['a', 'b']), value: 'v', next: 'n' }] }),
      new workers.Finish(report({ id: any.id, token: any.token })),
    ]),
    random.pick([new jobs.Cancel(byId(any.id)), new jobs.Cancel({ ...byId(0), key: 'k' }), new jobs.Requeue(byId(id))]),
    random.pick([new jobs.Retry(byId(pickFrom('failed').id)), new jobs.Remove(byId(any.id)), pickSchedule(log)]),
    random.pick([new jobs.AwaitEnd({ request: random.integer(4), id: any.id }), new jobs.Withdraw(1)]),
    random.chance(0.6)
      ? pickSettings(log)
      : new workers.StopWorker({ ...worker, stage: random.pick(['draining', 'interrupted', 'closed']) }),
  ]
}

describeReleasedOperations(url, types)

describeReplay(url, 'job-queue', types, async (log) => {
  for (let round = 0; round < 5; round++) await log.sendRandomly(DistributedJobQueue, 500, (queue) => queueCommands(log, queue))
})

// Every way to end an attempt, and so every error text that the queue itself stores.
describeReplay(url, 'ends-of-attempts', types, (log) => {
  const variants = [{}, { atMostOnce: true }, { maxInterruptions: 1 }]

  for (const stop of ['none', 'timeout', 'cancel', 'requeue'] as const) {
    for (const end of [...outcomes, 'crashed', 'silent'] as const) {
      const queue = log.create(DistributedJobQueue)
      const worker = log.register()
      const attemptTimeout = stop === 'timeout' ? 100 : 0
      const added = log.send(queue, new jobs.Add(variants.map((variant) => input({ ...variant, attemptTimeout }))))
      log.send(queue, startWorker(1, 3), worker)

      log.advance(100)
      for (const { id } of added) {
        if (stop === 'cancel') log.send(queue, new jobs.Cancel(byId(id)))
        if (stop === 'requeue') log.send(queue, new jobs.Requeue(byId(id)))
      }

      if (end === 'crashed') log.endSession(worker)
      else if (end !== 'silent') finishActiveJobs(log, queue, end)
      log.advance(200)
    }
  }
})

describeReplay(url, 'life-cycle', types, (log) => everyTransition(log, Infinity))
describeReplay(url, 'life-cycle-at-revision-1', types, (log) => everyTransition(log, 1), 1)
describeReplay(url, 'life-cycle-at-revision-2', types, (log) => everyTransition(log, 2), 2)
describeReplay(url, 'life-cycle-behind-predecessor', types, transitionsBehindPredecessor)

describeReplay(url, 'long-backoffs', types, (log) => {
  for (const outcome of ['failed', 'stalled'] as const) {
    const queue = log.create(DistributedJobQueue)
    log.send(queue, startWorker(1))
    log.send(queue, new jobs.Add([input({ maxAttempts: 14, maxInterruptions: 14, backoffDelay: 999, backoffMaxDelay: hour })]))

    for (let round = 0; round < 14; round++) {
      finishActiveJobs(log, queue, outcome)
      log.setTimeOfDay(log.timeOfDay - 10_000)
      log.advance(2 * hour)
    }
  }

  log.takeSnapshot()
  log.advance(30 * day)
})

describeReplay(url, 'large-jobs', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  log.send(queue, startWorker(1))

  for (const length of [512, 513, 16_384, 16_385]) {
    log.send(queue, new jobs.Add([input({ data: 'd'.repeat(length) })]))
    finishActiveJobs(log, queue, 'completed')
  }

  log.setOverQuota(true)
  for (const outcome of ['completed', 'unrecoverable'] as const) {
    log.send(queue, new jobs.Add([input()]))
    const { id, token } = listJobs(log, queue, 'active')[0]!
    log.send(queue, new workers.FinishWithResult(report({ id, token, outcome, error, result: 'r' })))
  }
  log.setOverQuota(false)

  log.send(queue, new jobs.Add([input(), input({}, { runAt: 2 ** 50 })]))
  const { id, token } = listJobs(log, queue, 'active')[0]!
  const steps = range(1_001).map((number) => ({ name: String(number), value: '', next: '' }))
  log.send(queue, new workers.SaveSteps({ id, token, steps: steps.slice(0, -1) }))
  log.trySend(queue, new workers.SaveSteps({ id, token, steps: steps.slice(-1) }))
  finishActiveJobs(log, queue, 'completed')

  for (const length of [1_024, 1_025]) log.trySend(queue, new jobs.Add([input({ name: 'n'.repeat(length) })]))
  for (const abandoned of [2_000, 2_001]) log.trySend(queue, new workers.StartWorker({ ...startWorker(1).input, abandoned }))
  for (const number of range(65)) log.trySend(queue, startWorker(number))
})

// Promoting, starting, failing and removing this many jobs each takes several slices of work.
describeReplay(url, 'many-jobs', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  const worker = log.register()
  const steps = range(9).map((number) => ({ name: String(number), value: '', next: '' }))
  log.send(queue, new jobs.Add(range(700).map(() => input({ atMostOnce: true }, { delay: 100, steps }))))
  log.send(queue, startWorker(1, 1_000), worker)
  log.setTimeOfDay(log.timeOfDay - 10)
  log.advance(110)

  log.endSession(worker)
  log.advance(200)

  log.send(queue, new retired.Configure({ failedCount: 1 }))
  log.advance(1)
})

describeReplay(url, 'many-schedules', types, async (log) => {
  const queue = log.create(DistributedJobQueue)
  for (const number of range(220)) {
    const job = input({ data: 'd'.repeat(number < 10 ? 6_144 : 1) }).spec
    log.send(queue, new SetSchedule({ ...schedule(String(number), { every: hour }), job }))
  }

  log.advance(hour)
  log.setTimeOfDay(log.timeOfDay - day)
  log.advance(1)
  await log.connect().delete(`/${queue}`)
})

describeReplay(url, 'missed-occurrences', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  const untilNextHour = (): number => hour - (log.timeOfDay % hour)
  for (const catchesUp of [true, false])
    log.send(queue, new SetSchedule({ ...schedule(String(catchesUp), { every: hour }), catchesUp, mayOverlap: true }))

  for (const lateness of [60_000, 60_001]) log.advance(untilNextHour() + lateness)

  for (const stepBack of [5_000, 5_001]) {
    log.advance(untilNextHour())
    log.setTimeOfDay(log.timeOfDay - stepBack)
    log.advance(10_000)
  }
})

describeReplay(url, 'calendars', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  const start = log.timeOfDay
  // The clocks skip 02:30 on the second day, and repeat it on the fourth.
  const offsets = [
    { at: 0, seconds: 0 },
    { at: start + day + 2 * hour, seconds: 3_600 },
    { at: start + 3 * day + 2 * hour, seconds: 0 },
  ]
  const daily = { minutes: [30], hours: [2], days: range(32).slice(1), months: range(12), weekdays: range(7), offsets }
  const calendars: Record<string, Partial<Calendar>> = {
    daily: {},
    hourly: { hours: range(24) },
    mondays: { weekdays: [1] },
    'last second of a month': { days: [32], hours: [23], minutes: [59], seconds: [59] },
    'Saturdays and the fifth': { days: [5], weekdays: [6] },
    'leap days': { days: [29], months: [1], offsets: [] },
    never: { days: [30], months: [1] },
    'out of order': { hours: [2, 1] },
  }

  for (const [name, changes] of Object.entries(calendars))
    log.trySend(queue, new SetSchedule(schedule(name, { ...daily, ...changes })))

  for (let round = 0; round < 200; round++) log.advance(hour / 2)
  for (let round = 0; round < 30; round++) log.advance(29 * day)
})

describeReplay(url, 'transactions', types, async (log) => {
  const copycat = log.connect()
  const id = log.create(DistributedJobQueue)
  const queue = await copycat.create(`/${id}`, DistributedJobQueue<string>)
  log.send(id, startWorker(1))

  // The worker gets a job only after the last part, so it gets the urgent one.
  await copycat.transaction((t) => {
    for (const priority of [0, -1, 1]) t.on(queue).add('job', { priority })
  })
})

describeReplay(
  url,
  'unread-messages',
  types,
  async (log) => {
    const copycat = log.connect()
    const id = log.create(DistributedJobQueue)
    const queue = await copycat.create(`/${id}`, DistributedJobQueue<string>)
    const put = (item: string) =>
      copycat.transaction((t) => {
        t.on(queue).add(item, { key: 'cart' })
        for (const key of [item, `${item} again`]) t.on(queue).send({ key: 'cart' }, 'item', item, { key })
      })
    const wait = (step: string, name: string): void => {
      const [job] = listJobs(log, id, 'active')
      log.send(id, new flows.AwaitMessage({ id: job!.id, token: job!.token, step, names: [name], timeout: 500 }))
    }
    const answer = (step: string): void => {
      const delivery = { job: { ...byId(0), key: 'cart' }, message: { name: 'go', body: 'b' }, key: '', step, dueAt: 0 }
      log.trySend(id, new flows.DeliverMessage({ ...delivery, traceContext: 'trace' }))
    }

    log.send(id, startWorker(1))
    for (const item of ['tea', 'milk']) await put(item)
    wait('before the switch', 'go')
    finishActiveJobs(log, id, 'snoozed')
    log.activate(4)

    for (const step of ['before the switch', 'before the switch', 'never']) answer(step)
    wait('before the switch', 'go')
    wait('in vain', 'go')
    finishActiveJobs(log, id, 'snoozed')
    log.advance(600)
    answer('in vain')
    log.takeSnapshot()
    wait('in vain', 'go')

    for (const item of ['jam', 'salt']) await put(item)
    finishActiveJobs(log, id, 'completed')
    log.takeSnapshot()
    wait('one', 'item')
    for (let run = 0; run < 2; run++) finishActiveJobs(log, id, 'completed')
  },
  3,
)

describeReplay(url, 'skipped-occurrences', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  const job = input({ maxAttempts: 5, backoffDelay: hour, backoffMaxDelay: hour }).spec
  log.send(queue, new SetSchedule({ ...schedule('s', { every: 1_000 }), job }))
  log.send(queue, startWorker(1))

  // An occurrence ends the backoff of a failed job, but not the delay of an interrupted one.
  for (const outcome of ['failed', 'completed', 'stalled', 'stalled', 'completed'] as const) {
    log.advance(1_000)
    finishActiveJobs(log, queue, outcome)
  }
})

describeReplay(url, 'default-retention', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  log.send(queue, startWorker(1, 10))

  for (let round = 0; round < 101; round++) {
    log.send(queue, new jobs.Add(range(10).map(() => input())))
    finishActiveJobs(log, queue, 'completed')
  }

  log.advance(60_000)
  log.send(queue, new retired.Configure({ completedCount: 0 }))
  log.advance(1)
})

describeReplay(url, 'field-limits', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  log.send(queue, startWorker(1))
  log.send(queue, new jobs.Add([input()]))
  const { id, token } = listJobs(log, queue, 'active')[0]!

  for (const excess of [1, 0]) {
    const text = (limit: number): string => 't'.repeat(limit + excess)
    const duration = 2 ** 40 + excess
    const steps = [{ name: 's', value: text(1_048_575), next: '' }]
    const inputs = [
      input({ key: text(1_024) }),
      input({ group: text(1_024) }),
      input({ traceContext: text(512) }),
      input({ priority: 2 ** 31 - 1 + excess }),
      input({ priority: -(2 ** 31) - excess }),
      input({ keyTtl: duration }),
      input({ attemptTimeout: duration }),
      input({}, { delay: duration }),
      input({}, { steps }),
    ]

    for (const one of inputs) log.trySend(queue, new jobs.Add([one]))
    log.trySend(queue, new SetSchedule({ ...schedule('s'), job: input({ data: text(65_536) }).spec }))
    log.trySend(queue, new workers.StartWorker({ ...startWorker(1).input, lockDuration: 1 - excess }))
    log.trySend(queue, new workers.UpdateProgress({ id, token, progress: text(4_096) }))
    log.trySend(queue, new workers.SaveSteps({ id, token, steps }))
    log.trySend(queue, new workers.FinishWithResult(report({ id, token, result: text(65_536) })))
    log.trySend(queue, new workers.Finish(report({ id, token, error: text(4_096) })))
  }
})

describeReplay(url, 'overlap-limits', types, async (log) => {
  const queue = log.create(DistributedJobQueue)
  log.send(queue, new SetSchedule({ ...schedule('s', { every: 1_000 }), mayOverlap: true }))

  // Without a worker, the schedule's jobs pile up until it begins to skip.
  for (let round = 0; round < 21; round++) log.advance(50_000)

  await log.connect().delete(`/${queue}`)
})

describeReplay(url, 'uneven-rates', types, (log) => {
  for (const duration of [1, 100, 101, 149, 1_050]) {
    const queue = log.create(DistributedJobQueue)
    log.send(
      queue,
      new retired.Configure({ rateLimit: { max: 3, duration }, groupRateLimit: { max: 2, duration: duration + 1 } }),
    )
    log.send(queue, new jobs.Add(['a', 'a', 'a', 'b', 'b', ''].map((group) => input({ group }))))
    log.send(queue, startWorker(1, 6))

    for (const pause of [duration - 1, 1, 1, 1, 13]) log.tick(pause)
  }
})

describeReplay(url, 'uneven-backoffs', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  const spec = { maxAttempts: 7, backoffDelay: 37, backoffMaxDelay: 1_013 }
  log.send(queue, startWorker(1, 4))
  log.send(queue, new retired.Configure({ failedAge: 1_499 }))
  log.send(queue, new jobs.Add([1_000, 1_001, 1_499, 2_718].map((backoffFactor) => input({ ...spec, backoffFactor }))))

  for (let round = 0; round < 9; round++) {
    finishActiveJobs(log, queue, 'failed')
    log.advance(1_013)
  }
})

// With several jobs per group and odd pauses, limits change while jobs wait for their turns.
describeReplay(url, 'group-limits', types, async (log) => {
  const { random } = log
  log.pauses = [0, 1, 7, 49, 99]

  for (let round = 0; round < 12; round++) {
    await log.sendRandomly(DistributedJobQueue, 100, (queue) => [
      ...queueCommands(log, queue),
      new jobs.Add(range(3).map(() => input({ group: 'a', priority: random.integer(2) }))),
      new retired.Configure({ groupConcurrency: random.pick([1, 5]) }),
    ])
  }
})

describeReplay(url, 'lowered-concurrency', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  log.send(queue, new retired.Configure({ groupConcurrency: 5 }))
  log.send(queue, new jobs.Add([0, 1, -1, 0, 1].map((priority) => input({ group: 'a', priority }))))

  log.send(queue, new retired.Configure({ groupConcurrency: 2 }))
  log.send(queue, startWorker(1, 5))

  for (const outcome of ['returned', 'failed', 'completed', 'completed'] as const) finishActiveJobs(log, queue, outcome)
})

describeReplay(url, 'blocked-replacements', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  log.send(queue, startWorker(1, 2))

  // The first job is active, so those that replace it have to wait.
  for (const delay of [0, 0, 0, 7, 0]) log.send(queue, new jobs.Add([input({ key: 'k' }, { replaces: true, delay })]))
  log.send(queue, new jobs.Cancel({ ...byId(0), key: 'k' }))
  log.send(queue, new jobs.Add([input({ key: 'k' })]))
  log.takeSnapshot()

  const { id, position } = listJobs(log, queue, 'active')[0]!
  for (const offset of [1, 0]) log.send(queue, new jobs.Cancel({ ...byId(id), position: position + offset }))
  finishActiveJobs(log, queue, 'stopped')
})

// The attempts time out just before, with and just after the lock of a worker that has gone.
describeReplay(url, 'departed-workers', types, (log) => {
  for (const stage of ['running', 'draining', 'interrupted'] as const) {
    const queue = log.create(DistributedJobQueue)
    const session = log.register()
    const start = startWorker(1, 8)
    log.send(queue, new jobs.Add([0, 6, 7, 8, 200, 206, 207, 208].map((attemptTimeout) => input({ attemptTimeout }))))
    log.send(queue, start, session)
    if (stage !== 'running') log.send(queue, new workers.StopWorker({ ...start.input, stage }), session)

    log.tick(7)
    log.endSession(session)
    for (const pause of [192, 1, 6, 1, 1]) log.tick(pause)
    log.takeSnapshot()
  }
})

// Each of these takes more than one slice of work: adjusting delays to the clock, answering waiters, and dropping them.
describeReplay(url, 'slice-limits', types, async (log) => {
  const queue = log.create(DistributedJobQueue)
  const added = log.send(queue, new jobs.Add(range(503).map(() => input({}, { delay: hour }))))
  log.setTimeOfDay(log.timeOfDay - 10_001)
  log.advance(1)

  const client = log.register()
  for (const request of range(1_006)) log.send(queue, new jobs.AwaitEnd({ request, id: added[request % 2]!.id }), client)
  log.send(queue, new jobs.Cancel(byId(added[0]!.id)))
  log.endSession(client)
  log.advance(1)

  await log.connect().delete(`/${queue}`)
})

// The backlog takes more than one slice to get into the lines of its names.
describeReplay(url, 'named-workers', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  const { random } = log
  const pickNamed = (): JobInput => {
    const job = pickJob(log)
    return { ...job, spec: { ...job.spec, name: random.pick(['', 'x', 'y', 'z']) } }
  }

  for (const name of ['x', 'untaken']) log.send(queue, new jobs.Add(range(600).map(() => input({ name, priority: 2 }))))
  const sessions = [['x'], ['y', 'z'], ['u', 'v', 'w', 'x', 'y']].map((names, number) => {
    const session = log.register()
    log.send(queue, new workers.StartNamedWorker({ ...startWorker(number + 1, 2).input, names }), session)
    return session
  })
  log.takeSnapshot()

  for (const round of range(60)) {
    log.send(queue, new jobs.Add(range(4).map(pickNamed)))
    log.send(queue, round % 10 === 0 ? new jobs.ChangeSettings({ fairGroups: round % 20 === 0 }) : pickSettings(log))
    finishActiveJobs(log, queue, random.pick(outcomes))
    log.tick(50)

    if (round === 30) log.endSession(sessions[1]!)
    if (round === 45) log.send(queue, startWorker(4))
    if (round % 20 === 15) log.takeSnapshot()
  }
})

describeReplay(
  url,
  'step-attempts',
  types,
  (log) => {
    const { random } = log
    const queue = log.create(DistributedJobQueue)
    const names = ['a', 'b', 'c', 'd', 'e', 'f']
    log.send(queue, startWorker(1, 3))

    for (const round of range(150)) {
      if (round === 20) log.activate(4)
      if (round % 8 === 0) log.send(queue, new jobs.Add([input({ maxAttempts: 3, backoffDelay: 50, attemptTimeout: 150 })]))

      for (const { id, token } of listJobs(log, queue, 'active')) {
        const name = random.pick(names)
        const steps = random.chance(0.6) ? [{ name, value: 'v', next: random.pick(['', '', name, 'next']) }] : []
        const failed = names.filter(() => random.chance(0.15)).map((other) => ({ name: other, duration: 5 }))
        if (random.chance(0.2)) log.send(queue, new workers.SaveSteps({ id, token, steps }))
        else
          log.trySend(queue, recordOf({ id, token }, steps, { failed, seenCount: random.pick([0, 0, 2]), believesLast: false }))
        if (random.chance(0.3)) continue

        const outcome = random.pick(['failed', 'failed', 'failed', 'stopped', 'snoozed', 'completed'] as const)
        log.send(queue, new workers.Finish(report({ id, token, outcome, error, delay: random.pick([0, 0, 70]) })))
        if (random.chance(0.1)) log.send(queue, new workers.Finish(report({ id, token, outcome: 'unrecoverable', error })))
      }

      for (const { id } of listJobs(log, queue, 'failed')) if (random.chance(0.1)) log.send(queue, new jobs.Retry(byId(id)))
      log.advance(100)
      if (round % 30 === 0) log.takeSnapshot()
    }
  },
  3,
)

describeReplay(url, 'cleanups-and-restarts', types, (log) => {
  const { random } = log
  const queue = log.create(DistributedJobQueue)
  const names = ['a', 'b', 'c', 'd']
  log.send(queue, startWorker(1, 3))
  log.send(queue, new jobs.ChangeSettings({ completedCount: 20 }))

  for (const round of range(200)) {
    const data = random.pick(['d', 'd'.repeat(600)])
    if (round % 3 === 0) log.send(queue, new jobs.Add([input({ data, key: random.pick(['', 'k']) }, { replaces: true })]))

    for (const { id, token } of listJobs(log, queue, 'active')) {
      const name = random.pick(names)
      const effects = random.pick([
        {},
        { culprit: name },
        { cleanup: input().spec },
        { withdrawn: random.pick(names) },
        { backoff: 1_500 },
        { isParallel: true },
      ])
      if (random.chance(0.7)) log.send(queue, recordOf({ id, token }, [{ name, value: 'v', next: '' }], effects))
      if (random.chance(0.1))
        log.trySend(queue, new flows.SendMessage({ job: byId(id), message: { name, body: 'b' }, key: name }))
      if (random.chance(0.1)) log.trySend(queue, new flows.EndWait({ id, token, step: 'wait', names, timeout: 0 }))
      if (random.chance(0.08)) log.send(queue, new jobs.Cancel(byId(id)))

      const outcome = random.pick(['restart', 'completed', 'unrecoverable', 'none', 'none', 'none'] as const)
      if (outcome === 'restart') log.send(queue, new Restart({ id, token, data }))
      else if (outcome !== 'none') log.send(queue, new workers.Finish(report({ id, token, outcome })))
    }

    for (const { id } of listJobs(log, queue, 'failed').slice(-3))
      log.trySend(queue, random.chance(0.2) ? new jobs.Retry(byId(id)) : new RetryFrom({ id, step: random.pick(names) }))
    log.advance(1_000)
    if (round % 40 === 0) log.takeSnapshot()
  }
})

describeReplay(
  url,
  'switch-to-revision-4',
  types,
  (log) => {
    const queue = log.create(DistributedJobQueue)
    const rateLimit = { max: 3, duration: 1_234 }
    log.send(queue, startWorker(1, 2))
    log.send(queue, new jobs.Add(range(30).map((number) => input({ group: number < 20 ? 'large' : 'small' }))))
    log.send(queue, new retired.ConfigureWithTurns({ change: { groupConcurrency: 3 }, fairGroups: true }))
    log.trySend(queue, new jobs.ChangeSettings({ isPaused: true }))
    log.takeSnapshot()

    log.activate(4)
    const added = { unknown: { field: countField, rule: 'openRecords' } } as const
    const LaterSettings = defineCommand('changeSettings', openInput(firstSettingsChangeField, added), noResult)
    const changes = [
      new LaterSettings({ isPaused: true, unknown: 1 }),
      new jobs.ChangeSettings({ groupRateLimit: rateLimit }),
      new ChangeGroup({ group: 'small', isPaused: true, concurrency: 1 }),
      new jobs.ChangeSettings({ fairGroups: false, completedCount: 3 }),
      new ChangeGroup({ group: 'small', isPaused: false, rateLimit }),
      new jobs.ChangeSettings({ fairGroups: true }),
      new retired.Configure({ groupRateLimit: noRateLimit }),
    ]
    for (const change of changes) {
      log.trySend(queue, change)
      finishActiveJobs(log, queue, 'completed')
      log.advance(500)
      log.takeSnapshot()
    }
  },
  3,
)

describeReplay(
  url,
  'switch-to-revision-2',
  types,
  (log) => {
    const queue = log.create(DistributedJobQueue)
    log.send(queue, startWorker(1))
    log.send(queue, new jobs.Add([input({ maxAttempts: 1 }), input({}, { delay: 50 }), input({}, { delay: 500 })]))
    finishActiveJobs(log, queue, 'failed')
    log.advance(100)
    log.takeSnapshot()

    log.activate(2)
    log.takeSnapshot()
    for (const skew of [-1, 1, 1_000, 1_001])
      log.send(queue, new jobs.Add([input({}, { delay: 70, runAt: endOfDelay(log.timeOfDay + skew, 70) })]))
    for (let round = 0; round < 7; round++) {
      log.advance(300)
      finishActiveJobs(log, queue, 'completed')
    }
    log.advance(31 * day)
  },
  1,
)

/** Keys and starts from before the switch meet downtime and changed limits after it. */
function switchToRevision3(log: Recorder): void {
  const queue = log.create(DistributedJobQueue)
  const addJobs = (): void => {
    log.send(queue, new jobs.Add(range(6).map((n) => input({ group: 'a', key: `key ${n}`, keyTtl: 7_001 }))))
    finishActiveJobs(log, queue, 'completed')
  }
  log.send(queue, startWorker(10))
  log.send(queue, new retired.Configure({ rateLimit: { max: 5, duration: 3_001 }, groupRateLimit: { max: 3, duration: 9_001 } }))
  addJobs()
  log.switchOffFor(1_001)
  log.takeSnapshot()

  log.activate(3)
  for (const duration of [20_003, 53, 4_001]) {
    log.switchOffFor(2_003)
    log.send(queue, new retired.Configure({ rateLimit: { max: 5, duration }, groupRateLimit: { max: 3, duration } }))
    log.send(queue, new retired.ConfigureGroup({ group: 'a', rateLimit: { max: duration % 3, duration: 2 * duration } }))
    log.advance(1_501)
    addJobs()
    log.takeSnapshot()
  }
  log.advance(hour)
}

describeReplay(url, 'switch-from-1-to-3', types, switchToRevision3, 1)
describeReplay(url, 'switch-from-2-to-3', types, switchToRevision3, 2)

describeReplay(url, 'tenants', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  const inGroup = (group: string, count: number, others: Partial<JobInput> = {}): JobInput[] =>
    range(count).map(() => input({ group, maxAttempts: 20, backoffDelay: hour, backoffMaxDelay: hour }, others))
  const selectors = (state: JobState): jobs.JobSelector[] => listJobs(log, queue, state).map(({ id }) => byId(id))

  log.send(queue, new retired.ConfigureGroup({ group: 'large', isPaused: true }))
  log.send(queue, new retired.ConfigureGroup({ group: 'a', concurrency: 2, rateLimit: { max: 7, duration: 1_234 } }))
  log.send(queue, new jobs.Add([...inGroup('a', 3), ...inGroup('large', 201)]))
  log.send(queue, new jobs.Add(inGroup('b', 1, { delay: day, steps: [{ name: 'sleep', value: 'v', next: '' }] })))
  log.send(queue, startWorker(1, 3))

  for (let round = 0; round < 22; round++) {
    log.setOverQuota(round === 4)
    for (const { id, token } of listJobs(log, queue, 'active'))
      log.send(queue, new workers.Finish(report({ id, token, outcome: 'failed', error: `E\n{"message":"${'m'.repeat(199)}"}` })))
    log.setOverQuota(false)
    log.send(queue, new selections.PromoteJobs([...selectors('retrying'), ...selectors('delayed')]))
    log.advance(311)
  }

  log.send(queue, new retired.ConfigureGroup({ group: 'large', isPaused: false }))
  log.takeSnapshot()
  log.advance(1)

  for (const state of ['active', 'waiting', 'failed'] as const)
    for (const selector of selectors(state).slice(0, 2))
      log.send(queue, new RestoreJob({ stored: log.ask(queue, new retired.ReadJob(selector))!, keyTtl: 77 }))
  log.send(queue, new RestoreKey({ key: 'k', keyTtl: 77 }))

  const location = { origin: 1, number: 1, scope: 'machine', process: '7' }
  log.send(queue, new LocateWorker(location))
  log.send(queue, new LocateWorker({ ...location, number: 2, process: '8' }))
  log.takeSnapshot()
  for (const process of ['8', '7']) log.send(queue, new ReleaseWorker({ ...location, process }))
  log.advance(1)

  log.send(queue, new selections.RetryJobs(selectors('failed')))
  log.send(queue, new selections.CancelJobs(selectors('waiting')))
  log.send(queue, new selections.RemoveJobs(selectors('cancelled')))
  log.advance(2_000)
})

describeReplay(url, 'trimmed-histories', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  const steps = range(50).map((number) => ({ name: `s${number}`, value: 'v', next: '' }))
  for (let count = 0; count < 200; count++) {
    log.send(queue, new jobs.Add([input({}, { steps })]))
    log.send(queue, new jobs.Cancel(byId(listJobs(log, queue, 'waiting')[0]!.id)))
  }

  for (const maxBytes of [3_000_000, 100_000]) {
    log.send(queue, new TrimHistories({ maxBytes }))
    log.advance(10)
  }
})

describeReplay(url, 'result-limits', types, (log) => {
  const queue = log.create(DistributedJobQueue)
  log.send(queue, startWorker(1))

  for (const [request, length] of [65_536, 65_537, 917_503, 1].entries()) {
    log.send(queue, new jobs.Add([input()]))
    const { id, token } = listJobs(log, queue, 'active')[0]!
    log.send(queue, new jobs.AwaitEnd({ request, id }))
    log.send(queue, new workers.FinishWithLargeResult(report({ id, token, result: 'r'.repeat(length) })))
  }
  log.takeSnapshot()

  log.setOverQuota(true)
  log.advance(2_000)
  log.send(queue, new jobs.Withdraw(1))
  for (const millis of [297_999, 1]) log.advance(millis)
})

describeReplay(url, 'clock-steps', types, (log) => {
  for (const [every, limit] of [
    [7_000, 60_000],
    [hour, hour],
    [day, 3 * hour],
  ] as const) {
    for (const excess of [0, 1_000]) {
      const queue = log.create(DistributedJobQueue)
      log.send(queue, new SetSchedule(schedule('s', { every })))
      log.advance(every - (log.timeOfDay % every))
      log.setTimeOfDay(log.timeOfDay - limit - excess)
      log.advance(10)
      log.takeSnapshot()
      log.send(queue, new Unschedule('s'))
    }
  }
})

describeReplay(
  url,
  'causes',
  types,
  (log) => {
    const queue = log.create(DistributedJobQueue)
    log.send(queue, startWorker(1))
    log.send(queue, new jobs.Add([input({ maxAttempts: 9, backoffDelay: 0 })]))

    const fail = (message: string): void => {
      const { id, token } = listJobs(log, queue, 'active')[0]!
      const cause = { name: 'Error', code: 'E', message, cause: { name: 'Root', message } }
      log.send(
        queue,
        new workers.Finish(report({ id, token, outcome: 'failed', error: `Error\n${JSON.stringify({ message, cause })}` })),
      )
    }

    fail('before the switch')
    log.activate(3)
    for (const message of ['one\ntwo', 'x'.repeat(300), '😀'.repeat(300)]) fail(message)
    log.takeSnapshot()
  },
  2,
)

function workflowCommands(log: Recorder, queue: number): Command<unknown>[] {
  const { random } = log
  const pickFrom = (state: JobState) => random.pick([...listJobs(log, queue, state).slice(-3), { id: 1, token: 1 }])
  const { id, token } = pickFrom('active')
  const step = { id, token, step: String(random.integer(6)) }
  const name = random.pick(['m', 'n'])
  const target = pickFrom(random.pick(['delayed', 'delayed', 'waiting', 'active'] as const))

  return [
    new flows.SendMessage({ job: byId(target.id), message: { name, body: 'b' }, key: random.pick(['', 'k']) }),
    new flows.AwaitMessage({ ...step, names: [name], timeout: random.pick([undefined, 0, 150]) }),
    new flows.AddChildren({ ...step, value: 'v', inputs: [pickJob(log), pickJob(log)], following: 0 }),
    new flows.AwaitChildren(step),
    new workers.Finish(report({ id, token, outcome: 'snoozed' })),
    new retired.ConfigureWithTurns({ change: {}, fairGroups: random.chance(0.7) }),
  ]
}

describeReplay(url, 'workflows', types, async (log) => {
  for (let round = 0; round < 4; round++)
    await log.sendRandomly(DistributedJobQueue, 400, (queue) => [...queueCommands(log, queue), ...workflowCommands(log, queue)])
})

describeReplay(
  url,
  'children',
  types,
  (log) => {
    const queue = log.create(DistributedJobQueue)
    const attemptOf = (name: string): workers.AttemptId => {
      const { id, token } = listJobs(log, queue, 'active').find(({ spec }) => spec.name === name)!
      return { id, token }
    }
    const finish = (name: string, outcome: workers.AttemptOutcome): unknown =>
      log.send(queue, new workers.Finish(report({ ...attemptOf(name), outcome })))
    const wait = (step: string, timeout?: number): unknown =>
      log.send(queue, new AwaitChildrenUntil({ ...attemptOf('parent'), step, timeout }))
    const store = (name: string): unknown =>
      log.send(queue, new workers.SaveSteps({ ...attemptOf('parent'), steps: [{ name, value: 'v', next: '' }] }))
    const retryAll = (): unknown =>
      log.send(queue, new selections.RetryJobs(listJobs(log, queue, 'failed').map(({ id }) => byId(id))))

    log.send(queue, startWorker(1, 9))
    log.send(queue, new jobs.Add([input({ name: 'parent', group: 'g', priority: 3 })]))
    log.takeSnapshot()
    log.activate(4)

    const inputs = [input({ name: 'a' }), input({ name: 'b' }), input({ name: 'c' })]
    const inherits = inputs.map((_, index) => ({ group: index > 0, priority: index < 2 }))
    log.send(queue, new AddInheritingChildren({ ...attemptOf('parent'), step: 'add', value: '', inputs, following: 0, inherits }))
    finish('a', 'unrecoverable')
    wait('first', 50)
    finish('parent', 'snoozed')
    log.takeSnapshot()
    log.advance(50)

    wait('first', 50)
    store('first')
    finish('parent', 'unrecoverable')
    retryAll()
    log.takeSnapshot()

    log.setOverQuota(true)
    log.send(queue, new workers.FinishWithSmallResult(report({ ...attemptOf('b'), result: 'r'.repeat(256) })))
    log.setOverQuota(false)
    finish('a', 'unrecoverable')
    wait('first', 0)
    for (const step of ['first', 'acted']) store(step)
    finish('c', 'unrecoverable')
    retryAll()
    log.takeSnapshot()

    log.send(queue, new jobs.Cancel(byId(attemptOf('parent').id)))
    finish('parent', 'stopped')
    log.advance(5)
  },
  3,
)

describeReplay(
  url,
  'workflow-limits',
  types,
  (log) => {
    const queue = log.create(DistributedJobQueue)
    log.send(queue, startWorker(1))
    log.send(queue, new jobs.Add([input()]))
    const { id, token } = listJobs(log, queue, 'active')[0]!
    const stored = log.ask(queue, new retired.ReadJob(byId(id)))!
    log.takeSnapshot()
    log.activate(3)

    const send = (body: string, key: string): unknown =>
      log.trySend(queue, new flows.SendMessage({ job: byId(id), message: { name: 'm', body }, key }))
    for (const length of [65_537, 65_536]) send('b'.repeat(length), '')
    for (const number of range(1_000)) send('b', number < 20 ? String(number) : '')
    for (const count of [21, 20])
      log.trySend(queue, new flows.AwaitMessage({ id, token, step: 'm', names: range(count).map(String), timeout: 7 }))

    const inputs = range(700).map(() => input({ group: 'g' }))
    for (const following of [199_301, 199_300])
      log.trySend(queue, new flows.AddChildren({ id, token, step: 'add', value: '', inputs, following }))
    log.send(queue, new jobs.Cancel(byId(id)))
    finishActiveJobs(log, queue, 'stopped')
    log.takeSnapshot()
    log.advance(5)
    log.send(queue, new jobs.Remove(byId(id)))

    log.send(queue, new ReserveIds(2))
    log.send(queue, new RestoreLink({ number: 1, message: { name: 'm', body: 'b' }, parentage: { parent: 0, index: 0 } }))
    log.takeSnapshot()
    log.send(queue, new RestoreLinkedJob({ stored, keyTtl: 0, number: 1, hadKeyLast: false }))
    log.send(queue, new EndRestore())
  },
  2,
)
