// @module-tag heavy
import { Recorder } from '@copycat/resource-manager/test/replay'
import { expect, it, onTestFinished, vi } from 'vitest'
import { Add, Cancel, ChangeSettings, Requeue } from '../../src/formats/operations.ts'
import { ListJobs } from '../../src/formats/retired/operations.ts'
import { RecordSteps } from '../../src/formats/step-operations.ts'
import { Finish } from '../../src/formats/worker-operations.ts'
import { AddChildren } from '../../src/formats/workflow-operations.ts'
import { DistributedJobQueue } from '../../src/index.ts'
import { JobQueueStateMachine } from '../../src/server/job-queue-state-machine.ts'
import { nextPhases } from '../../src/server/life-cycle/phases.ts'
import { everyTransition, transitionsBehindPredecessor } from '../life-cycle-scenario.ts'
import { byId, input, page, report, startWorker } from '../samples.ts'
import { watchTransitions } from '../transitions.ts'

function timeOutAttempt(log: Recorder): void {
  const queue = log.create(DistributedJobQueue)
  log.send(queue, startWorker(1))
  log.send(queue, new Add([input({ attemptTimeout: 100 })]))
  log.advance(100)
  log.advance(200)
}

function cancelFailedChild(log: Recorder): void {
  const queue = log.create(DistributedJobQueue)
  const attempts = () => log.ask(queue, new ListJobs(page('active'))).jobs.map(({ job: { id, token } }) => ({ id, token }))
  log.send(queue, startWorker(1, 2))
  log.send(queue, new Add([input()]))

  const parent = attempts()[0]!
  log.send(queue, new AddChildren({ ...parent, step: 'add', value: '', inputs: [input()], following: 0 }))
  log.send(queue, new Finish(report({ ...attempts()[1]!, outcome: 'unrecoverable' })))
  log.send(queue, new Cancel(byId(parent.id)))
  log.send(queue, new Finish(report({ ...parent, outcome: 'stopped' })))
}

/** A job that has not waited for the clean-ups of its key does so once its group is no longer ordered. */
function unorderDuringCleanup(log: Recorder, phase: 'waiting' | 'running' | 'stopping'): void {
  const queue = log.create(DistributedJobQueue)
  const attempts = () => log.ask(queue, new ListJobs(page('active'))).jobs.map(({ job: { id, token } }) => ({ id, token }))
  const add = new Add([input({ key: 'k', group: 'g' }, { replaces: true })])
  log.send(queue, new ChangeSettings({ orderedGroups: true }))
  log.send(queue, startWorker(1, phase === 'waiting' ? 1 : 2))
  log.send(queue, add)

  const origin = attempts()[0]!
  const steps = [{ name: 'undo', value: '', next: '', kind: 'addCleanup', duration: 0 } as const]
  log.send(queue, new RecordSteps({ ...origin, steps, failed: [], seenCount: 0, believesLast: false, cleanup: input().spec }))
  log.send(queue, new Finish(report({ ...origin, outcome: 'unrecoverable' })))
  log.send(queue, add)
  log.send(queue, new ChangeSettings({ orderedGroups: false }))

  const next = attempts().at(-1)!
  if (phase === 'stopping') log.send(queue, new Requeue(byId(next.id)))
  if (phase === 'waiting') log.send(queue, add)
  else log.send(queue, new Finish(report({ ...next, outcome: phase === 'running' ? 'returned' : 'stopped' })))
}

it('jobs make each transition of the table, and no other', async () => {
  const seen = new Set<string>()
  const spy = vi.spyOn(DistributedJobQueue, 'stateMachine').mockImplementation(() => {
    const machine = new JobQueueStateMachine()
    watchTransitions(machine, ({ from, to }) => seen.add(`${from} to ${to}`))
    return machine
  })
  onTestFinished(() => spy.mockRestore())
  const log = new Recorder([DistributedJobQueue])

  await everyTransition(log, Infinity)
  transitionsBehindPredecessor(log)
  timeOutAttempt(log)
  cancelFailedChild(log)
  for (const phase of ['waiting', 'running', 'stopping'] as const) unorderDuringCleanup(log, phase)

  const table = Object.entries(nextPhases).flatMap(([from, next]) => next.map((to) => `${from} to ${to}`))
  expect([...seen].sort()).toEqual(table.sort())
})
