import type { Transaction } from '@copycat/core'
import { type Job, type StepOptions, UnrecoverableError } from '@copycat/resources-jobs'
import { hasQueueRule } from '@copycat/resources-jobs/test/white-box'
import { CopycatError, TimeoutError } from '@copycat/utils'
import type { Calls } from '../resources/calls.ts'
import type { CallOracle } from './call-oracle.ts'
import type { Chore, JobClient, Result, WorkerRecord } from './client-process.ts'
import { type HandlerEnd, type HandlerOracle, type HandlerRun, retriedStep } from './handler-oracle.ts'
import type { JobCalls } from './job-calls.ts'
import { JobWorkflows } from './job-workflows.ts'

class StepError extends Error {}

const cleanupSteps = ['flow: undo first', 'flow: undo second'] as const
const stepFailure = 'the step went wrong'

/** Handlers that are quick or slow, block their process, hang, fail, snooze, take steps, and complete jobs by transactions. */
export class JobHandlers {
  /** When the handlers of `hanging` jobs end, in milliseconds of the run. */
  hangsUntil = 0
  readonly workflows: JobWorkflows
  private readonly calls: Calls
  private readonly jobCalls: JobCalls
  private readonly oracle: HandlerOracle
  private readonly callOracle: CallOracle
  private readonly drain: (client: JobClient) => void

  constructor(
    calls: Calls,
    jobCalls: JobCalls,
    oracle: HandlerOracle,
    callOracle: CallOracle,
    drain: (client: JobClient) => void,
  ) {
    this.calls = calls
    this.jobCalls = jobCalls
    this.oracle = oracle
    this.callOracle = callOracle
    this.drain = drain
    this.workflows = new JobWorkflows(calls, jobCalls)
  }

  async handle(job: Job<Chore>, worker: WorkerRecord): Promise<Result> {
    const run = this.oracle.began(job, worker, worker.client.random.chance(5, 6))
    let end: HandlerEnd = 'failed'
    try {
      end = await Promise.race([this.work(job, run), job.suspended.then(() => 'suspended' as const)])
      if (end === 'snoozed') job.snooze(worker.client.random.pick([0, 50, 900]))
      if (end === 'restarted') end = this.restart(job, run)
      if (end === 'unrecoverable') throw new UnrecoverableError('there is no such address')
      if (end === 'failed') throw job.token % 2 === 0 ? new Error('it went wrong') : new TimeoutError('a call has timed out')

      const isLarge = job.token % 16 === 0 && hasQueueRule(this.calls.ports.revision(), 'largeResults')
      return isLarge ? String(job.token).padEnd(70_000) : job.token
    } catch (error) {
      // A child that could never start fails the job, and so does the final error of a step.
      if (error instanceof UnrecoverableError || error === run.passedOn) end = 'unrecoverable'

      // The log stores the stack, which differs between machines and between a search and its replay.
      for (let each = error; each instanceof Error; each = each.cause) each.stack = each.name
      throw error
    } finally {
      this.oracle.ended(run, end)
    }
  }

  private async work(job: Job<Chore>, run: HandlerRun): Promise<HandlerEnd> {
    const { client, lockDuration } = run.worker
    const { random, world } = client
    const { kind } = job.data
    if (kind === 'hanging') await world.sleep(Math.max(0, this.hangsUntil - world.now()))

    // After the faults, handlers are quick. Otherwise a group with one place may still work on its backlog at the audit.
    if (this.isHealed(client)) return world.sleep(random.integer(30)).then(() => 'completed')
    if (kind === 'scheduled') return random.chance(1, 2) ? 'failed' : 'completed'

    const hasCleanups = job.id % 7 < 3 && kind !== 'cleanup' && hasQueueRule(job.data.revision, 'cleanups')
    if (hasCleanups) await this.addCleanup(job, run, cleanupSteps[0])
    await this.workflows.run(job, run)

    const hasSteps = job.id % 2 === 0
    if (hasSteps) await this.step(job, run, 'first')
    if (hasCleanups && hasSteps) await this.addCleanup(job, run, cleanupSteps[1])
    if (job.id % 3 === 0 && kind === 'plain') await this.runParallelSteps(job, run)
    if (job.id % 4 < 2 && kind === 'plain' && hasQueueRule(job.data.revision, 'stepAttempts')) await this.charge(job, run)
    if (kind === 'draining' && client.raft.isOpen) this.drain(client)

    const { sessionTimeout } = this.calls.options
    if (kind === 'poison') world.block(sessionTimeout + lockDuration + 300)
    else if (random.chance(1, 60)) world.block(random.between(sessionTimeout / 2, sessionTimeout + lockDuration))

    job.updateProgress(0.5)
    const isLong = kind === 'draining' || random.chance(1, 4)
    await this.pause(client, isLong ? random.between(1_000, 8_000) : random.integer(150), run.signal)

    if (run.signal?.aborted === true) await this.linger(run)
    if (hasSteps) await this.step(job, run, 'second')
    if (hasCleanups && job.id % 7 === 0) await job.withdrawCleanup(cleanupSteps[0])

    const dice = random.integer(20)
    if (dice < 4) await this.complete(job, run)
    else if (dice < 6) this.straggle(job, run)

    // If the transaction has ended the job, nothing of what follows counts.
    if (dice === 0 && run.attempt.end === 'completed') await world.sleep(3 * lockDuration)
    if (dice < 10) return 'failed'
    if (dice < 12) return 'snoozed'
    if (dice < 13) return 'unrecoverable'
    return dice < 16 ? 'restarted' : 'completed'
  }

