import type { Job } from '@copycat/resources-jobs'
import { CopycatError } from '@copycat/utils'
import type { Chore, JobClient, RaftClient, WorkerRecord } from './client-process.ts'
import { describe, type Fail, maxSkew, type ModelAttempt, type ModelState } from './model-state.ts'
import type { Outcome } from './queue-observer.ts'

/** So many abandoned handlers of a worker take no place. */
const maxAbandoned = 100

/** The step that has attempts of its own. */
export const retriedStep = { name: 'charge', attempts: 3 } as const

/** `suspended`: a wait, or a step that will be retried, has never settled. */
export type HandlerEnd = 'completed' | 'restarted' | 'failed' | 'unrecoverable' | 'snoozed' | 'suspended'

/** One call of a handler. */
export interface HandlerRun {
  readonly attempt: ModelAttempt
  readonly worker: WorkerRecord
  /** Undefined: the handler does not read it. */
  readonly signal: AbortSignal | undefined
  /**
   * The session lease under which it has begun, and its last renewal that is known here, by the client's clock. Later leases
   * count only when the worker has learnt that it still has its jobs, which cannot be seen from outside.
   */
  readonly lease: RaftClient['lease']
  renewedAt: number
  /** Whether it has begun a transaction that completes the job. */
  isCompleting: boolean
  /** The steps whose functions it has called. */
  readonly steps: Map<string, 'running' | 'succeeded' | 'failed'>
  /** What its worker may report. Undefined while it runs. */
  outcomes?: readonly Outcome[]
  isNotified?: boolean
  /** Whether the step with attempts of its own has rejected with its error. */
  hasFinalError?: boolean
  /** That error, if the handler throws it. */
  passedOn?: unknown
}

/** Judges what handlers see and do, by what the log says at that moment. */
export class HandlerOracle {
  private readonly state: ModelState
  private readonly fail: Fail
  private readonly runs = new Map<number, HandlerRun>()
  private readonly running = new Set<HandlerRun>()
  /** The ids and rounds of the jobs whose handlers have begun. */
  private readonly rounds = new Set<string>()

  constructor(state: ModelState, fail: Fail) {
    this.state = state
    this.fail = fail
  }

  began(job: Job<Chore>, worker: WorkerRecord, readsSignal: boolean): HandlerRun {
    const attempt = this.state.attempts.get(job.token)!
    const { raft } = worker.client
    const { options } = attempt.job
    const what = `the attempt ${job.token} of ${describe(attempt.job)}`

    if (this.runs.has(job.token)) this.fail('no-overlapping-attempts', `${what} runs twice`)
    if (attempt.end !== undefined) this.fail('no-overlapping-attempts', `${what} begins after it has ended`)
    if (job.id !== attempt.job.id || job.data.tag !== options.traceContext || job.name !== options.name)
      this.fail('job-calls', `${what} gets the data of ${job.data.tag}`)
    if ((job.data.restarts ?? 0) !== attempt.job.restarts) this.fail('job-calls', `${what} gets the data of another run`)
    if (worker.client.random.chance(1, 4) && job.maxAttempts !== options.attempts + (attempt.job.tally?.spared ?? 0))
      this.fail('attempt-accounting', `${what} sees a limit of ${job.maxAttempts} attempts`)

    // A handler that has read its count keeps that from restarting at 1.
    if (worker.client.random.chance(1, 2) && job.attempt !== attempt.number)
      this.fail('attempt-accounting', `${what} has the number ${job.attempt}, not ${attempt.number}`)

    const early = attempt.notBefore - raft.wall()
    if (early > 0 && attempt.timeOfDay - raft.wall() <= maxSkew)
      this.fail('job-not-early', `${what} begins ${Math.ceil(early)} ms early by the clock of its worker`)

    const round = `${job.id}/${attempt.round}`
    if (options.atMostOnce === true && this.rounds.has(round))
      this.fail('attempt-accounting', `${what} is a second one despite atMostOnce`)
    this.rounds.add(round)

    const others = this.runningIn(worker)
    const holding = others.filter((other) => other.attempt.end === undefined)
    if (holding.length >= worker.concurrency || others.length >= worker.concurrency + maxAbandoned)
      this.fail('job-concurrency', `${what} begins beside ${others.length} handlers, with a concurrency of ${worker.concurrency}`)

    const signal = readsSignal ? job.signal : undefined
    const run: HandlerRun = {
      attempt,
      worker,
      signal,
      lease: raft.lease,
      renewedAt: -Infinity,
      isCompleting: false,
      steps: new Map(),
    }

    signal?.addEventListener('abort', () => this.checkSignal(run))
    this.runs.set(job.token, run)
    this.running.add(run)
    this.noteRenewals(worker.client)
    return run
  }

