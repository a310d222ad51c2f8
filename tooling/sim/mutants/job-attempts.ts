import type { Mutant } from './mutant.ts'

const attempts = 'resources-jobs/src/server/life-cycle/attempts.ts'
const transitions = 'resources-jobs/src/server/life-cycle/job-transitions.ts'
const workers = 'resources-jobs/src/server/worker-table.ts'
const worker = 'resources-jobs/src/client/worker.ts'
const attempt = 'resources-jobs/src/client/attempt.ts'
const verdict = 'resources-jobs/src/client/verdict.ts'
const lock = 'resources-jobs/src/client/worker-lock.ts'
const workersTest = 'resources-jobs/test/client/workers.test.ts'

/** Bugs in how the attempts of jobs end: when their worker is stopped, is slow, hangs or has crashed. */
export const jobAttempts: readonly Mutant[] = [
  {
    name: 'drain-uses-attempt',
    bug: 'A job that a drain has stopped loses an attempt.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [
      {
        file: attempts,
        replace: 'this.interrupt(job, worker, false, logEntry)',
        by: 'this.interrupt({ ...job, attempts: job.attempts + 1 }, worker, false, logEntry)',
      },
    ],
  },
  {
    name: 'drain-counts-as-stall',
    bug: 'A job that a drain has stopped counts as stalled.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [{ file: worker, replace: "attempt.interrupt(reason, 'stopped')", by: "attempt.interrupt(reason, 'stalled')" }],
  },
  {
    name: 'stopped-job-loses-position',
    bug: 'A job that was stopped goes to the end of the line.',
    caughtBy: ['job-order'],
    profile: ['jobs'],
    edits: [
      {
        file: attempts,
        replace: 'this.interrupt(job, worker, false, logEntry)',
        by: 'this.interrupt({ ...job, place: 0 }, worker, false, logEntry)',
      },
    ],
  },
  {
    name: 'stopping-worker-counts-as-stalled',
    bug: 'The jobs of a stopping worker count as stalled when its session ends first.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [{ file: attempts, replace: "worker.stage === 'running' ? stalledEnd : stoppedEnd", by: 'stalledEnd' }],
  },
  {
    name: 'drain-signals-late',
    bug: 'A drain fires the signals only at its end, when handlers can no longer write.',
    caughtBy: ['job-signal'],
    profile: ['jobs'],
    edits: [{ file: 'client/src/draining.ts', replace: 'Math.min(stopNotice, timeout / 2)', by: '0' }],
  },
  {
    name: 'idle-members-leave-at-once',
    bug: 'When all members drain together, the idle ones take the majority away from clients that are finishing their jobs.',
    caughtBy: ['drain-keeps-majority'],
    profile: ['jobs'],
    edits: [{ file: 'raft/src/server/raft-server.ts', replace: 'stayWhileNeeded(stayTimeout,', by: 'stayWhileNeeded(0,' }],
  },
  {
    name: 'short-drain-signals-at-once',
    bug: 'A drain with a short timeout fires the signals at once.',
    caughtBy: ['job-signal'],
    profile: ['jobs'],
    edits: [{ file: 'client/src/draining.ts', replace: 'Math.min(stopNotice, timeout / 2)', by: 'stopNotice' }],
  },
  {
    name: 'worker-close-signals-late',
    bug: 'A worker that closes fires the signals only at the end of its timeout.',
    caughtBy: ['job-signal'],
    profile: ['jobs'],
    edits: [{ file: worker, replace: 'Math.min(stopNotice, timeout / 2)', by: '0' }],
  },
  {
    name: 'jobs-lost-with-session',
    bug: 'The jobs of a worker are taken from it when its session ends.',
    caughtBy: ['no-overlapping-attempts'],
    profile: ['jobs'],
    edits: [{ file: workers, replace: 'session: 0, lockedUntil: lockEndOf(worker, time)', by: 'session: 0, lockedUntil: time' }],
  },
  {
    name: 'worker-not-claimed',
    bug: 'The next session does not claim the worker.',
    caughtBy: ['jobs-finish', 'job-signal'],
    profile: ['jobs'],
    edits: [
      {
        file: worker,
        replace: 'held === undefined || this.abandoned !== this.registeredAbandoned',
        by: 'held !== undefined && this.abandoned !== this.registeredAbandoned',
      },
    ],
  },
  {
    name: 'claimed-worker-expires',
    bug: 'The lock of a worker runs out although it was claimed in time.',
    caughtBy: ['no-overlapping-attempts'],
    profile: ['jobs'],
    edits: [{ file: workers, replace: "stage === 'interrupted' ? known!.lockedUntil : 0", by: 'known?.lockedUntil ?? 0' }],
  },
  {
    name: 'catch-up-skips-missed-jobs',
    bug: 'A worker that catches up does not run the jobs that never arrived.',
    caughtBy: ['jobs-finish'],
    profile: ['jobs'],
    edits: [{ file: worker, replace: 'this.accept(one, undefined, undefined)', by: '' }],
  },
  {
    name: 'catch-up-keeps-canceled-jobs',
    bug: 'A worker that catches up does not stop the jobs that were cancelled.',
    caughtBy: ['job-signal'],
    profile: ['jobs'],
    edits: [{ file: worker, replace: 'this.attempts.withToken(one.token)?.stop(one.stop)', by: '' }],
  },
  {
    name: 'report-not-retried',
    bug: 'A report that has failed with its session is not repeated.',
    caughtBy: ['no-overlapping-attempts', 'jobs-finish'],
    profile: ['jobs'],
    edits: [
      {
        file: 'resources-jobs/src/client/reports.ts',
        replace: 'queue.submitWithRetry(command, hasResult || restart !== undefined)',
        by: "queue.submit(command).catch(() => 'stale' as const)",
      },
    ],
  },
  {
    name: 'handler-starts-without-lease',
    bug: 'A worker begins a handler although its session may have ended.',
    caughtBy: [],
    test: { file: workersTest, title: 'begins no job' },
    edits: [{ file: lock, replace: 'return this.lease?.isValid() === true', by: 'return true' }],
  },
  {
    name: 'hung-job-stays-active',
    bug: 'The job of a handler that ignores its signal stays active.',
    caughtBy: ['jobs-on-time'],
    profile: ['jobs'],
    edits: [{ file: transitions, replace: 'due: time + lockDuration', by: 'due: 0' }],
  },
  {
    name: 'handler-grace-halved',
    bug: 'A handler has only half of lockDuration to react to its signal.',
    caughtBy: ['no-overlapping-attempts'],
    profile: ['jobs'],
    edits: [{ file: transitions, replace: 'due: time + lockDuration', by: 'due: time + Math.ceil(lockDuration / 2)' }],
  },
  {
    name: 'abandoned-handler-keeps-slot',
    bug: 'An abandoned handler keeps its place in the worker.',
    caughtBy: ['jobs-finish'],
    profile: ['jobs'],
    edits: [{ file: worker, replace: 'if (attempt.job === undefined || !this.leavePlace(attempt)) return', by: 'return' }],
  },
  {
    name: 'unbounded-abandoned-handlers',
    bug: 'A worker abandons any number of handlers, and goes on.',
    caughtBy: ['job-concurrency'],
    profile: ['jobs'],
    edits: [{ file: worker, replace: 'const maxAbandoned = 100', by: 'const maxAbandoned = 1_000' }],
  },
  {
    name: 'crashed-worker-lock-doubled',
    bug: 'The jobs of a crashed worker wait for twice its lockDuration.',
    caughtBy: ['jobs-on-time'],
    profile: ['jobs'],
    edits: [{ file: workers, replace: 'time + lockDuration : lockedUntil', by: 'time + 2 * lockDuration : lockedUntil' }],
  },
  {
    name: 'stall-uses-attempt',
    bug: 'Each stall uses an attempt.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [{ file: attempts, replace: 'attempts: job.attempts - 1, interruptions }', by: 'interruptions }' }],
  },
  {
    name: 'draining-job-retried-at-once',
    bug: 'A job that makes its process drain is retried at once, for ever.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [
      { file: attempts, replace: "if (job.stop !== 'requeue') return this.interrupt(job, worker, false, logEntry)", by: '' },
    ],
  },
  {
    name: 'drain-fails-interrupted-job',
    bug: 'Drains fail a job that has reached its maxInterruptions.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [
      {
        file: attempts,
        replace: 'this.interrupt(job, worker, false, logEntry)',
        by: 'this.interrupt(job, worker, true, logEntry)',
      },
    ],
  },
  {
    name: 'crash-fails-interrupted-jobs',
    bug: 'One crash fails every job that has reached its maxInterruptions.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [{ file: attempts, replace: 'worker.lastInterruptedToken > job.token', by: 'false' }],
  },
  {
    name: 'cut-off-worker-signals-late',
    bug: 'A worker that is cut off fires its signals after the jobs may have started elsewhere.',
    caughtBy: ['job-signal'],
    profile: ['jobs'],
    edits: [{ file: lock, replace: 'const trustedPart = 0.75', by: 'const trustedPart = 3' }],
  },
  {
    name: 'cut-off-worker-signals-early',
    bug: 'The signals fire as soon as the session may have ended.',
    caughtBy: ['job-signal'],
    profile: ['jobs'],
    edits: [{ file: lock, replace: 'const trustedPart = 0.75', by: 'const trustedPart = 0' }],
  },
  {
    name: 'client-close-without-signals',
    bug: 'The signals do not fire when the client closes.',
    caughtBy: ['job-signal'],
    profile: ['jobs'],
    edits: [
      {
        file: worker,
        replace: 'context.onAbort(client.stopping, () => this.onClientStopping())',
        by: 'context.onAbort(client.stopping, () => client.isClosed || this.onClientStopping())',
      },
    ],
  },
  {
    name: 'timely-claim-hides-stall',
    bug: 'A handler that has given up for lack of renewal has not stalled, if the claim comes in time.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [{ file: worker, replace: "${reason}`), 'stalled')", by: "${reason}`), 'stopped')" }],
  },
  {
    name: 'aborted-handler-completes-job',
    bug: 'A handler that returns early for its signal completes the job.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [
      {
        file: verdict,
        replace: 'if (interruption !== undefined && hasReadSignal) return interruption',
        by: '',
      },
    ],
  },
  {
    name: 'job-transaction-fails-with-session',
    bug: 'A transaction that completes a job fails with its session.',
    caughtBy: [],
    test: { file: workersTest, title: 'runs again if it completes' },
    edits: [
      {
        file: 'core/src/transaction/transaction-call.ts',
        replace: "error.outcome === 'not-applied' || consumed !== undefined",
        by: "error.outcome === 'not-applied'",
      },
    ],
  },
  {
    name: 'unsent-transaction-fails-with-session',
    bug: 'A transaction fails with its session although it has sent no writes.',
    caughtBy: ['job-completion'],
    profile: ['jobs'],
    edits: [{ file: 'core/src/transaction/transaction-call.ts', replace: 'this.mayRunAgain = attempt.hasLostSession', by: '' }],
  },
  {
    name: 'jobless-transaction-rerun',
    bug: 'Each transaction runs again after an unknown outcome, also without a job.',
    caughtBy: [],
    test: { file: workersTest, title: 'fails with its session' },
    edits: [
      {
        file: 'core/src/transaction/transaction-call.ts',
        replace: "error.outcome === 'not-applied' || consumed !== undefined",
        by: 'true',
      },
    ],
  },
  {
    name: 'requeued-job-overlaps',
    bug: 'A requeued job starts again while its handler still runs.',
    caughtBy: ['no-overlapping-attempts'],
    profile: ['jobs'],
    edits: [
      { file: transitions, replace: 'due: time + lockDuration', by: "due: time + (stop === 'requeue' ? 1 : lockDuration)" },
    ],
  },
  {
    name: 'requeue-uses-attempt',
    bug: 'A requeued job loses an attempt.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [
      {
        file: attempts,
        replace: "isRequeued ? 'stopped' : outcome",
        by: "isRequeued ? 'failed' : outcome",
      },
    ],
  },
  {
    name: 'at-most-once-reruns-after-stop',
    bug: 'A job that is atMostOnce starts again after its handler was stopped.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [{ file: attempts, replace: "case 'stopped': if (atMostOnce)", by: "case 'stopped': if (false)" }],
  },
  {
    name: 'at-most-once-reruns-after-stall',
    bug: 'A job that is atMostOnce starts again after a stall.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [{ file: attempts, replace: "case 'stalled': if (atMostOnce)", by: "case 'stalled': if (false)" }],
  },
  {
    name: 'copycat-error-uses-no-attempt',
    bug: 'An error of Copycat that a handler throws uses no attempt.',
    caughtBy: ['attempt-accounting'],
    profile: ['jobs'],
    edits: [
      {
        file: verdict,
        replace: 'const isFinal =',
        by: "if (error?.code === 'COPYCAT_TIMEOUT') return { outcome: 'stopped', error }; const isFinal =",
      },
    ],
  },
  {
    name: 'backoff-loses-position',
    bug: 'After its backoff, a job goes to the end of the line.',
    caughtBy: ['job-order'],
    profile: ['jobs'],
    edits: [
      { file: attempts, replace: 'this.runAgain(job, backoffAfter(', by: 'this.runAgain({ ...job, place: 0 }, backoffAfter(' },
    ],
  },
  {
    name: 'report-before-steps-settle',
    bug: 'An attempt is reported when one step fails, while another one is still running.',
    caughtBy: ['job-steps'],
    profile: ['jobs'],
    edits: [{ file: attempt, replace: 'await this.steps.whenIdle()', by: '' }],
  },
  {
    name: 'full-leader-keeps-leading',
    bug: 'A leader with a full disk rejects commands and drops results, although the other members have space.',
    caughtBy: ['truthful-errors', 'job-completion'],
    profile: ['jobs'],
    edits: [
      {
        file: 'raft/src/quotas/disk-space-reports.ts',
        replace: "if (others.filter((pressure) => pressure === 'none').length >= majority) return 'none'",
        by: '',
      },
    ],
  },
]
