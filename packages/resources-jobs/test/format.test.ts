// @module-tag lengthy
import type { Operation } from '@copycat/protocol'
import type { FilledMachine } from '@copycat/resource-manager/conformance'
import { describeFormats } from '@copycat/resource-manager/test/format'
import * as children from '../src/formats/child-operations.ts'
import { ChangeGroup } from '../src/formats/group-operations.ts'
import type { JobRecord } from '../src/formats/job-records.ts'
import * as jobs from '../src/formats/operations.ts'
import { ReadSchedule, RunSchedules, SetSchedule, Unschedule } from '../src/formats/schedule-operations.ts'
import { LocateWorker, ReleaseWorker } from '../src/formats/process-operations.ts'
import {
  EndRestore,
  ReserveIds,
  RestoreDetail,
  RestoreJob,
  RestoreKey,
  RestoreLink,
  RestoreLinkedJob,
} from '../src/formats/restore-operations.ts'
import * as retired from '../src/formats/retired/operations.ts'
import * as selections from '../src/formats/selection-operations.ts'
import { firstSettings } from '../src/formats/settings.ts'
import * as steps from '../src/formats/step-operations.ts'
import { TrimHistories } from '../src/formats/trim-operations.ts'
import * as views from '../src/formats/views.ts'
import * as workers from '../src/formats/worker-operations.ts'
import * as flows from '../src/formats/workflow-operations.ts'
import { JobQueueStateMachine } from '../src/server/job-queue-state-machine.ts'
import { byId, input, page, report, schedule, startWorker } from './samples.ts'

const attempt = { id: 300, token: 301 }
const workerName = { origin: 1, number: 2 }
const step = { name: 'sé', value: 'v\xff', next: 'n' }

const full = input(
  { name: 'n', key: 'ké', keyTtl: 5, group: 'g', priority: -2, attemptTimeout: 7, atMostOnce: true, traceContext: 't' },
  { delay: 6, runAt: 8, replaces: true, steps: [step] },
)

const rateLimit = { max: 5, duration: 1_000 }

const spec = { ...full.spec, schedule: 's', scheduledAt: 9 }

const job: JobRecord = {
  ...attempt,
  ...{ spec, addedAt: 1, state: 'active', position: 2, since: 3, place: 4, attempts: 5, interruptions: 6, worker: 7 },
  ...{ stop: 'cancel', keepsGroup: true, due: 8, stepBytes: 9, error: 'e', output: 'o' },
}

const stored = { job, steps: [step], session: 10 }
const detailed = { ...stored, failures: [{ attempt: 1, startedAt: 2, duration: 3, session: 4, error: 'é' }] }
const conditions = { name: 'n', group: 'g', enteredBy: 300, text: 'é' }

const notedStep = { ...step, note: { kind: 'children', startedAt: 1, endedAt: 300, attempts: 2, isParallel: true } } as const
const stepId = { ...attempt, step: 'sé' }
const message = { name: 'né', body: 'b\xff' }
const wait = { kind: 'children', step: 'sé', names: ['n'], since: 1, deadline: 2, token: 3, isParked: true } as const
const child = { id: 300, key: 'ké', group: 'g', state: 'duplicate', error: 'é', output: 'o\xff' } as const
const counts = { total: 300, completed: 1, failed: 2, cancelled: 3, duplicate: 4 }
const lastWait = {
  step: 'sé',
  since: 7,
  isClosed: true,
  position: 1,
  before: { sealed: 2, timeout: 3 },
  deadline: 4,
  token: 300,
  isParentRetried: true,
  isStale: false,
}
const linked = { ...detailed, wait, parent: 300, children: counts, unread: 2 }

