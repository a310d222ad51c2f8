import type { Command } from '@copycat/protocol'
import type { Recorder } from '@copycat/resource-manager/test/replay'
import type { JobInput, JobRecord } from '../src/formats/job-records.ts'
import * as jobs from '../src/formats/operations.ts'
import {
  EndRestore,
  ReserveIds,
  type RestoredJob,
  RestoreJob,
  RestoreLink,
  RestoreLinkedJob,
} from '../src/formats/restore-operations.ts'
import * as retired from '../src/formats/retired/operations.ts'
import { SetSchedule, Unschedule } from '../src/formats/schedule-operations.ts'
import { PromoteJobs } from '../src/formats/selection-operations.ts'
import { type AttemptOutcome, Finish } from '../src/formats/worker-operations.ts'
import { AwaitMessage, SendMessage } from '../src/formats/workflow-operations.ts'
import { DistributedJobQueue } from '../src/index.ts'
import { hasQueueRule, type QueueRule } from '../src/revisions.ts'
import { byId, input, page, report, schedule, startWorker } from './samples.ts'

const pause = 5_000

/** A queue with one job of interest, which has a key and belongs to a schedule. Its worker takes jobs only when told to. */
class Subject {
  readonly queue: number
  readonly log: Recorder
  id = 0
  private readonly group: string

  constructor(log: Recorder, group: string) {
    this.log = log
    this.queue = log.create(DistributedJobQueue)
    this.group = group
  }

  get activeJobs(): JobRecord[] {
    return this.log.ask(this.queue, new retired.ListJobs(page('active'))).jobs.map(({ job }) => job)
  }

  send(...commands: Command<unknown>[]): void {
    for (const command of commands) this.log.trySend(this.queue, command)
  }

  add(others: Partial<JobInput> = {}): this {
    const spec = { group: this.group, key: 'k', keyTtl: 99, schedule: 's', backoffDelay: pause, backoffMaxDelay: pause }
    this.id = this.log.send(this.queue, new jobs.Add([input(spec, { replaces: true, ...others })]))[0]!.id
    return this
  }

  start(): this {
    this.send(startWorker(1, 1), startWorker(1, 0))
    return this
  }

  finish(outcome: AttemptOutcome, delay: number = 0): this {
    for (const { id, token } of this.activeJobs) this.send(new Finish(report({ id, token, outcome, delay })))
    return this
  }

  park(): this {
    for (const { id, token } of this.activeJobs)
      this.send(new AwaitMessage({ id, token, step: 'wait', names: ['m'], timeout: pause }))
    return this.finish('snoozed')
  }

  failLate(): void {
    const { id, token } = this.log.ask(this.queue, new retired.ReadJob(byId(this.id)))!.job
    this.send(new Finish(report({ id, token, outcome: 'unrecoverable' })))
  }

  /** The job as a backup has it, under another key. */
  backUp(): RestoredJob {
    const stored = this.log.ask(this.queue, new retired.ReadJob(byId(this.id)))!
    const job = { ...stored.job, spec: { ...stored.job.spec, key: 'copy' } }
    return { stored: { ...stored, job }, keyTtl: 77 }
  }

  restoreWithWait(): void {
    const restored = this.backUp()
    const { since, due: deadline, token } = restored.stored.job
    const wait = { kind: 'message', step: 'wait', names: ['m'], since, deadline, token, isParked: true } as const

    this.send(new ReserveIds(1), new RestoreLink({ number: 0, wait }))
    this.send(new RestoreLinkedJob({ ...restored, number: 0, hadKeyLast: false }), new EndRestore())
  }

  /** Exchanges a retrying job for one that has never started. No backup has such a job, but the command accepts it. */
  forgetToken(): void {
    const stored = this.log.ask(this.queue, new retired.ReadJob(byId(this.id)))!
    this.send(new jobs.Cancel(byId(this.id)))
    this.send(new RestoreJob({ stored: { ...stored, job: { ...stored.job, token: 0 } }, keyTtl: 0 }))
    this.id = this.log.ask(this.queue, new retired.ListJobs(page('retrying'))).jobs[0]!.job.id
  }
}

interface Step {
  readonly run: (subject: Subject) => unknown
  readonly needs?: QueueRule
}

