import { testStateMachine } from '@copycat/resource-manager/test/conformance'
import type { Operation } from '@copycat/protocol'
import { checkMalformedOperations, rawOperation, Resume, Subscribe } from '@copycat/resource-manager/testing'
import type { SeededRandom } from '@copycat/utils/testing'
import { describe, it } from 'vitest'
import * as commands from '../src/formats/commands.ts'
import * as queries from '../src/formats/queries.ts'
import { blankJob, failureRules, jobStates } from '../src/formats/records.ts'
import * as work from '../src/formats/worker-commands.ts'
import { BullMQStateMachine } from '../src/server/state-machine.ts'
import { at, childOf, fetch, fetchOne, loopToken, newJob, noRestoration, parentJob, report, rule, upsert } from './samples.ts'

const ids = ['a', 'b', 'c', 'd', '1', '2', '3']

function operation(random: SeededRandom, index: number): Operation<unknown> {
  const here = { queue: random.chance(0.9) ? at.queue : 'bull:other', now: at.now + 50 * index }
  const id = random.pick(ids)
  const other = random.pick(ids)

  const flag = (): boolean => random.chance(0.5)
  const job = { queue: here.queue, timestamp: here.now, delay: random.pick([0, 0, 0, 100]), priority: random.integer(2) }
  const next = fetch({ lockDuration: random.pick([1, 100_000, 100_000]), max: random.pick([0, 0, 2]), duration: 500, worker: 1 })
  const retention = random.pick([undefined, { count: random.integer(3), age: random.pick([undefined, 500]), limit: 5 }])
  const ending = { token: random.pick(['t', 't', '0']), retention, maxDataPoints: random.integer(2), delay: 100 }

  const child = childOf(other, { ...job, id, onFailure: random.pick(failureRules) })
  const deduplication = rule({ ttl: random.pick([0, 300]), extend: flag(), replace: flag(), keepLastIfActive: flag() })
  const requeueing = { lifo: flag(), resetAttemptsMade: flag(), resetAttemptsStarted: flag() }
  const from = random.pick(['delayed', 'failed', 'completed'] as const)

  return random.pick([
    // Adding jobs.
    new commands.Add({ ...here, jobs: [newJob({ ...job, id }), newJob(job)] }),
    new commands.Add({ ...here, jobs: [parentJob(other), child] }),
    new commands.Add({ ...here, jobs: [newJob({ ...job, id, deduplicationId: 'd' }, { deduplication })] }),
    // The commands of workers.
    new work.MoveToActive({ ...here, ...fetchOne(next) }),
    new work.MoveToActive({
      ...here,
      fetch: { ...next, token: random.pick(['t', loopToken(0)]) },
      count: 3,
      running: random.integer(3),
    }),
    new work.MoveFromActive({ ...here, ...report(id, { ...ending, to: random.pick(['completed', 'failed']) }) }),
    new work.MoveFromActive({ ...here, ...report(id, { ...ending, to: random.pick(work.destinations), fetch: next }) }),
    new work.MoveFromActiveWithOutput({ ...here, ...report(id, { ...ending, returnValue: '1', stacktrace: '[]' }) }),
    new work.MoveFromActiveWithOutput({
      ...here,
      ...report(id, { ...ending, to: random.pick(['failed', 'retry']), failedReason: 'r' }),
    }),
    new commands.ExtendLocks({ ...here, locks: ids.map((each) => ({ id: each, token: 't' })), duration: 500 }),
    // Rarer commands come in groups. This one moves jobs.
    random.pick([
      new commands.MoveStalled({ ...here, ids, maxStalledCount: 1 }),
      new commands.MoveToWait({ ...here, id, from, ...requeueing }),
      new commands.MoveAllToWait({ ...here, from, through: here.now, count: 2 }),
      new commands.ChangeDelay({ ...here, id, delay: 300 }),
      new commands.ChangePriority({ ...here, id, priority: random.integer(3), lifo: flag() }),
    ]),
    // Editing a job.
    random.pick([
      new commands.UpdateData({ ...here, id, data: '1' }),
      new commands.UpdateProgress({ ...here, id, progress: '2' }),
      new commands.AddLog({ ...here, id, row: 'r', keep: random.integer(3) }),
      new commands.ClearLogs({ ...here, id, keep: random.integer(2) }),
    ]),
    // Removals.
    random.pick([
      new commands.Remove({ ...here, id, withChildren: flag() }),
      new commands.RemoveUnprocessedChildren({ ...here, id }),
      new commands.RemoveChildDependency({ ...here, id }),
      new commands.RemoveDeduplication({ ...here, id: 'd', jobId: '' }),
      new commands.Clean({ ...here, state: random.pick(jobStates), olderThan: here.now, limit: 2, cursor: undefined }),
      new commands.Obliterate({ ...here, force: flag() }),
    ]),
    // Settings and events.
    random.pick([
      new commands.Pause({ ...here, isPaused: random.chance(0.3) }),
      new commands.SetMeta({ ...here, fields: [{ name: 'concurrency', value: random.pick(['2', 'x']) }] }),
      new commands.RemoveMeta({ ...here, names: ['concurrency'] }),
      new commands.SetRateLimit({ ...here, duration: random.pick([0, 100]) }),
      new commands.TrimEvents({ ...here, maxLength: 3 }),
      new commands.PublishEvent({ ...here, event: ['e'], maxLength: 20 }),
    ]),
    // Schedulers, connections and restores.
    random.pick([
      new commands.UpsertScheduler({ ...here, ...upsert('s', { every: random.pick([0, 1_000]), date: 9_000 }) }),
      new commands.AdvanceScheduler({ ...here, ...upsert('s', { date: 10_000 }), producerId: 'repeat:s:9000', padding: '' }),
      new commands.RemoveScheduler({ ...here, id: 's' }),
      new commands.Connect({ ...here, request: random.integer(2), name: 'w' }),
      new commands.Disconnect({ ...here, request: random.integer(2) }),
      new commands.Restore({
        ...here,
        ...noRestoration,
        job: { ...blankJob, ...child.definition, state: random.pick(jobStates) },
      }),
      new Subscribe({ id: random.integer(2), topic: '' }),
    ]),
  ])
}