const operations = {
  add: new jobs.Add([input(), input({ priority: 300 }), full]),
  work: startWorker(1, 300),
  workByName: new workers.StartNamedWorker({ ...startWorker(1, 300).input, names: ['a', 'é'] }),
  stopWorker: new workers.StopWorker({ ...workerName, stage: 'closed' }),
  finish: new workers.Finish(report({ ...attempt, outcome: 'unrecoverable', delay: 5, error: 'é' })),
  finishWithResult: new workers.FinishWithResult(report({ ...attempt, result: 'r\xff' })),
  finishWithLargeResult: new workers.FinishWithLargeResult(report({ ...attempt, result: 'r\xff' })),
  progress: new workers.UpdateProgress({ ...attempt, progress: 'p' }),
  step: new workers.SaveSteps({ ...attempt, steps: [step] }),
  cancel: new jobs.Cancel({ id: 0, key: 'k', position: 2 }),
  requeue: new jobs.Requeue(byId(300)),
  retry: new jobs.Retry(byId(300)),
  remove: new jobs.Remove(byId(300)),
  configure: new retired.Configure({ isPaused: true, globalConcurrency: 5, groupRateLimit: rateLimit, completedCount: 0 }),
  awaitEnd: new jobs.AwaitEnd({ request: 1, id: 300 }),
  withdraw: new jobs.Withdraw(1),
  trimHistories: new TrimHistories({ maxBytes: 300 }),
  wake: new jobs.Wake(),
  wakeAtDate: new jobs.WakeAtDate(),
  get: new retired.GetJob(byId(300)),
  result: new jobs.ReadResult(300),
  findKey: new jobs.FindKey('k'),
  list: new retired.ListJobs({ ...page('failed'), after: 300, reverse: true }),
  counts: new retired.CountJobs(),
  settings: new retired.ReadSettings(),
  isActive: new workers.IsActive(attempt),
  assignment: new workers.ReadAssignment(attempt),
  attempts: new workers.ReadAttempts(workerName),
  schedule: new SetSchedule(schedule('s')),
  unschedule: new Unschedule('s'),
  runSchedules: new RunSchedules(),
  getSchedule: new ReadSchedule('s'),
  schedules: new retired.ListSchedules('s'),
  cancelJobs: new selections.CancelJobs([byId(300), { id: 1, key: '', position: 2 }]),
  promoteJobs: new selections.PromoteJobs([byId(300)]),
  retryJobs: new selections.RetryJobs([byId(300)]),
  removeJobs: new selections.RemoveJobs([byId(300)]),
  job: new retired.ReadJob(byId(300)),
  find: new retired.FindJobs({ ...page('failed'), ...conditions }),
  restoreJob: new RestoreJob({ stored: detailed, keyTtl: 300 }),
  restoreKey: new RestoreKey({ key: 'ké', keyTtl: 300 }),
  configureGroup: new retired.ConfigureGroup({ group: 'g', isPaused: true, concurrency: 2, rateLimit }),
  locateWorker: new LocateWorker({ ...workerName, scope: 'sé', process: 'p' }),
  releaseWorker: new ReleaseWorker({ ...workerName, scope: 'sé', process: 'p' }),
  groupCounts: new retired.CountGroup('g'),
  findGroups: new retired.FindGroups({ kind: 'behind', after: 'g', limit: 300 }),
  groups: new retired.ListGroups({ after: 'g', limit: 300 }),
  configureWithTurns: new retired.ConfigureWithTurns({ change: { groupConcurrency: 5 }, fairGroups: true }),
  settingsWithTurns: new retired.ReadSettingsWithTurns(),
  send: new flows.SendMessage({ job: byId(300), message, key: 'ké' }),
  deliver: new flows.DeliverMessage({ job: byId(300), message, key: 'ké', step: 'sé', dueAt: 300, traceContext: 't' }),
  awaitMessage: new flows.AwaitMessage({ ...stepId, names: ['a', 'é'], timeout: 300 }),
  awaitChildren: new flows.AwaitChildren(stepId),
  addChildren: new flows.AddChildren({ ...stepId, value: 'v\xff', inputs: [full], following: 300 }),
  children: new flows.ReadChildren({ ...attempt, from: 1, to: 300 }),
  linkedJob: new retired.ReadLinkedJob(byId(300)),
  findLinked: new retired.FindLinkedJobs({ ...page('failed'), ...conditions }),
  countsWithWaits: new retired.CountWithWaits('g'),
  reserveIds: new ReserveIds(300),
  endRestore: new EndRestore(),
  restoreLink: new RestoreLink({
    ...{ number: 300, message, messageKey: 'ké', unread: 2, wait, parentage: { parent: 1, index: 2 } },
    ...{ family: { ...counts, sealed: 5, isReleased: true }, child: { index: 3, child } },
  }),
  'restoreDetail, of a message': new RestoreDetail({
    number: 300,
    message: { ...message, step: 'sé', sentAt: 300, add: 2, key: 'ké' },
    messageAdd: full,
  }),
  restoreLinkedJob: new RestoreLinkedJob({ stored: detailed, keyTtl: 300, number: 2, hadKeyLast: true }),
  recordSteps: new steps.RecordSteps({
    ...{ ...attempt, steps: [{ ...step, kind: 'withdrawCleanup', duration: 300 }], failed: [{ name: 'fé', duration: 2 }] },
    ...{ seenCount: 3, believesLast: true, culprit: 'cé', cleanup: spec, withdrawn: 'wé', backoff: 700, isParallel: true },
  }),
  readSteps: new steps.ReadSteps({ ...attempt, from: 2 }),
  'readSteps, after cached ones': new steps.ReadSteps({ ...attempt, from: 2, edition: 300 }),
  restart: new steps.Restart({ ...attempt, data: 'd\xff' }),
  retryFrom: new steps.RetryFrom({ id: 300, step: 'sé' }),
  endWait: new flows.EndWait({ ...stepId, names: ['a', 'é'], timeout: 300 }),
  'restoreDetail, of a workflow': new RestoreDetail({
    ...{
      number: 300,
      steps: { first: 1, steps: [notedStep] },
      restarts: 2,
      undone: 3,
      keptMessage: { ...message, sentAt: 300 },
      isHistoryLost: true,
    },
    ...{ storedCleanup: { step: 'sé', spec }, addedCleanup: { id: 300, origin: 4, step: 'sé', key: 'ké', hasEnded: true } },
  }),
  'restoreDetail, of attempts': new RestoreDetail({
    number: 300,
    tally: { earlier: 1, spared: 2, floor: 3, token: 300, pending: 4, steps: 5, culprit: 'cé', culpritToken: 6, backoff: 7 },
    failedStep: { name: 'fé', failures: 2, since: 3, token: 300 },
  }),
  changeSettings: new jobs.ChangeSettings({ isPaused: true, groupRateLimit: rateLimit, completedCount: 0, fairGroups: true }),
  changeGroup: new ChangeGroup({ group: 'g', isPaused: true, concurrency: 2, rateLimit }),
  viewJob: new views.ViewJob(byId(300)),
  viewJobs: new views.ViewJobs({ ...page('failed'), ...conditions }),
  'viewJob, with a window': new views.ViewJob({ ...byId(300), steps: { before: 301, limit: 100 } }),
  'viewJobs, of a kind': new views.ViewJobs({
    ...page('delayed'),
    ...conditions,
    only: 'awaitingChildren',
    steps: { before: 0, limit: 1 },
  }),
  'viewJobs, by id': new views.ViewJobs({ ...page('waiting'), ...conditions, hasAnyState: true, parent: 300 }),
  viewCounts: new views.ViewCounts({ group: 'g' }),
  viewGroups: new views.ViewGroups({ only: 'behind', after: 'g', limit: 300 }),
  viewSettings: new views.ViewSettings({}),
  viewSchedules: new views.ViewSchedules({ after: 's' }),
  finishWithSmallResult: new workers.FinishWithSmallResult(report({ ...attempt, result: 'r\xff' })),
  'addInheritingChildren, beside a step': new children.AddInheritingChildren({
    ...{ ...stepId, value: 'v', inputs: [], following: 0 },
    ...{ inherits: [], isParallel: true },
  }),
  addInheritingChildren: new children.AddInheritingChildren({
    ...stepId,
    value: 'v\xff',
    inputs: [full],
    following: 300,
    inherits: [{ group: true, priority: false }],
  }),
  awaitChildrenUntil: new children.AwaitChildrenUntil({ ...stepId, timeout: 300 }),
  childrenAt: new children.ReadChildrenAt({ ...attempt, from: 1, to: 300, timeoutNumber: 2 }),
  'restoreDetail, of a family': new RestoreDetail({
    number: 300,
    family: { timeouts: 2, toldTimeout: 1, lastWait },
    parentage: { inheritsGroup: true, isWrittenOff: false },
    childEnd: { index: 3, timeouts: 1 },
  }),
}

