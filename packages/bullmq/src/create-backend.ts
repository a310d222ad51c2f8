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
