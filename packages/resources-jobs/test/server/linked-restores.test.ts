import { StateMachineTester } from '@copycat/executor/testing'
import { describe, expect, it } from 'vitest'
import type { JobInput } from '../../src/formats/job-records.ts'
import * as jobs from '../../src/formats/operations.ts'
import { ReserveIds, RestoreDetail, RestoreLink, RestoreLinkedJob } from '../../src/formats/restore-operations.ts'
import * as retired from '../../src/formats/retired/operations.ts'
import { RecordSteps } from '../../src/formats/step-operations.ts'
import { ViewJob, ViewJobs } from '../../src/formats/views.ts'
import { finishOf } from '../../src/formats/worker-operations.ts'
import * as flows from '../../src/formats/workflow-operations.ts'
import type { JobState } from '../../src/index.ts'
import { JobQueueStateMachine } from '../../src/server/job-queue-state-machine.ts'
import { byId, input, page, report, startWorker } from '../samples.ts'

function openQueue() {
  const tester = new StateMachineTester(new JobQueueStateMachine())
  const session = tester.register()
  const byKey = (key: string) => ({ ...byId(0), key })
  const get = (key: string) => session.submit(new retired.ReadLinkedJob(byKey(key)))!
  const attempt = (key: string) => ({ id: get(key).job.id, token: get(key).job.token })
  const finish = (key: string, end: Parameters<typeof report>[0]) => session.submit(finishOf(report({ ...attempt(key), ...end })))
  const send = (key: string, name: string) =>
    session.submit(new flows.SendMessage({ job: byKey(key), message: { name, body: name }, key: name }))

  return { tester, session, byKey, get, attempt, finish, send }
}

type Queue = ReturnType<typeof openQueue>

/** A parent that waits for its children. The first has completed and is removed, and the second waits for a message. */
function openFamily(more: JobInput[] = []): Queue {
  const queue = openQueue()
  const { session, attempt, finish, send } = queue
  session.submit(startWorker(1, 3))
  session.submit(new jobs.Add([input({ key: 'parent', keyTtl: 9_000 })]))

  const inputs = [input({ key: 'done' }), input({ key: 'open', keyTtl: 9_000 }), ...more]
  session.submit(new flows.AddChildren({ ...attempt('parent'), step: 'add', value: '', inputs, following: 0 }))
  session.submit(new flows.AwaitChildren({ ...attempt('parent'), step: 'wait' }))
  session.submit(new flows.AwaitMessage({ ...attempt('open'), step: 'wait', names: ['go'], timeout: 5_000 }))
  for (const key of ['open', 'parent']) finish(key, { outcome: 'snoozed' })

  const done = attempt('done')
  finish('done', { result: 'first' })
  session.submit(new jobs.Remove(byId(done.id)))
  send('open', 'early')
  return queue
}

function restore({ tester }: Queue, copy: Queue = openQueue()): Queue {
  for (const command of tester.machine.recreate(tester.time, 3)) copy.session.submit(command)
  return copy
}

describe('a restored queue', () => {
  it('gets each history just before its job, which lets the queue give it up', () => {
    const old = openQueue()
    old.session.submit(startWorker(1))
    for (const key of ['a', 'b']) {
      old.session.submit(new jobs.Add([input({ key })]))
      old.session.submit(new flows.AwaitMessage({ ...old.attempt(key), step: 'wait', names: ['go'], timeout: 0 }))
      old.finish(key, { result: 'done' })
    }

    const commands = [...old.tester.machine.recreate(old.tester.time, 4)]
    const parts = commands.filter((command) => command instanceof RestoreDetail || command instanceof RestoreLinkedJob)

    expect(parts.map((part) => part.constructor)).toEqual([RestoreDetail, RestoreLinkedJob, RestoreDetail, RestoreLinkedJob])
  })

  it("lists a parent's children under its new id", () => {
    const { tester } = openFamily()
    const { session, get } = openQueue()
    const first = { state: 'waiting', after: 0, limit: 9, reverse: false, isBrief: true, hasAnyState: true } as const
    const request = { ...first, name: '', group: '', enteredBy: 0, text: '' }
    const commands = [...tester.machine.recreate(tester.time, 4)]
    const childrenOf = (parent: number): string[] =>
      session.submit(new ViewJobs({ ...request, parent })).jobs.map(({ job }) => job.spec.key)

    for (const command of commands) session.submit(command)

    expect(childrenOf(get('parent').job.id)).toEqual(['open'])
  })

  it('has its waits, messages and children under new ids', () => {
    const old = openFamily()
    old.session.submit(new retired.ConfigureWithTurns({ change: {}, fairGroups: true }))
    const target = openQueue()
    target.session.submit(new jobs.Add(Array.from({ length: 20 }, () => input({}, { delay: 9_000 }))))
    target.session.submit(startWorker(1))

    const { session, get, attempt, finish, send } = restore(old, target)

    expect(get('open')).toMatchObject({ parent: get('parent').job.id, unread: 1, wait: old.get('open').wait })
    expect(session.submit(new retired.CountWithWaits(''))).toMatchObject({ active: 0, awaitingMessage: 1, awaitingChildren: 1 })
    expect(session.submit(new retired.ReadSettingsWithTurns()).fairGroups).toBe(true)
    expect(send('open', 'early').isNew).toBe(false)

    send('open', 'go')
    const second = session.submit(new flows.AwaitMessage({ ...attempt('open'), step: 'next', names: ['early'], timeout: 0 }))
    finish('open', { result: second.body })
    const children = session.submit(new flows.ReadChildren({ ...attempt('parent'), from: 0, to: 2 }))
    expect(children.map(({ output }) => output)).toEqual(['first', 'early'])
  })

  it('takes a child for a duplicate if its key is in use', () => {
    const target = openQueue()
    target.session.submit(new jobs.Add([input({ key: 'open' })]))

    const { get } = restore(openFamily(), target)

    expect(get('parent')).toMatchObject({ job: { state: 'waiting' }, children: { completed: 1, duplicate: 1 } })
  })

  it('has cancelled the children that a cancellation had yet to reach', () => {
    const old = openFamily(Array.from({ length: 900 }, () => input({}, { delay: 9_000 })))
    old.session.submit(new jobs.Cancel(old.byKey('parent')))
    expect(old.session.submit(new retired.CountJobs()).delayed).toBeGreaterThan(0)

    expect(restore(old).session.submit(new retired.CountJobs())).toMatchObject({ cancelled: 902, delayed: 0 })
  })
})