const state = { next: 1, through: 2, lastScheduledAt: 5, lastJob: 6, skipped: 7, skippingSince: 8 }
const byState = { waiting: 1, delayed: 2, retrying: 11, active: 3, completed: 4, failed: 5, cancelled: 6 }
const plainCounts = { ...byState, dropped: 7, workers: 8, abandoned: 9, oldestWaitingAge: 10, isPaused: true }
const allCounts = { ...plainCounts, awaitingMessage: 1, awaitingChildren: 2, oldestAwaitingAge: 3 }
const group = {
  name: 'g',
  ...byState,
  oldestAge: 7,
  oldestWaitingAge: 8,
  settings: { isPaused: true, concurrency: 2, rateLimit },
}

const results: Readonly<Record<string, readonly [operation: Operation<unknown>, result: unknown]>> = {
  add: [operations.add, [{ id: 300, isNew: true }]],
  finish: [operations.finish, 'stale'],
  awaitEnd: [operations.awaitEnd, { state: 'completed', error: 'e', output: 'r' }],
  'awaitEnd, of a job that has not ended': [operations.awaitEnd, undefined],
  get: [operations.get, stored],
  result: [operations.result, 'r\xff'],
  endWait: [operations.endWait, { status: 'done', body: 'b\xff', traceContext: 't' }],
  findKey: [operations.findKey, 300],
  list: [operations.list, { jobs: [stored], hasMore: true, timeOfDay: 300 }],
  counts: [operations.counts, plainCounts],
  settings: [operations.settings, { ...firstSettings, rateLimit }],
  assignment: [operations.assignment, { attempt: 2, timeOfDay: 4, addedAt: 3, spec, steps: [step] }],
  attempts: [operations.attempts, [{ ...attempt, stop: 'timeout' }]],
  promoteJobs: [operations.promoteJobs, [true, false]],
  locateWorker: [operations.locateWorker, [operations.locateWorker.input]],
  job: [operations.job, detailed],
  find: [operations.find, { jobs: [detailed], next: 300 }],
  groups: [operations.groups, { groups: [group], hasMore: true }],
  settingsWithTurns: [operations.settingsWithTurns, { settings: firstSettings, fairGroups: true }],
  send: [operations.send, { id: 300, isNew: true }],
  deliver: [operations.deliver, { id: 300, isNew: true }],
  awaitMessage: [operations.awaitMessage, { status: 'pending', body: 'b\xff' }],
  awaitChildren: [operations.awaitChildren, { status: 'lost', counts }],
  children: [operations.children, [child]],
  linkedJob: [operations.linkedJob, linked],
  findLinked: [operations.findLinked, { jobs: [linked], next: 300 }],
  countsWithWaits: [operations.countsWithWaits, allCounts],
  getSchedule: [operations.getSchedule, { spec: schedule('s'), timeOfDay: 300 }],
  schedules: [operations.schedules, [{ spec: schedule('s'), state }]],
  viewJob: [operations.viewJob, linked],
  'viewJob, with a window': [operations.viewJob, { ...linked, firstStep: 300, isLeftBehind: true }],
  'viewJob, with restarted attempts': [operations.viewJob, { ...linked, attempts: { total: 300, counted: 2 } }],
  'viewJob, with a story': [
    operations.viewJob,
    {
      ...linked,
      steps: [notedStep],
      story: {
        ...{ stepCount: 300, restarts: 1, failedStep: 'fé', isHistoryLost: true, messages: [message] },
        ...{ cleanups: [{ step: 'sé', id: 2 }], cleanupOf: 3 },
      },
    },
  ],
  readSteps: [
    operations.readSteps,
    {
      ...{ steps: [notedStep], count: 300, restarts: 1, reached: 'ré' },
      assignment: { attempt: 2, timeOfDay: 4, addedAt: 3, spec, steps: [] },
    },
  ],
  'readSteps, of a retry': [operations.readSteps, { steps: [], count: 300, restarts: 1, retried: ['ré'] }],
  'readSteps, with an edition': [operations.readSteps, { steps: [], count: 300, restarts: 1, edition: 2 }],
  'viewJob, after its failed step': [operations.viewJob, { ...linked, firstStep: 300, isFailedStepEarlier: true }],
  recordSteps: [operations.recordSteps, { attempt: 1, maxAttempts: 300, spared: 2, failures: [3] }],
  viewJobs: [operations.viewJobs, { jobs: [linked], next: 300, timeOfDay: 301 }],
  viewCounts: [operations.viewCounts, allCounts],
  viewGroups: [operations.viewGroups, { groups: [group], hasMore: true }],
  viewSettings: [operations.viewSettings, { ...firstSettings, rateLimit, fairGroups: true }],
  awaitChildrenUntil: [operations.awaitChildrenUntil, { status: 'done', counts, timeoutNumber: 2 }],
  childrenAt: [operations.childrenAt, [child]],
  'viewJobs, with a child': [
    operations.viewJobs,
    { jobs: [{ ...linked, isWrittenOff: true }], next: 300, timeOfDay: 301, hasChildren: true },
  ],
  viewSchedules: [operations.viewSchedules, [{ spec: schedule('s'), state }]],
}

const aQueue: FilledMachine = {
  create: () => new JobQueueStateMachine(),
  fill: (tester, [one, other]) => {
    one.submit(new retired.Configure({ groupConcurrency: 2, rateLimit, groupRateLimit: rateLimit }))
    const [first] = one.submit(new jobs.Add([input({ key: 'k', keyTtl: 50 })]))
    const [next] = one.submit(new jobs.Add(Array.from({ length: 3 }, () => input({ group: 'g', attemptTimeout: 70 }))))

    one.submit(new jobs.Add([input({ priority: -1 }, { delay: 90, steps: [step] })]))
    other.submit(startWorker(1))
    other.submit(new workers.FinishWithResult(report({ id: first!.id, token: tester.index, result: 'r' })))

    one.submit(new jobs.AwaitEnd({ request: 1, id: next!.id }))
    one.submit(new SetSchedule(schedule('s')))
    one.submit(new retired.Configure({ isPaused: true }))
    one.submit(new workers.StartWorker({ ...startWorker(2).input, abandoned: 1 }))
    other.submit(new workers.StopWorker({ origin: 1, number: 1, stage: 'interrupted' }))
  },
}

describeFormats(import.meta.url, { operations, results, machines: { 'a job queue': aQueue } })