const beginnings: Record<string, Step> = {
  waiting: { run: (job) => job.add() },
  blocked: { run: (job) => job.add().start().add() },
  delayed: { run: (job) => job.add({ delay: pause }) },
  running: { run: (job) => job.add().start() },
  stopping: {
    run: (job) =>
      job
        .add()
        .start()
        .send(new jobs.Requeue(byId(job.id))),
  },
  returned: { run: (job) => job.add().start().finish('returned') },
  snoozed: { run: (job) => job.add().start().finish('snoozed', pause) },
  parked: { run: (job) => job.add().start().park(), needs: 'workflows' },
  retrying: { run: (job) => job.add().start().finish('failed') },
  completed: { run: (job) => job.add().start().finish('completed') },
  failed: { run: (job) => job.add().start().finish('unrecoverable') },
  cancelled: { run: (job) => job.add().send(new jobs.Cancel(byId(job.id))) },
  'retrying without a token': { run: (job) => job.add().start().finish('failed').forgetToken(), needs: 'fullRestores' },
}

const message = { name: 'm', body: 'b' }

const events: Record<string, Step> = {
  time: { run: ({ log }) => log.advance(pause) },
  replace: { run: (job) => job.add() },
  'replace with a delay': { run: (job) => job.add({ delay: pause }) },
  cancel: { run: (job) => job.send(new jobs.Cancel(byId(job.id))) },
  retry: { run: (job) => job.send(new jobs.Retry(byId(job.id))) },
  promote: { run: (job) => job.send(new PromoteJobs([byId(job.id)])), needs: 'selections' },
  message: { run: (job) => job.send(new SendMessage({ job: byId(job.id), message, key: '' })), needs: 'workflows' },
  restore: { run: (job) => job.send(new RestoreJob(job.backUp())), needs: 'fullRestores' },
  'restore with a wait': { run: (job) => job.restoreWithWait(), needs: 'workflows' },
  'late step': { run: (job) => job.failLate(), needs: 'lateSteps' },
  occurrence: {
    run: (job) => {
      job.send(new SetSchedule(schedule('s', { every: 1_000 })))
      job.log.advance(1_000)
    },
  },
}

const endsOfAttempts: Step[] = [
  ...(['completed', 'failed', 'unrecoverable', 'returned', 'stalled'] as const).map((outcome) => ({
    run: (job: Subject) => job.finish(outcome),
  })),
  { run: (job) => job.finish('snoozed', pause) },
  { run: (job) => job.park(), needs: 'workflows' },
]

const groupings = [
  { group: '', change: {} },
  { group: 'g', change: { groupConcurrency: 1 } },
  { group: 'g', change: { orderedGroups: true } },
]

/** Lets each event happen to a job in each phase. The jobs that run afterwards show what that did to the line and the group. */
export async function everyTransition(log: Recorder, revision: number): Promise<void> {
  const copycat = log.connect()
  const isAvailable = ({ needs }: Step): boolean => needs === undefined || hasQueueRule(revision, needs)

  for (const { group, change } of groupings) {
    for (const [phase, beginning] of Object.entries(beginnings)) {
      const hasAttempt = ['blocked', 'running', 'stopping'].includes(phase)
      const possible = [...Object.values(events), ...(hasAttempt ? endsOfAttempts : [])]

      for (const event of isAvailable(beginning) ? possible.filter(isAvailable) : []) {
        const subject = new Subject(log, group)
        subject.send(new retired.Configure(change))
        beginning.run(subject)
        subject.send(new jobs.Add([input({ group }), input()]))

        event.run(subject)
        subject.send(startWorker(1, 2), new Unschedule('s'))
        subject.finish('completed')

        if (event === events['restore']) log.takeSnapshot()
        await copycat.delete(`/${subject.queue}`, { force: true })
      }
    }
  }
}

/** Restores jobs whose key a canceled job has lost, and wakes them while that job is still active. */
export function transitionsBehindPredecessor(log: Recorder): void {
  for (const { group, change } of groupings) {
    for (const phase of ['delayed', 'parked', 'retrying', 'failed']) {
      const subject = new Subject(log, group)
      subject.send(new retired.Configure(change))
      beginnings[phase]!.run(subject)

      subject.send(new jobs.Add([input({ key: 'copy' })]))
      subject.start().send(new jobs.Cancel({ ...byId(0), key: 'copy' }))

      const { state } = subject.backUp().stored.job
      if (phase === 'parked') subject.restoreWithWait()
      else subject.send(new RestoreJob(subject.backUp()))

      const copy = byId(log.ask(subject.queue, new retired.ListJobs(page(state))).jobs.at(-1)!.job.id)
      subject.send(new jobs.Cancel(byId(subject.id)), new PromoteJobs([copy]), new jobs.Retry(copy))
      subject.send(new SendMessage({ job: copy, message, key: '' }), startWorker(1, 2))
      subject.finish('stopped').finish('completed')
    }
  }
}
