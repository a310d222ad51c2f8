import type { Transaction } from '@copycat/core'
import { type Job, UnrecoverableError } from '@copycat/resources-jobs'
import { hasQueueRule } from '@copycat/resources-jobs/test/white-box'
import { CopycatError } from '@copycat/utils'
import type { Calls } from '../resources/calls.ts'
import type { Chore, JobClient } from './client-process.ts'
import type { HandlerRun } from './handler-oracle.ts'
import { isUndeliverable, type JobCalls, limits } from './job-calls.ts'
import { describe, isOpen, type ModelJob, type ModelState } from './model-state.ts'
import { sharedKeys } from './queue-observer.ts'

const names = ['go', 'stop']
const waits = ['flow: first', 'flow: second']

/** Sends messages, and runs the steps of jobs that wait for them or for children. The value of each message is unique. */
export class JobWorkflows {
  private readonly calls: Calls
  private readonly jobCalls: JobCalls
  private readonly state: ModelState
  private sent = 0
  /** For each message, the job and the step that have received it. */
  private readonly receivers = new Map<unknown, string>()

  constructor(calls: Calls, jobCalls: JobCalls) {
    this.calls = calls
    this.jobCalls = jobCalls
    this.state = jobCalls.model.state
  }

  /** Adds a job that waits, sends a message, cancels a parent, or retries a part of a family. */
  async act(client: JobClient): Promise<void> {
    const { queue, random } = client
    const waiters = [...this.state.jobs.values()].filter((job) => !['plain', 'cleanup'].includes(this.jobCalls.kindOf(job)))
    const open = waiters.filter(isOpen)
    const failed = this.state.inState('failed').filter(({ parent, children }) => parent !== undefined || children.length > 0)
    if (failed.length > 0 && random.chance(1, 4)) return this.retry(client, random.pick(failed))
    if (random.chance(1, 4)) return this.addAndSend(client)
    if (open.length < 2 || random.chance(1, 4))
      return this.jobCalls.addWorkflow(client, random.pick(['parent', 'receiver'] as const))

    const job = random.pick(random.chance(1, 8) ? waiters : open)
    if (job.children.length > 0 && random.chance(1, 2))
      await this.calls.attempt('change', client, () => queue.cancel(job.id, limits))
    else if (isOpen(job) && random.chance(1, 4)) await this.sendInTransaction(client, job)
    else await this.send(client, job, random.pick(names), this.pickWait(client))
  }

  /** Sends each job the message that it waits for, so that the queue can run empty. */
  async release(client: JobClient): Promise<void> {
    for (const job of this.state.inState('delayed')) {
      const [name] = job.wait?.names ?? []
      if (name !== undefined) await this.send(client, job, name)
    }
  }

  /** The first steps of a handler. What they are follows from the job, so that each attempt has the same ones. */
  async run(job: Job<Chore>, run: HandlerRun): Promise<void> {
    if (job.data.kind === 'parent') await this.fanOut(job, run)
    if (job.data.kind !== 'receiver') return

    const stepsLate = run.worker.client.random.chance(1, 8)
    if (stepsLate) void job.suspended.then(() => this.stepLate(job, run))

    await this.receive(job, run, waits[0]!, ['go'], job.id % 2 === 0 ? 1_500 : Infinity)
    await this.receive(job, run, waits[1]!, names, job.id % 3 === 0 ? 0 : 700)
  }

  private async fanOut(job: Job<Chore>, { attempt, worker }: HandlerRun): Promise<void> {
    const { random } = worker.client
    const planned = Array.from({ length: random.between(1, 3) }, () =>
      this.jobCalls.plan(random, random.pick(['plain', 'plain', 'plain', 'receiver', 'parent'] as const), {
        ...(random.chance(1, 2) && { priority: undefined }),
        ...(random.chance(1, 2) && { attempts: 1 }),
      }),
    )
    await job.addChildren(
      'flow: add',
      planned.map(({ data, options }) => ({ data, ...options })),
    )
    const [first] = attempt.job.children
    if (first !== undefined && random.chance(1, 4)) void this.jobCalls.awaitResult(worker.client, first.id)
    if (job.id % 5 === 0) return

    const hasTimeout = job.id % 3 === 0 && hasQueueRule(job.data.revision, 'childTimeouts')
    const children = await job.waitForChildren('flow: children', { timeout: hasTimeout ? 800 : Infinity })
    const seen = (await Array.fromAsync(children)).map(({ id, state, result }) => `${id} ${state} ${Number(result)}`).join()
    const expected = attempt.job.childWait?.outcomes.map(({ id, state, token }) => `${id} ${state} ${Number(token)}`).join()
    if (seen !== expected && attempt.end === undefined)
      this.calls.ports.fail('job-children', `${describe(attempt.job)} reads [${seen}], not [${expected}]`)

    if (children.failed > 0 && job.id % 4 !== 0) throw new UnrecoverableError('a child has failed')
  }

