import type { Job } from '@copycat/resources-jobs'
import type { Calls } from '../resources/calls.ts'
import type { Chore, JobClient } from './client-process.ts'
import type { HandlerRun } from './handler-oracle.ts'
import { isUndeliverable, type JobCalls, limits } from './job-calls.ts'
import { describe, isOpen, type ModelJob, type ModelState } from './model-state.ts'

const names = ['go', 'stop']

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

  /** Adds a job that waits, sends a message, or cancels a parent. */
  async act(client: JobClient): Promise<void> {
    const { queue, random } = client
    const waiters = [...this.state.jobs.values()].filter((job) => this.jobCalls.kindOf(job) !== 'plain')
    const open = waiters.filter(isOpen)
    if (open.length < 2 || random.chance(1, 4))
      return this.jobCalls.addWorkflow(client, random.pick(['parent', 'receiver'] as const))

    const job = random.pick(random.chance(1, 8) ? waiters : open)
    if (job.children.length > 0 && random.chance(1, 2))
      await this.calls.attempt('change', client, () => queue.cancel(job.id, limits))
    else if (isOpen(job) && random.chance(1, 4)) await this.sendInTransaction(client, job)
    else await this.send(client, job, random.pick(names))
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

    await this.receive(job, run, 'flow: first', ['go'], job.id % 2 === 0 ? 1_500 : Infinity)
    await this.receive(job, run, 'flow: second', names, job.id % 3 === 0 ? 0 : 700)
  }

  private async fanOut(job: Job<Chore>, { attempt, worker }: HandlerRun): Promise<void> {
    const { random } = worker.client
    const planned = Array.from({ length: random.between(1, 3) }, () =>
      this.jobCalls.plan(random, random.pick(['plain', 'plain', 'plain', 'receiver', 'parent'] as const)),
    )
    await job.addChildren(
      'flow: add',
      planned.map(({ data, options }) => ({ data, ...options })),
    )
    if (job.id % 5 === 0) return

    const finished = await Array.fromAsync(await job.waitForChildren('flow: children'))
    const seen = finished.map(({ id, state, result }) => `${id} ${state} ${Number(result)}`).join()
    const expected = attempt.job.children.map(({ id, state, token }) => `${id} ${state} ${Number(token)}`).join()
    if (seen !== expected) this.calls.ports.fail('job-children', `${describe(attempt.job)} reads [${seen}], not [${expected}]`)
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
    if (!isRight) fail(`returns ${JSON.stringify(message)}, but has received ${JSON.stringify(body)}`)
    if (message === undefined) return

    const receiver = `${job.id} ${step}`
    if (this.receivers.getOrInsert(message.value, receiver) !== receiver) fail('returns a message that was read before')
  }

  /** Repeats the call after an unknown outcome, which an impatient client often has. */
  private async send(client: JobClient, job: ModelJob, name: string): Promise<void> {
    const key = this.nextValue()
    const send = (timeout: number): Promise<unknown> =>
      client.queue.send(job.id, name, key, { key, timeout }).catch((error: unknown) => {
        if (!isUndeliverable(error)) throw error
        if (!this.state.ends.has(job.id))
          this.calls.ports.fail('job-messages', `${describe(job)} is unfinished, but ${String(error)}`)
        return 'gone'
      })

    const impatient = await this.calls.attempt('send', client, () => send(client.random.logBetween(2, 500)), undefined, true)
    const answer = impatient ?? (await this.calls.attempt('send', client, () => send(limits.timeout)))
    if (typeof answer === 'object' && !job.messageKeys.has(key))
      this.calls.ports.fail('job-messages', `${describe(job)} lacks the message ${key}, which was acknowledged`)
  }

  private async sendInTransaction(client: JobClient, job: ModelJob): Promise<void> {
    const value = this.nextValue()
    await this.jobCalls.transaction(client, (t) => t.on(client.queue).send(job.id, 'go', value))
  }

  private nextValue(): string {
    return `<message ${++this.sent}>`
  }
}