it('a restored job keeps the failures of its steps', () => {
  const fail = ({ session, attempt }: Queue) =>
    session.submit(
      new RecordSteps({
        ...attempt('job'),
        steps: [],
        failed: [{ name: 'charge', duration: 0 }],
        seenCount: 0,
        believesLast: false,
      }),
    )
  const old = openQueue()
  old.session.submit(startWorker(1))
  old.session.submit(new jobs.Add([input({ key: 'job' })]))
  fail(old)
  old.finish('job', { outcome: 'failed', delay: 1 })

  const copy = openQueue()
  for (const command of old.tester.machine.recreate(old.tester.time, 4)) copy.session.submit(command)
  copy.session.submit(startWorker(1))
  copy.tester.advance(10)

  expect(fail(copy)).toMatchObject({ attempt: 2, spared: 1, failures: [2] })
})

describe('a restored workflow', () => {
  /** An active job with two clean-ups. */
  function openBooking(): Queue {
    const queue = openQueue()
    queue.session.submit(startWorker(1))
    queue.session.submit(new jobs.Add([input({ key: 'trip' })]))
    for (const name of ['flight', 'hotel']) {
      const steps = [{ name, value: '', next: '', kind: 'addCleanup', duration: 0 } as const]
      const outcomes = { ...queue.attempt('trip'), steps, failed: [], seenCount: 0, believesLast: false }
      queue.session.submit(new RecordSteps({ ...outcomes, cleanup: input({ name }).spec }))
    }
    return queue
  }

  function restoreAll({ tester }: Queue): Queue {
    const copy = openQueue()
    for (const command of tester.machine.recreate(tester.time, 4)) copy.session.submit(command)
    return copy
  }

  const namesIn = ({ session }: Queue, state: JobState) =>
    session.submit(new retired.ListJobs(page(state))).jobs.map(({ job }) => job.spec.name)

  it.each(['before its cancel', 'during its cancel', 'after its cancel'])(
    'adds each clean-up once if the backup was %s',
    (when) => {
      const old = openBooking()
      const attempt = old.attempt('trip')
      if (when !== 'before its cancel') old.session.submit(new jobs.Cancel(byId(attempt.id)))
      if (when === 'after its cancel') old.session.submit(finishOf(report({ ...attempt, outcome: 'stopped' })))

      const copy = restoreAll(old)
      copy.session.submit(new jobs.Cancel(copy.byKey('trip')))

      expect([namesIn(copy, 'waiting'), namesIn(copy, 'delayed')]).toEqual([['hotel'], ['flight']])
    },
  )

  it.each(['during', 'after'])("keeps the key's next job behind the clean-ups if the backup was %s the cancel", (when) => {
    const old = openBooking()
    const attempt = old.attempt('trip')
    old.session.submit(new jobs.Cancel(byId(attempt.id)))
    old.session.submit(new jobs.Add([input({ key: 'trip', name: 'next' })]))
    if (when === 'after') old.session.submit(finishOf(report({ ...attempt, outcome: 'stopped' })))

    const copy = restoreAll(old)
    copy.session.submit(startWorker(1, 3))

    const running = Array.from({ length: 3 }, () => {
      const names = namesIn(copy, 'active')
      const { id, token } = copy.session.submit(new retired.ListJobs(page('active'))).jobs[0]!.job
      copy.session.submit(finishOf(report({ id, token })))
      return names
    })
    expect(running).toEqual([['hotel'], ['flight'], ['next']])
  })

  it('frees the key if its restore is interrupted before the clean-ups', () => {
    const old = openBooking()
    old.finish('trip', { outcome: 'unrecoverable' })
    const { tester, session, get } = openQueue()
    const restorer = tester.register()
    for (const command of old.tester.machine.recreate(old.tester.time, 4)) {
      if (command instanceof RestoreLinkedJob) break
      restorer.submit(command)
    }
    session.submit(startWorker(1))
    session.submit(new jobs.Add([input({ key: 'trip' })]))
    expect(get('trip').job.state).toBe('waiting')

    tester.expire(restorer)

    expect(get('trip').job.state).toBe('active')
  })

  it('has its history, and its key finds it', () => {
    const old = openBooking()
    old.finish('trip', { outcome: 'completed' })
    const stepsIn = (queue: Queue) => queue.session.submit(new ViewJob(queue.byKey('trip')))?.steps

    expect(stepsIn(restoreAll(old))).toEqual(stepsIn(old))
    expect(stepsIn(old)).toHaveLength(2)
    expect(namesIn(restore(old), 'completed')).toHaveLength(1)
  })

  it('is refused at revision 3 while it has clean-ups', () => {
    expect(() => restore(openBooking())).toThrow('switched to revision 4')
  })
})