  ended(run: HandlerRun, how: HandlerEnd): void {
    this.running.delete(run)
    if (how === 'suspended') {
      const isRetried = run.steps.get(retriedStep.name) === 'failed' && !run.hasFinalError
      run.outcomes = isRetried ? ['failed', 'stopped', 'stalled'] : ['snoozed']
    } else if (how === 'snoozed' || how === 'unrecoverable') run.outcomes = [how]
    else if (run.signal === undefined) run.outcomes = how === 'completed' ? [how] : [how, 'stopped', 'stalled']
    else if (run.signal.aborted) run.outcomes = [CopycatError.is(run.signal.reason, 'COPYCAT_LOCK_LOST') ? 'stalled' : 'stopped']
    else run.outcomes = [how]
  }

  noteRenewals({ raft }: JobClient): void {
    for (const run of this.running) {
      if (run.worker.client.raft === raft && run.lease.isValid()) run.renewedAt = raft.monotonic() - raft.millisSinceLastAck
    }
  }

  /** The signals must fire after three quarters of `lockDuration` without a renewal, or when the session lease has ended. */
  checkCutOff(client: JobClient): void {
    const { raft, loop } = client
    for (const { worker, signal, attempt } of this.running) {
      if (worker.client !== client || signal?.aborted !== false || attempt.end !== undefined || loop.isBlocked) continue
      if (raft.millisSinceLastAck > Math.max(0.75 * worker.lockDuration, raft.sessionTimeout) + 20)
        this.fail('job-signal', `the worker of ${describe(attempt.job)} is cut off, but its signal has not fired`)
    }
  }

  /** The log has a report, which must be the truth. */
  reported({ token, job }: ModelAttempt, outcome: Outcome, delay: number): void {
    const run = this.runs.get(token)
    if (run?.isCompleting === true && outcome === 'completed') return

    for (const [name, state] of run?.steps ?? []) {
      if (state === 'running' || (state === 'succeeded' && !job.steps.has(name)))
        this.fail('job-steps', `${describe(job)} is reported as ${outcome}, but its step ${name} is ${state} and not stored`)
    }

    const { name, attempts } = retriedStep
    if (outcome === 'failed' && run?.steps.get(name) === 'failed' && !job.steps.has(name)) {
      const failures = job.tally?.failed.get(name)
      if (failures?.has(token) !== true || failures.size >= attempts || delay === 0)
        this.fail('job-steps', `the step ${name} of ${describe(job)} is retried after ${failures?.size} failures and ${delay} ms`)
    }

    const outcomes = run === undefined ? ['returned'] : run.outcomes
    if (outcomes === undefined)
      this.fail('no-overlapping-attempts', `${describe(job)} is reported as ${outcome} while its handler runs`)
    else if (!outcomes.includes(outcome))
      this.fail('attempt-accounting', `${describe(job)} is reported as ${outcome}, not as ${outcomes[0]}`)
  }

  /** From now on the job may start elsewhere. */
  released({ token, job }: ModelAttempt): void {
    const run = this.runs.get(token)
    if (run === undefined || !this.running.has(run) || run.signal?.aborted !== false) return

    const { world, loop } = run.worker.client
    if (world.isUp && !loop.isBlocked)
      this.fail('job-signal', `${describe(job)} may start elsewhere, but its signal has not fired`)
  }

