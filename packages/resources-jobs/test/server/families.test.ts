import { StateMachineTester } from '@copycat/executor/testing'
import { describe, expect, it } from 'vitest'
import { AwaitChildrenUntil, ReadChildrenAt } from '../../src/formats/child-operations.ts'
import type { JobInput } from '../../src/formats/job-records.ts'
import * as jobs from '../../src/formats/operations.ts'
import { RetryJobs } from '../../src/formats/selection-operations.ts'
import { ViewJobs } from '../../src/formats/views.ts'
import { type AttemptId, type AttemptOutcome, Finish, SaveSteps } from '../../src/formats/worker-operations.ts'
import { AddChildren } from '../../src/formats/workflow-operations.ts'
import type { JobState } from '../../src/index.ts'
import { JobQueueStateMachine } from '../../src/server/job-queue-state-machine.ts'
import { byId, input, page, report, startWorker } from '../samples.ts'

function openQueue() {
  const tester = new StateMachineTester(new JobQueueStateMachine())
  const session = tester.register()
  const list = (state: JobState, name: string = '') =>
    session
      .submit(new ViewJobs({ ...page(state), limit: 1_000, name, group: '', enteredBy: 0, text: '' }))
      .jobs.map(({ job }) => job)
  const attempt = (name: string): AttemptId => list('active', name).map(({ id, token }) => ({ id, token }))[0]!

  return {
    tester,
    session,
    list,
    attempt,
    finish: (name: string, outcome: AttemptOutcome) => session.submit(new Finish(report({ ...attempt(name), outcome }))),
    addChildren: (name: string, inputs: JobInput[]) =>
      session.submit(new AddChildren({ ...attempt(name), step: 'add', value: '', inputs, following: 0 })),
    retryAll: () => session.submit(new RetryJobs(list('failed').map(({ id }) => byId(id)))),
  }
}

type Queue = ReturnType<typeof openQueue>

/** An active parent whose wait has timed out. One child had failed by then, and the other has completed since. */
function openTimedOut(...laterSteps: string[]): Queue {
  const queue = openQueue()
  const { session, attempt, finish, addChildren } = queue
  session.submit(startWorker(1, 3))
  session.submit(new jobs.Add([input({ name: 'parent' })]))
  addChildren('parent', [input({ name: 'early' }), input({ name: 'late' })])

  finish('early', 'unrecoverable')
  session.submit(new AwaitChildrenUntil({ ...attempt('parent'), step: 'wait', timeout: 0 }))
  session.submit(
    new SaveSteps({ ...attempt('parent'), steps: ['wait', ...laterSteps].map((name) => ({ name, value: 'v', next: '' })) }),
  )
  finish('late', 'completed')
  return queue
}

function restore({ tester }: Queue): Queue {
  const copy = openQueue()
  for (const command of tester.machine.recreate(tester.time, 4)) copy.session.submit(command)
  return copy
}

describe('a restored family', () => {
  it('shows the children as they were at a timeout', () => {
    const { session, attempt } = restore(openTimedOut())
    session.submit(startWorker(1))

    const children = session.submit(new ReadChildrenAt({ ...attempt('parent'), from: 0, to: 2, timeoutNumber: 1 }))

    expect(children.map(({ state }) => state)).toEqual(['failed', 'unfinished'])
  })

  it('is refused by a cluster that has no such timeouts yet', () => {
    const { tester } = openTimedOut()

    expect(() => tester.machine.recreate(tester.time, 3)).toThrow('revision 4')
  })

  it('knows whether the parent has acted on a failure, also if the parent is gone', () => {
    const gone = openTimedOut()
    const { id } = gone.attempt('parent')
    gone.finish('parent', 'completed')
    gone.session.submit(new jobs.Remove(byId(id)))

    const answers = [openTimedOut(), openTimedOut('roll back'), gone].map((queue) => restore(queue).retryAll())

    expect(answers).toEqual([[true], [false], [false]])
  })

  it('has no failed child of a parent that was being cancelled', () => {
    const old = openTimedOut()
    old.session.submit(new jobs.Cancel(byId(old.attempt('parent').id)))

    expect(restore(old).list('cancelled')).toHaveLength(2)
  })
})

it('a bulk retry ends its command when the searches for deadlocks have used up the work budget', () => {
  const { session, attempt, finish, addChildren, retryAll } = openQueue()
  session.submit(new jobs.ChangeSettings({ orderedGroups: true }))
  session.submit(startWorker(1, 2))
  session.submit(new jobs.Add([input({ name: 'head', group: 'stock' })]))
  addChildren(
    'head',
    Array.from({ length: 20 }, () => input({ name: 'mail', group: 'mails' })),
  )
  for (let count = 0; count < 20; count++) finish('mail', 'unrecoverable')

  for (let count = 0; count < 200; count++) {
    session.submit(new jobs.Add([input({ name: 'order' })]))
    addChildren('order', [input({ group: 'stock' })])
    session.submit(new AwaitChildrenUntil({ ...attempt('order'), step: 'wait', timeout: undefined }))
    finish('order', 'snoozed')
  }

  expect(retryAll()).toEqual([true, true, true, true, true])
})