  /** A receiver restarts only once, because it would otherwise forget the key of a message that is being sent again. */
  private restart(job: Job<Chore>, { worker }: HandlerRun): HandlerEnd {
    const { kind, restarts = 0 } = job.data
    if (restarts === (kind === 'receiver' ? 1 : 2) || !hasQueueRule(worker.client.raft.revision, 'restarts')) return 'completed'

    job.restart({ ...job.data, restarts: restarts + 1 })
    return 'restarted'
  }

  private async addCleanup(job: Job<Chore>, run: HandlerRun, step: string): Promise<void> {
    await job.addCleanup(step, this.jobCalls.planCleanup(run.worker.client.random))
    this.oracle.cleanupAdded(run, step)
  }

  private isHealed({ world }: JobClient): boolean {
    return world.now() > this.calls.options.faultMillis
  }

  private pause({ world }: JobClient, millis: number, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      if (signal?.aborted === true) resolve()
      signal?.addEventListener('abort', () => resolve())
      void world.sleep(millis).then(resolve)
    })
  }

  /** Reacts to the signal at once, late, too late, or never. */
  private async linger({ worker: { client, lockDuration }, signal }: HandlerRun): Promise<void> {
    // A worker that regains its lock keeps the job until the handler ends.
    const longest = CopycatError.is(signal!.reason, 'COPYCAT_LOCK_LOST') ? lockDuration : 3_600_000
    await client.world.sleep(client.random.pick([0, 0, 100, lockDuration / 2, 1.5 * lockDuration, longest]))
  }

  /** One step often fails while the other is still running. */
  private async runParallelSteps(job: Job<Chore>, run: HandlerRun): Promise<void> {
    const fails = run.worker.client.random.chance(1, 2)
    await Promise.all([this.step(job, run, 'slow', 600), this.step(job, run, 'unreliable', 50, fails)])
  }

  /** A step with attempts of its own. After its final error, the handler compensates, or lets the job fail. */
  private async charge(job: Job<Chore>, run: HandlerRun): Promise<void> {
    const { name, attempts } = retriedStep
    try {
      await this.step(job, run, name, 100, run.worker.client.random.chance(2, 3), { attempts, backoff: { delay: 40 } })
    } catch (error) {
      // The `attemptTimeout` may have been its last failure. If it has hit this attempt instead, the next step rejects too.
      if (error instanceof TimeoutError) return this.step(job, run, 'refund')
      if ((error as Error).message !== stepFailure) throw error

      this.oracle.gotFinalError(run)
      if (job.id % 8 < 4) return this.step(job, run, 'refund')
      run.passedOn = error
      throw error
    }
  }

  private async step(
    job: Job<Chore>,
    run: HandlerRun,
    name: string,
    maxMillis: number = 50,
    fails: boolean = false,
    options?: StepOptions,
  ): Promise<void> {
    const { world, random } = run.worker.client
    const fn = async (): Promise<number> => {
      this.oracle.stepRuns(run, name)
      await world.sleep(random.integer(maxMillis))
      run.steps.set(name, fails ? 'failed' : 'succeeded')
      // The log stores the stack, which differs between machines.
      if (fails) throw Object.assign(new StepError(stepFailure), { stack: 'Error' })

      return job.token
    }

    const value = await (options === undefined ? job.step(name, fn) : job.step(name, fn, options)).catch((error: unknown) => {
      if (error instanceof StepError) this.calls.ports.fail('job-steps', `the step ${name} throws a class that a replay lacks`)
      throw error
    })
    this.oracle.stepReturned(run, name, value)
  }

  /** Leaves work behind that tries to complete the job later, and gets past the checks of the client. Only the token stops it. */
  private straggle(job: Job<Chore>, run: HandlerRun): void {
    const { world, random } = run.worker.client
    if (run.attempt.end !== undefined) return

    const precondition = job.precondition()
    const late = Object.create(job, { precondition: { value: () => precondition } }) as Job<Chore>
    void world.sleep(random.integer(300)).then(() => this.complete(late, run))
  }

  private async complete(job: Job<Chore>, run: HandlerRun): Promise<void> {
    const { client } = run.worker
    const write = (t: Transaction): void => {
      t.on(client.queue).complete(job, job.token)
      t.on(client.receipts).set(job.token, true)
    }

    run.isCompleting = true
    if (await this.jobCalls.transaction(client, write, run.attempt.job)) this.callOracle.committed(job.token)
  }
}
