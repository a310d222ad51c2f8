import { StateMachineTester } from '@copycat/executor/testing'
import { describe, expect, it } from 'vitest'
import * as jobs from '../../src/formats/operations.ts'
import * as retired from '../../src/formats/retired/operations.ts'
import { SetSchedule } from '../../src/formats/schedule-operations.ts'
import { Finish, SaveSteps } from '../../src/formats/worker-operations.ts'
import { JobQueueStateMachine } from '../../src/server/job-queue-state-machine.ts'
import { byId, input, page, report, schedule, startWorker } from '../samples.ts'

describe('the state machine of a job queue', () => {
  it('promotes at most 500 delayed jobs in one step', () => {
    const tester = new StateMachineTester(new JobQueueStateMachine())
    const session = tester.register()
    session.submit(new jobs.Add(Array.from({ length: 700 }, () => input({}, { delay: 10 }))))

    tester.advance(10)
    expect(session.submit(new retired.CountJobs())).toMatchObject({ waiting: 500 })

    tester.advance(1)
    expect(session.submit(new retired.CountJobs())).toMatchObject({ waiting: 700 })
    expect(tester.scheduled).toEqual([])
  })

  it('notifies many waiters in several steps, each of the end that it has waited for', () => {
    const tester = new StateMachineTester(new JobQueueStateMachine())
    const worker = tester.register()
    const early = tester.register()
    const late = tester.register()
    worker.submit(startWorker(1))
    const { id } = worker.submit(new jobs.Add([input()]))[0]!
    for (let request = 1; request <= 1_500; request++) early.submit(new jobs.AwaitEnd({ request, id }))

    worker.submit(new Finish(report({ id, token: id, outcome: 'unrecoverable' })))
    expect(early.events.length).toBeLessThanOrEqual(500)

    worker.submit(new jobs.Retry(byId(id)))
    late.submit(new jobs.AwaitEnd({ request: 1, id }))
    tester.advance(10)
    expect(early.events).toHaveLength(1_500)
    expect(late.events).toHaveLength(0)
  })

  it('refuses the 65th worker of a session', () => {
    const session = new StateMachineTester(new JobQueueStateMachine()).register()
    for (let worker = 1; worker <= 64; worker++) session.submit(startWorker(worker))

    expect(() => session.submit(startWorker(65))).toThrow('at most 64 workers')
  })

  it('tells operators whether it is paused', () => {
    const tester = new StateMachineTester(new JobQueueStateMachine())
    const session = tester.register()

    session.submit(new retired.Configure({ isPaused: true }))
    expect(tester.machine.summarize().counts).toMatchObject({ paused: 1 })

    session.submit(new retired.Configure({ isPaused: false }))
    expect(tester.machine.summarize().counts).toMatchObject({ paused: 0 })
  })

  it('is installed from a snapshot in slices', () => {
    const tester = new StateMachineTester(new JobQueueStateMachine())
    const session = tester.register()
    for (let n = 0; n < 3; n++)
      session.submit(new jobs.Add(Array.from({ length: 1_000 }, () => input({ data: 'd'.repeat(200) }))))
    const { machine } = new StateMachineTester(new JobQueueStateMachine())

    const slices = [...machine.installInSlices(tester.machine.snapshot())]

    expect(slices.length).toBeGreaterThan(10)
    expect(machine.summarize().counts).toMatchObject({ waiting: 3_000 })
  })

  it.each(['failed', 'snoozed'] as const)(
    'recreates an ordered group in order at revision 1 if its first job has %s',
    (outcome) => {
      const old = new StateMachineTester(new JobQueueStateMachine())
      const session = old.register()
      const names = ['create', 'update', 'delete']
      session.submit(new retired.Configure({ orderedGroups: true }))
      session.submit(startWorker(1))
      const [first] = session.submit(new jobs.Add(names.map((data) => input({ data, group: 'user' }))))
      session.submit(new Finish(report({ id: first!.id, token: first!.id, outcome, delay: 500 })))

      const restored = new StateMachineTester(new JobQueueStateMachine()).register()
      for (const command of old.machine.recreate(old.time, 1)) restored.submit(command)

      const waiting = restored.submit(new retired.ListJobs(page('waiting'))).jobs
      expect(waiting.map(({ job }) => job.spec.data)).toEqual(names)
    },
  )

  it.each([1, 2])(
    'can be written into another one at revision %i: settings, schedules, and jobs with their steps',
    (revision) => {
      const old = new StateMachineTester(new JobQueueStateMachine())
      const session = old.register()

      session.submit(new retired.Configure({ groupConcurrency: 3 }))
      session.submit(new SetSchedule(schedule('report')))
      session.submit(startWorker(1))

      const names = ['active', 'waiting', 'cancelled', 'delayed']
      const inputs = names.map((data) => input({ data, atMostOnce: true }, { delay: data === 'delayed' ? 500 : 0 }))
      const [active, , cancelled, delayed] = session.submit(new jobs.Add(inputs))
      const { id } = active!

      session.submit(new SaveSteps({ id, token: id, steps: [{ name: 'charge', value: 'v', next: '' }] }))
      session.submit(new jobs.Cancel(byId(cancelled!.id)))
      const { due } = session.submit(new retired.GetJob(byId(delayed!.id)))!.job

      const tester = new StateMachineTester(new JobQueueStateMachine())
      const other = tester.register()
      tester.advance(200)

      for (const command of old.machine.recreate(old.time, revision)) other.submit(command)
      const restored = (['waiting', 'delayed'] as const)
        .flatMap((state) => other.submit(new retired.ListJobs(page(state))).jobs)
        .map(({ job, steps }) => `${job.spec.data} ${job.due} ${steps.length}`)

      expect(restored).toEqual(['active 0 1', 'waiting 0 0', `delayed ${due} 0`])
      expect(other.submit(new retired.ReadSettings()).groupConcurrency).toBe(3)
      expect(other.submit(new retired.ListSchedules(''))).toMatchObject([{ spec: schedule('report') }])
    },
  )
})
