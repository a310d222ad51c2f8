// @module-tag lengthy
import { describeFormats } from '@copycat/resource-manager/test/format'
import type { FilledMachine } from '@copycat/resource-manager/conformance'
import { EndSubscriptions, Resume, Subscribe, Unsubscribe } from '@copycat/resource-manager/testing'
import * as commands from '../src/formats/commands.ts'
import * as queries from '../src/formats/queries.ts'
import { blankJob, type StoredJob } from '../src/formats/records.ts'
import * as work from '../src/formats/worker-commands.ts'
import { BullMQStateMachine } from '../src/server/state-machine.ts'
import { at, childOf, fetch, fetchOne, newJob, parentJob, report, rule, upsert } from './samples.ts'

const one = { ...at, id: 'é' }
const child = childOf('p', { id: 'c', delay: 1, priority: 2, schedulerId: 's', deduplicationId: 'd', onFailure: 'failParent' })
const counts = { serial: 3, score: 4, order: 5, attemptsMade: 6, attemptsStarted: 7, stalledCounter: 8, logStart: 9, logEnd: 10 }
const texts = { processedBy: 'w', token: 't', progress: '1', returnValue: '2', failedReason: 'f', stacktrace: '[]' }
const times = { wideTexts: 14, processedOn: 11, finishedOn: 12, lockEnd: 13 }
const job: StoredJob = { ...blankJob, ...child.definition, ...counts, ...texts, ...times, state: 'active', deferredFailure: 'x' }
const scheduler = { id: 's', name: 'n', data: '1', template: '2', repeat: '3', every: 4, next: 5, offset: 6, iterationCount: 7 }
const cursor = { after: 'a', through: 'b', removed: 3 }
const worker = fetch({ workerName: 'w', max: 2, duration: 3, worker: 1 })
const numbers = { retention: { count: 1, age: 2, limit: 3 }, attempts: 4, maxDataPoints: 5, delay: 6 }
const output = { returnValue: '2', failedReason: 'f', stacktrace: '[]', child: { queue: 'q', id: 'c' } }
const restored = { successor: newJob(), attachment: { key: 'k', value: 'v' }, deduplication: { id: 'd', jobId: 'j', ttl: 1 } }

const operations = {
  add: new commands.Add({ ...at, jobs: [child, newJob({}, { lifo: true, deduplication: rule({ ttl: 1, replace: true }) })] }),
  moveToActive: new work.MoveToActive({ ...at, fetch: worker, count: 5, running: 6 }),
  moveFromActive: new work.MoveFromActive({ ...at, ...report('1', { to: 'retry', lifo: true, ...numbers, fetch: worker }) }),
  moveFromActiveWithOutput: new work.MoveFromActiveWithOutput({ ...at, ...report('1', output) }),
  extendLocks: new commands.ExtendLocks({ ...at, locks: [{ id: '1', token: 't' }], duration: 300 }),
  moveStalled: new commands.MoveStalled({ ...at, ids: ['1'], maxStalledCount: 2 }),
  moveToWait: new commands.MoveToWait({
    ...one,
    from: 'failed',
    lifo: false,
    resetAttemptsMade: true,
    resetAttemptsStarted: false,
  }),
  moveAllToWait: new commands.MoveAllToWait({ ...at, from: 'delayed', through: 1, count: 2 }),
  changeDelay: new commands.ChangeDelay({ ...one, delay: 1 }),
  changePriority: new commands.ChangePriority({ ...one, priority: 2, lifo: true }),
  updateData: new commands.UpdateData({ ...one, data: '1' }),
  updateProgress: new commands.UpdateProgress({ ...one, progress: '1' }),
  addLog: new commands.AddLog({ ...one, row: 'r', keep: 2 }),
  clearLogs: new commands.ClearLogs({ ...one, keep: 2 }),
  remove: new commands.Remove({ ...one, withChildren: true }),
  removeUnprocessedChildren: new commands.RemoveUnprocessedChildren(one),
  removeChildDependency: new commands.RemoveChildDependency(one),
  removeDeduplication: new commands.RemoveDeduplication({ ...one, jobId: '1' }),
  clean: new commands.Clean({ ...at, state: 'failed', olderThan: 1, limit: 2, cursor }),
  cleanMore: new commands.CleanMore({ ...at, state: 'waiting', olderThan: undefined, limit: 2, cursor }),
  obliterateMore: new commands.ObliterateMore({ ...at, force: false }),
  obliterate: new commands.Obliterate({ ...at, force: true }),
  pause: new commands.Pause({ ...at, isPaused: true }),
  setMeta: new commands.SetMeta({ ...at, fields: [{ name: 'max', value: '9' }] }),
  removeMeta: new commands.RemoveMeta({ ...at, names: ['max'] }),
  setRateLimit: new commands.SetRateLimit({ ...at, duration: 1 }),
  trimEvents: new commands.TrimEvents({ ...at, maxLength: 1 }),
  publishEvent: new commands.PublishEvent({ ...at, event: ['e', 'k', 'v'], maxLength: 100 }),
  upsertScheduler: new commands.UpsertScheduler({ ...at, ...upsert('s', { date: 1, priority: 2, offset: 3, startDate: 9_000 }) }),
  advanceScheduler: new commands.AdvanceScheduler({
    ...one,
    producerId: 'p',
    padding: ' ',
    date: 1,
    opts: '{}',
    priority: 2,
    lifo: true,
  }),
  removeScheduler: new commands.RemoveScheduler(one),
  connect: new commands.Connect({ ...at, request: 1, name: 'w' }),
  disconnect: new commands.Disconnect({ ...at, request: 1 }),
  restore: new commands.Restore({ ...at, job, scheduler, ...restored }),
  getJobs: new queries.GetJobs({ ...at, ids: ['1'] }),
  getState: new queries.GetState(one),
  getStatus: new queries.GetStatus(at),
  count: new queries.Count({ ...one, selections: [{ list: 'failed children', scores: { from: 1, to: 2 } }] }),
  getRange: new queries.GetRange({ ...one, list: 'log', start: 1, end: -2, isAscending: true, after: 'a' }),
  getStalled: new queries.GetStalled({ ...at, cursor: 'c' }),
  getDeduplication: new queries.GetDeduplication(one),
  getScheduler: new queries.GetScheduler(one),
  getMetrics: new queries.GetMetrics({ ...at, state: 'failed' }),
  getEvents: new queries.GetEvents({ ...at, from: 1 }),
  subscribe: new Subscribe({ id: 1, topic: 'topic' }),
  unsubscribe: new Unsubscribe(1),
  endSubscriptions: new EndSubscriptions(1),
  tick: new commands.Tick(),
  resume: new Resume(1),
}