  /** The time has come at which a worker that closes must have fired the signals of its handlers. */
  checkInterrupted(worker: WorkerRecord): void {
    const run = this.runningIn(worker).find(({ signal, attempt }) => signal?.aborted === false && attempt.end === undefined)
    if (run !== undefined)
      this.fail('job-signal', `the worker of ${describe(run.attempt.job)} closes, but its signal has not fired`)
  }

  /** `onCompleted` or `onFailed` is called. @param states what it says that the job has become. */
  notified(token: number, states: readonly string[]): void {
    const run = this.runs.get(token)!
    const { job, end = 'active' } = run.attempt
    if (run.isNotified === true)
      this.fail('job-completion', `the worker tells twice how an attempt of ${describe(job)} has ended`)
    if (!states.includes(end))
      this.fail('job-completion', `the worker says that ${describe(job)} is ${states[0]}, but it is ${end}`)
    run.isNotified = true
  }

  /** The function of a step is called. */
  stepRuns({ attempt, signal, steps }: HandlerRun, name: string): void {
    steps.set(name, 'running')
    if (attempt.steps.has(name))
      this.fail('job-steps', `the step ${name} of ${describe(attempt.job)} runs again although it is stored`)
    if (signal?.aborted === true) this.fail('job-steps', `the step ${name} of ${describe(attempt.job)} begins after the signal`)
  }

  /** @param value the token of the attempt that has run the function. */
  stepReturned({ attempt, signal }: HandlerRun, name: string, value: number): void {
    const { job, token, steps, end } = attempt
    if (value !== (steps.get(name)?.token ?? token))
      this.fail('job-steps', `the step ${name} of ${describe(job)} returns a wrong value`)
    if (signal?.aborted === false && end === undefined && !job.steps.has(name))
      this.fail('job-steps', `the step ${name} of ${describe(job)} returns before it is stored`)
  }

  /** The step with attempts of its own has rejected with its error. That must be stored, so that the step never runs again. */
  gotFinalError(run: HandlerRun): void {
    const { job, end } = run.attempt
    const { name, attempts } = retriedStep
    run.hasFinalError = true
    if (end !== undefined) return

    if ((job.steps.get(name)?.outcome ?? 'value') === 'value')
      this.fail('job-steps', `the step ${name} of ${describe(job)} rejects with an error that is not stored`)
    if (run.steps.has(name) && (job.tally?.failed.get(name)?.size ?? 0) < attempts)
      this.fail('job-steps', `the step ${name} of ${describe(job)} rejects before it has used its attempts`)
  }

  /** `addCleanup` has returned, so the effect that it undoes may begin. */
  cleanupAdded({ attempt: { job, end } }: HandlerRun, step: string): void {
    if (end === undefined && !job.steps.has(step))
      this.fail('job-cleanups', `${describe(job)} goes on before '${step}' is stored`)
  }

  /** A signal needs a reason, and must not come early. */
  private checkSignal({ attempt, worker, signal, renewedAt }: HandlerRun): void {
    const { raft } = worker.client
    const { code } = signal!.reason as CopycatError

    const now = raft.monotonic()
    const reasons: Partial<Record<string, boolean>> = {
      COPYCAT_TIMEOUT: attempt.stop !== undefined && attempt.job.options.attemptTimeout !== undefined,
      COPYCAT_ABORTED: attempt.stop !== undefined && attempt.stop.reason !== 'timeout',
      COPYCAT_CLOSED: raft.isClosed || now + 1 >= worker.interruptsAt,
      COPYCAT_LOCK_LOST: attempt.end !== undefined || now + 1 >= renewedAt + 0.75 * worker.lockDuration,
    }
    if (reasons[code] !== true) this.fail('job-signal', `the signal of ${describe(attempt.job)} fires with ${code} too early`)
  }

  private runningIn(worker: WorkerRecord): HandlerRun[] {
    return [...this.running].filter((run) => run.worker === worker)
  }
}
