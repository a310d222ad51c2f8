import { type Copycat, isResourcePath, type Transaction } from '@copycat/core'
import { checkOptions, ConfigurationError, SystemContext } from '@copycat/utils'
import { type BackendFactory, ConnectionClosedError, type IQueueBackend, type Job, RedisQueueBackend } from 'bullmq'
import { CopycatBackend } from './client/copycat-backend.ts'
import { Host } from './client/host.ts'
import type { BackendOptions } from './client/job-processing.ts'

/**
 * Options for {@link createBackend}.
 * @experimental
 */
export interface BullMQBackendOptions {
  /**
   * The path of the resource that holds the queues, or a function that gives the path for each queue. Each resource has its own
   * quota and permissions. The queues of one flow must have the same path, and all processes must choose the same paths.
   * @default '/bullmq'
   */
  readonly path?: string | ((name: string, prefix: string) => string) | undefined
}

/**
 * Makes Copycat a BullMQ backend. Pass the result to BullMQ's `setDefaultBackendFactory`, or as the last argument of a
 * constructor. The `connection` option of queues and workers is then ignored, but workers require one: pass `{}`.
 *
 * The resource is created when a queue is first used. The replicas must have `BullMQQueues` among their `resources`.
 *
 * If you delete the resource, call this again, and create new queues and workers. In tests, open a `TestCluster` with
 * `time: 'real'`, because BullMQ uses real timers. Breaking BullMQ's rules throws its usual errors, and any call can also reject
 * with Copycat's.
 *
 * The manual has the main differences from Redis. These are the smaller ones:
 * - `retryJobs`, `promoteJobs` and the release of a parent job always preserve priorities and delays.
 * - The `limit` of `clean` counts the jobs removed, not those examined.
 * - Event ids aren't timestamps, so with a `lastEventId` from Redis, you receive only new events.
 * - A rate limit with `max: 0` means no limit, and so does a global one below 1. To stop a queue, pause it.
 * - `removeOrphanedJobs` and `removeDeprecatedPriorityKey` return 0.
 * - `job.addJob(client)` throws, and so does the backend's `paginate`, except for a job's children.
 * - `queue.getBackend().client` is `undefined`, so Bull Board has no page for the Redis server.
 * - `Relay`, BullMQ Pro and BullMQ for other languages need Redis.
 *
 * These limits apply, in characters unless they say otherwise:
 * - Job data or a return value, as JSON: 4,194,304, and 8 MiB per call. With a larger return value, the job completes without it,
 *   and the worker emits `error`.
 * - Options, progress or a log line: 524,288. Failure reasons and stack traces are cut to that length.
 * - A job id: 1,024, without U+0000. A job name or deduplication id: 4,096.
 * - A queue name with its prefix, a worker name or a scheduler id: 512.
 * - Stored events: 8 MiB per queue and 12 MiB per resource, of which the oldest are dropped first.
 * - Jobs in one `FlowProducer` call: 5,000. Add more children with `addBulk` and the `parent` option.
 *
 * Over the memory quota, you can still run, retry and remove jobs, but:
 * - Adding a job rejects with `QuotaError`.
 * - Return values and stack traces go into a small reserve. Once that is full, jobs finish without them, the worker emits
 *   `error`, and a parent fails if its child's result is lost.
 * - `job.updateData` and job schedulers use that reserve too, and then reject. A scheduler's job stalls and is retried.
 * - `job.log` and `job.updateProgress` store nothing, and events reach only the listeners that are connected.
 * @param copycat a client or a replica. Closing a queue leaves it open.
 * @throws {ConfigurationError}
 * @experimental
 */
export function createBackend(copycat: Copycat, options: BullMQBackendOptions = {}): BackendFactory<IQueueBackend> {
  checkOptions(options, { path: checkPath }, 'createBackend(options)')
  if (typeof copycat?.create !== 'function') throw new ConfigurationError('copycat', copycat, 'must be a client or a replica')

  const { path = '/bullmq' } = options
  const host = new Host({
    copycat,
    pathOf: typeof path === 'function' ? path : () => path,
    // BullMQ timestamps jobs with `Date.now()`, so use the same clock, also when a test fakes it.
    now: () => Date.now(),
    context: new SystemContext(),
    // `finishedErrors` needs no Redis connection. It is the only public way to build BullMQ's errors, whose messages programs
    // match.
    errorOf: (refusal) => RedisQueueBackend.prototype.finishedErrors(refusal),
    closedError: () => new ConnectionClosedError(),
  })

  return (name, queueOptions, { withBlockingConnection = false } = {}) =>
    new CopycatBackend(host, name, queueOptions as BackendOptions, withBlockingConnection)
}

/**
 * Completes a job together with the other writes of a transaction. Those then take effect exactly once, no matter how often the
 * job runs. The job stays completed, whatever its processor returns or throws afterwards.
 * @param job a job that a worker in this process has fetched through the same client or replica as the transaction.
 * @param returnValue the result of the job, in place of what the processor returns.
 * @throws {ConfigurationError} when the job is not on Copycat, or has no lock. The transaction rejects with `LockLostError`
 * if the lock was lost, and with `ApplicationError` if the job has unprocessed or failed children.
 * @experimental
 */
export function completeInTransaction<Data, Result>(
  transaction: Transaction,
  job: Job<Data, Result>,
  returnValue?: Result,
): void {
  // BullMQ offers no public way from a job to its backend.
  const backend = job['backend'] as Partial<CopycatBackend> | undefined
  if (backend?.completeIn === undefined)
    throw new ConfigurationError('job', job.id, 'must come from a Copycat worker that is not sandboxed')
  backend.completeIn(transaction, job, returnValue)
}

function checkPath(option: string, value: unknown): void {
  if (typeof value === 'function' || isResourcePath(value)) return
  throw new ConfigurationError(option, value, 'must be the path of a resource, or a function that returns one')
}