const whole = { ...at, id: 'a', start: 0, end: -1, isAscending: true, after: undefined }

testStateMachine({
  test: { describe, it },
  create: () => new BullMQStateMachine(),
  operation,
  probes: [
    new queries.GetStatus(at),
    new queries.GetJobs({ ...at, ids }),
    new queries.GetEvents({ ...at, from: 0 }),
    ...([...jobStates, 'schedulers', 'clients', 'log'] as const).map((list) => new queries.GetRange({ ...whole, list })),
  ],
  logs: 3,
})

it('the queues reject hostile operations, and ignore those for things that do not exist', () => {
  const tooMany = Array.from({ length: 501 }, () => 'a')
  const elsewhere = { ...at, queue: 'bull:none' }

  // Job 1 is active, and job 2 is waiting.
  checkMalformedOperations({
    create: () => new BullMQStateMachine(),
    before: [new commands.Add({ ...at, jobs: [newJob(), newJob()] }), new work.MoveToActive({ ...at, ...fetchOne() })],
    refused: {
      'a timer': new Resume(0),
      'the other timer': new commands.Tick(),
      'bytes that end too early': rawOperation(new commands.Add({ ...at, jobs: [] }), 1, 113, 0, 1),
      'a separator in the name of a queue': rawOperation(new commands.Pause({ ...at, isPaused: true }), 1, 0, 0, 1),
      'too many jobs': new commands.Add({ ...at, jobs: Array.from({ length: 5_001 }, () => newJob()) }),
      'too many ids': new commands.MoveStalled({ ...at, ids: tooMany, maxStalledCount: 1 }),
      'a delay without end': new commands.Add({ ...at, jobs: [newJob({ delay: Number.MAX_SAFE_INTEGER })] }),
      'a child that may be replaced': new commands.Add({ ...at, jobs: [{ ...childOf('1'), deduplication: rule() }] }),
      'a result in a command that no quota refuses': new (class extends work.MoveFromActiveWithOutput {
        static override readonly operation = work.MoveFromActive.operation
      })({ ...at, ...report('1', { returnValue: '1' }) }),
    },
    noOps: [
      new work.MoveFromActive({ ...at, ...report('1', { token: 'other' }) }),
      new work.MoveFromActive({ ...at, ...report('2') }),
      new commands.ExtendLocks({ ...at, locks: [{ id: '1', token: 'other' }], duration: 9_000 }),
      new commands.MoveStalled({ ...at, ids: ['1', '2', '3'], maxStalledCount: 1 }),
      new commands.Remove({ ...at, id: '1', withChildren: true }),
      new commands.Add({ ...at, jobs: [childOf('none'), childOf('1', { id: '1' })] }),
      new work.MoveToActive({ ...elsewhere, ...fetchOne() }),
      new commands.SetRateLimit({ ...elsewhere, duration: 0 }),
      new commands.Obliterate({ ...elsewhere, force: true }),
      new commands.RemoveScheduler({ ...at, id: 's' }),
    ],
    probe: new queries.GetState({ ...at, id: '1' }),
  })
})