it('a cluster at revision 3 refuses a job whose steps would replay in another order there', () => {
  const queue = openQueue()
  queue.session.submit(startWorker(1))
  queue.session.submit(new jobs.Add([input({ key: 'quotes' })]))
  const record = (name: string) => {
    const steps = [{ name, value: '', next: '', kind: 'step', duration: 0 } as const]
    queue.session.submit(new RecordSteps({ ...queue.attempt('quotes'), steps, failed: [], seenCount: 0, believesLast: false }))
  }

  record('fast')
  expect(restore(queue).get('quotes').steps).toHaveLength(1)

  record('slow')
  expect(() => restore(queue)).toThrow('switched to revision 4')
})

it('a cluster at revision 2 refuses a queue with waits before the first command', () => {
  const { tester } = openFamily()

  expect(() => tester.machine.recreate(tester.time, 2)).toThrow('switched to revision 3')
})

it('a link is refused unless its session has reserved the id', () => {
  expect(() => openQueue().session.submit(new RestoreLink({ number: 0, unread: 1 }))).toThrow('lost its session')
})

describe('the key of a failed job', () => {
  function openWithFailure(): Queue & { id: number } {
    const queue = openQueue()
    queue.session.submit(startWorker(1, 3))
    queue.session.submit(new jobs.Add([input({ key: 'order-7' })]))
    const { id } = queue.attempt('order-7')
    queue.finish('order-7', { outcome: 'unrecoverable' })
    return { ...queue, id }
  }

  it('leads to that job, also after a restore', () => {
    const queue = openWithFailure()

    expect(() => queue.send('order-7', 'go')).toThrow("the job with the key 'order-7' has failed")
    expect(() => restore(queue).send('order-7', 'go')).toThrow("the job with the key 'order-7' has failed")
  })

  it('leads nowhere once a later job has had it, also after a restore', () => {
    const queue = openWithFailure()
    queue.session.submit(new jobs.Add([input({ key: 'order-7' })]))
    queue.finish('order-7', {})

    expect(() => queue.send('order-7', 'go')).toThrow('does not exist')
    expect(() => restore(queue).send('order-7', 'go')).toThrow('does not exist')
  })

  it('leads nowhere after a restore into a queue whose own job has had it', () => {
    const target = openQueue()
    target.session.submit(startWorker(1))
    target.session.submit(new jobs.Add([input({ key: 'order-7' })]))

    restore(openWithFailure(), target).finish('order-7', {})

    expect(() => target.send('order-7', 'go')).toThrow('does not exist')
  })

  it("stays with the target's own failed job in a restore", () => {
    const target = openWithFailure()
    restore(openWithFailure(), target)

    target.session.submit(new jobs.Remove(byId(target.id)))

    expect(() => target.send('order-7', 'go')).toThrow('does not exist')
  })

  it('takes no memory once the job is removed', () => {
    const { session, tester, id } = openWithFailure()
    const isStored = () => Buffer.concat([...tester.machine.snapshot()]).includes('order-7')
    expect(isStored()).toBe(true)

    session.submit(new jobs.Remove(byId(id)))

    expect(isStored()).toBe(false)
  })

  it("doesn't stop a restore into a cluster at revision 2", () => {
    const { tester } = openWithFailure()

    expect([...tester.machine.recreate(tester.time, 2)].filter((command) => command instanceof RestoreLinkedJob)).toEqual([])
  })
})