  private async receive(
    job: Job<Chore>,
    { attempt }: HandlerRun,
    step: string,
    wanted: string[],
    timeout: number,
  ): Promise<void> {
    const fail = (text: string): void => this.calls.ports.fail('job-messages', `'${step}' of ${describe(attempt.job)} ${text}`)
    const message = await job.waitForMessage(step, wanted, { timeout })

    const body = attempt.job.received.get(step)
    const isRight = message === undefined ? body === '' : body?.includes(message.value as string) === true
    if (!isRight && attempt.end === undefined)
      fail(`returns ${JSON.stringify(message)}, but has received ${JSON.stringify(body)}`)
    if (message === undefined) return

    const receiver = `${job.id} ${job.data.restarts} ${step}`
    if (this.receivers.getOrInsert(message.value, receiver) !== receiver) fail('returns a message that was read before')
  }

  /** Repeats the call after an unknown outcome, which an impatient client often has. */
  private async send(client: JobClient, job: ModelJob, name: string, step?: string): Promise<void> {
    const key = this.nextValue()
    const send = (timeout: number): Promise<unknown> =>
      client.queue.send(job.id, name, key, { key, step, timeout }).catch((error: unknown) => {
        // The model has judged this refusal.
        if (CopycatError.is(error, 'COPYCAT_WAIT_OVER')) return 'over'
        if (!isUndeliverable(error)) throw error
        if (!this.state.ends.has(job.id))
          this.calls.ports.fail('job-messages', `${describe(job)} is unfinished, but ${String(error)}`)
        return 'gone'
      })

    const impatient = await this.calls.attempt('send', client, () => send(client.random.logBetween(2, 500)), undefined, true)
    const answer = impatient ?? (await this.calls.attempt('send', client, () => send(limits.timeout)))
    if (typeof answer === 'object') this.checkTaken(key)
  }

  private async sendInTransaction(client: JobClient, job: ModelJob): Promise<void> {
    const value = this.nextValue()
    if (await this.jobCalls.transaction(client, (t) => t.on(client.queue).send(job.id, 'go', value))) this.checkTaken(value)
  }

  /** The job that has the key is often one that reads no messages, or fewer than it gets. */
  private async addAndSend(client: JobClient): Promise<void> {
    const { queue, random } = client
    const key = random.pick(sharedKeys)
    const keyTtl = random.pick([0, 0, 0, 1_500])
    const receiver = this.jobCalls.plan(random, 'receiver', { key, keyTtl, onDuplicate: 'ignore' })
    const values = Array.from({ length: random.between(1, 4) }, () => this.nextValue())

    const send = (t: Transaction): void => {
      for (const value of values) t.on(queue).send({ key }, random.pick(names), value, { key: value })
    }
    if (await this.jobCalls.transaction(client, send, undefined, receiver)) for (const value of values) this.checkTaken(value)
  }

  /** From then on, the model accounts for the message. */
  private checkTaken(value: string): void {
    if (!this.state.messages.some(({ body }) => body.includes(value)))
      this.calls.ports.fail('job-messages', `no job has taken the message ${value}, which was acknowledged`)
  }

  private pickWait({ raft, random }: JobClient): string | undefined {
    return hasQueueRule(raft.revision, 'handlersEndWaits') && random.chance(1, 2) ? random.pick(waits) : undefined
  }

  private async retry(client: JobClient, { id }: ModelJob): Promise<void> {
    await this.calls.attempt('change', client, () => client.queue.retry(id, limits))
  }

  /** A branch of the handler calls a step after a wait has suspended the job. */
  private async stepLate(job: Job<Chore>, { worker }: HandlerRun): Promise<void> {
    const { world, random } = worker.client
    await world.sleep(random.integer(200))

    // The log stores the stack, which differs between machines.
    const { stackTraceLimit } = Error
    Error.stackTraceLimit = 0
    const step = job.step('late', () => this.calls.ports.fail('job-steps', `a step of job ${job.id} runs after its attempt`))
    Error.stackTraceLimit = stackTraceLimit
    await Promise.allSettled([step])
  }

  private nextValue(): string {
    return `<message ${++this.sent}>`
  }
}