const limiter = { limiterCount: 3, limiterTtl: 4 }

const samples = {
  add: [{ code: -5, id: '1' }],
  moveToActive: [{ job, limitedFor: 1, readyAt: 2 }],
  moveFromActive: { code: 1, next: { job: undefined, limitedFor: 1, readyAt: 2 } },
  extendLocks: ['1'],
  remove: -8,
  clean: { ids: ['1'], cursor },
  obliterate: 'hasActiveJobs',
  upsertScheduler: { code: 0, id: 'j', delay: 1 },
  advanceScheduler: { id: 'j', neededPadding: 2 },
  getJobs: [undefined, job],
  getState: 'waiting-children',
  getStatus: { meta: [], isPaused: true, isMaxed: false, readyAt: 1, ...limiter, isRemoving: true },
  count: [1, 300],
  getRange: { entries: [{ key: 'k', value: 'v' }], left: 1, total: 2 },
  getStalled: { ids: ['1'], cursor: 'c' },
  getScheduler: scheduler,
  getMetrics: { count: 1, previousDate: 2, previousCount: 3, points: '4,' },
  getEvents: { batches: [{ id: 1, count: 2, text: '1;a1;b' }], hasMore: true, latest: 3 },
} satisfies Partial<Record<keyof typeof operations, unknown>>

const results = Object.fromEntries(
  Object.entries(samples).map(([name, result]) => [name, [operations[name as keyof typeof samples], result] as const]),
)

const queues: FilledMachine = {
  create: () => new BullMQStateMachine(),
  fill: (_, [session]) => {
    const once = newJob({ id: 'once', deduplicationId: 'd' }, { deduplication: rule({ keepLastIfActive: true }) })
    const brief = newJob({ delay: 9, deduplicationId: 'e' }, { deduplication: rule({ ttl: 900 }) })
    const { setMeta, upsertScheduler, connect, subscribe } = operations
    for (const operation of [setMeta, upsertScheduler, connect, subscribe]) session.submit(operation)
    session.submit(new commands.Add({ ...at, jobs: [parentJob('p'), childOf('p', { id: 'c' }), once, brief] }))
    session.submit(new work.MoveToActive({ ...at, ...fetchOne(worker) }))

    const completion = report('c', { returnValue: '1', maxDataPoints: 5, fetch: worker })
    session.submit(new work.MoveFromActiveWithOutput({ ...at, ...completion }))
    session.submit(new work.MoveToActive({ ...at, ...fetchOne(worker) }))
    session.submit(new commands.Add({ ...at, jobs: [{ ...once, definition: { ...once.definition, id: 'next' } }] }))
    session.submit(new commands.AddLog({ ...at, id: 'p', row: 'r', keep: 0 }))
  },
}

describeFormats(import.meta.url, { operations, results, machines: { 'the queues of BullMQ': queues } })