describe('a restore that is interrupted', () => {
  function restoreUntil(old: Queue, isLast: (command: unknown) => boolean) {
    const target = openQueue()
    for (const command of old.tester.machine.recreate(old.tester.time, 3)) {
      if (isLast(command)) break
      target.session.submit(command)
    }
    return target
  }

  const restores = (key: string) => (command: unknown) =>
    command instanceof RestoreLinkedJob && command.input.stored.job.spec.key === key

  it.each([
    ['its session ends', ({ tester, session }: Queue) => tester.expire(session)],
    ['it starts again', ({ session }: Queue) => session.submit(new ReserveIds(1))],
  ])('leaves nothing of the jobs that it has not restored when %s', (_, end) => {
    const target = restoreUntil(openFamily(), (command) => command instanceof RestoreLinkedJob)
    const stored = () =>
      ['early', 'first', 'wait'].filter((text) => Buffer.concat([...target.tester.machine.snapshot()]).includes(text))
    expect(stored()).toEqual(['early', 'first', 'wait'])

    end(target)

    expect(stored()).toEqual([])
  })

  it('lets a restored parent go on without its missing child', () => {
    const old = openFamily([input({ key: 'late' }, { delay: 9_000 })])
    old.send('open', 'go')
    old.finish('open', {})
    const commands = [...old.tester.machine.recreate(old.tester.time, 3)]
    const { tester, get } = openQueue()
    const restorer = tester.register()
    for (const command of commands.slice(0, -1)) if (!restores('late')(command)) restorer.submit(command)
    expect(get('parent').job.state).toBe('delayed')

    tester.expire(restorer)

    expect(get('parent')).toMatchObject({ job: { state: 'waiting' }, children: { completed: 2, cancelled: 1 } })
  })
})

describe('the messages of a restored queue', () => {
  it('still address their waits, so an earlier revision refuses them', () => {
    const old = openQueue()
    old.session.submit(new jobs.Add([input({ key: 'k' })]))
    const message = { name: 'go', body: 'early' }
    old.session.submit(new flows.DeliverMessage({ job: old.byKey('k'), message, key: '', step: 'second', dueAt: 0 }))
    expect(() => restore(old)).toThrow('messages that address one wait')

    const { session, get, attempt } = openQueue()
    for (const command of old.tester.machine.recreate(old.tester.time, 4)) session.submit(command)
    session.submit(startWorker(1))
    const read = (step: string) => session.submit(new flows.AwaitMessage({ ...attempt('k'), step, names: ['go'], timeout: 0 }))

    expect([get('k').unread, read('first').body, read('second').body]).toEqual([1, '', 'early'])
  })

  it('are still too late for a wait that has timed out, so an earlier revision refuses them', () => {
    const old = openQueue()
    old.session.submit(startWorker(1))
    old.session.submit(new jobs.Add([input({ key: 'k' })]))
    old.session.submit(new flows.AwaitMessage({ ...old.attempt('k'), step: 'wait', names: ['go'], timeout: 100 }))
    old.finish('k', { outcome: 'snoozed' })

    old.tester.advance(200)
    old.send('k', 'go')

    expect(() => restore(old)).toThrow('messages that came after the timeout')
  })

  it('are still handed on, each with its own add', () => {
    const old = openQueue()
    old.session.submit(new jobs.Add([input({ key: 'k' })]))
    const { session, get, attempt, finish } = openQueue()
    const copy = openQueue()
    const stored = { job: old.get('k').job, steps: [], session: 0, failures: [] }
    const detail = (body: string, data?: string) =>
      new RestoreDetail({
        number: 0,
        message: { name: 'go', body, add: 1 },
        messageAdd: data === undefined ? undefined : input({ key: 'k', data }),
      })
    const job = new RestoreLinkedJob({ stored, keyTtl: 0, number: 0, hadKeyLast: false })
    for (const command of [new ReserveIds(1), detail('a', 'one'), detail('b'), detail('c', 'two'), job])
      copy.session.submit(command)

    for (const command of copy.tester.machine.recreate(copy.tester.time, 4)) session.submit(command)
    session.submit(startWorker(1))
    finish('k', {})

    const runs = Array.from({ length: 3 }, () => {
      const { data } = get('k').job.spec
      const { body } = session.submit(new flows.AwaitMessage({ ...attempt('k'), step: 'go', names: ['go'], timeout: 0 }))
      finish('k', {})
      return `${data} ${body}`
    })
    expect(runs).toEqual(['one a', 'one b', 'two c'])
  })
})
