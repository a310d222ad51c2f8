import { StateMachineTester } from '@copycat/executor/testing'
import { describe, expect, it } from 'vitest'
import * as jobs from '../../src/formats/operations.ts'
import * as retired from '../../src/formats/retired/operations.ts'
import { Finish, FinishWithResult } from '../../src/formats/worker-operations.ts'
import type { JobState } from '../../src/index.ts'
import { JobQueueStateMachine } from '../../src/server/job-queue-state-machine.ts'
import { byId, input, page, report, startWorker } from '../samples.ts'

function openQueue() {
  const tester = new StateMachineTester(new JobQueueStateMachine())
  const session = tester.register()
  const list = (state: JobState) => session.submit(new retired.ListJobs(page(state))).jobs.map(({ job }) => job)

  /** Adds a job, and ends its first attempt. The queue must have a free worker. */
  const run = (spec: Parameters<typeof input>[0], end: Parameters<typeof report>[0]): number => {
    const { id } = session.submit(new jobs.Add([input(spec)]))[0]!
    const { token } = session.submit(new retired.GetJob(byId(id)))!.job
    session.submit(new (end.result === undefined ? Finish : FinishWithResult)(report({ id, token, ...end })))
    return id
  }
  return { tester, session, list, run }
}

function restore(old: ReturnType<typeof openQueue>, millisSince: number = 0) {
  const copy = openQueue()
  for (const command of old.tester.machine.recreate(old.tester.time + millisSince, 2)) copy.session.submit(command)
  return copy
}

describe('a restored queue', () => {
  it('has its finished jobs with their errors, failed attempts and results, and can retry them', () => {
    const old = openQueue()
    old.session.submit(startWorker(1))
    old.run({ data: 'bill' }, { outcome: 'unrecoverable', error: 'BankError\n{"message":"down"}' })
    old.run({ data: 'paid' }, { result: 'receipt' })

    const { session, list } = restore(old)
    const { id } = list('failed')[0]!

    expect(list('completed')).toMatchObject([{ output: 'receipt' }])
    expect(session.submit(new retired.ReadJob(byId(id)))).toMatchObject({
      job: { attempts: 1 },
      failures: [{ error: 'BankError: down' }],
    })
    expect(session.submit(new jobs.Retry(byId(id)))).toBe(true)
    expect(list('waiting')).toMatchObject([{ spec: { data: 'bill' } }])
  })

  it('reserves keys for the rest of their time, also those of removed jobs', () => {
    const old = openQueue()
    old.session.submit(startWorker(1))
    old.run({ key: 'kept', keyTtl: 1_000 }, {})
    old.run({ key: 'expired', keyTtl: 300 }, {})
    old.session.submit(new jobs.Remove(byId(old.run({ key: 'removed', keyTtl: 1_000 }, {}))))

    const { tester, session } = restore(old, 400)
    const reserved = () => ['kept', 'expired', 'removed'].filter((key) => session.submit(new jobs.FindKey(key)) !== 0)

    tester.advance(599)
    expect(reserved()).toEqual(['kept', 'removed'])
    tester.advance(1)
    expect(reserved()).toEqual([])
  })

  it('has the settings of its groups, and a job in its backoff still blocks its ordered group', () => {
    const old = openQueue()
    old.session.submit(new retired.Configure({ orderedGroups: true }))
    old.session.submit(new retired.ConfigureGroup({ group: 'off', isPaused: true, concurrency: 3 }))
    old.session.submit(startWorker(1))
    old.run({ data: 'first', group: 'g', maxAttempts: 3, backoffDelay: 500, backoffMaxDelay: 500 }, { outcome: 'failed' })
    old.session.submit(new jobs.Add([input({ data: 'urgent', group: 'g', priority: -1 })]))

    const { tester, session, list } = restore(old)
    session.submit(startWorker(1, 5))
    expect(list('active')).toEqual([])

    tester.advance(500)
    expect(list('active')).toMatchObject([{ spec: { data: 'first' }, attempts: 2 }])
    expect(session.submit(new retired.ListGroups({ after: 'g', limit: 1 })).groups).toMatchObject([
      { name: 'off', settings: { isPaused: true, concurrency: 3 } },
    ])
  })
})

it.each([
  ['a failed job', {}, { outcome: 'unrecoverable' }],
  ['a reserved key', { key: 'k', keyTtl: 1_000 }, {}],
] as const)('a cluster at revision 1 refuses a queue with %s before the first command', (_, spec, end) => {
  const { tester, session, run } = openQueue()
  session.submit(startWorker(1))
  run(spec, end)

  expect(() => tester.machine.recreate(tester.time, 1)).toThrow('switched to revision 2')
})
