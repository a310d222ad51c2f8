import type { OperationClient, Resource } from '@copycat/core'
import type { Command } from '@copycat/protocol'
import { checkOptions, ClosedError, ConfigurationError, toMilliseconds, withoutAsyncContext } from '@copycat/utils'
import type { JobWorker, WorkOptions } from '../job-types.ts'
import { revisionOf } from '../revisions.ts'
import { resolveHandlers } from './handlers-by-name.ts'
import { workRules } from './job-options.ts'
import { QueueConnection } from './queue-connection.ts'
import { Worker } from './worker.ts'

const defaultLockDuration = 30_000

/**
 * A client keeps its workers under this key. A hot reload may load this module again, and the new copy must still find the
 * workers of the old one.
 */
const workersKey = Symbol.for('copycat.job-workers')

type NotedWorker = JobWorker & { readonly names?: readonly string[] | undefined }
type ClientWithWorkers = OperationClient & { [workersKey]?: Map<string, Set<NotedWorker>> }

/**
 * Implements `DistributedJobQueue.work`.
 * @param submit sends a command with the signal and timeout of that call.
 */
export async function startWorker<T, R>(
  resource: Resource,
  handlers: unknown,
  options: WorkOptions<T, R>,
  submit: (command: Command) => Promise<void>,
): Promise<JobWorker> {
  const { handler, names } = resolveHandlers<T, R>(handlers)
  checkOptions(options, workRules, 'work(options)')

  const queue = new QueueConnection(resource)
  const { context, client } = queue
  if (client.closing.aborted || client.stopping.aborted)
    throw new ClosedError('the client is closing or closed', { outcome: 'not-applied' })

  const { sessionTimeout } = client
  const { concurrency = 1, onCompleted, onFailed } = options
  const lockDuration = toMilliseconds('lockDuration', options.lockDuration) ?? Math.max(defaultLockDuration, sessionTimeout)
  if (lockDuration < sessionTimeout)
    throw new ConfigurationError('lockDuration', lockDuration, `must be at least the session timeout, ${sessionTimeout} ms`)

  const settings = { concurrency, lockDuration, onCompleted, onFailed, names }
  const worker = withoutAsyncContext(() => new Worker(queue, handler, settings))
  try {
    if (worker.canRegister) {
      await submit(worker.registration())
      worker.onRegistered()
    }
  } catch (error) {
    void worker.close()
    throw error
  }

  if (options.signal !== undefined) worker.closeOn(options.signal)
  if (worker.isOpen && noteWorker(queue, worker))
    context.logger.warn(
      `this client already has a worker for '${context.path}', and both will receive jobs. After a hot reload the old one `
        + 'still runs the old code, so close it first. To run more jobs at once, use the concurrency option',
    )

  if (worker.isOpen && worker.awaitsSwitch)
    context.logger.warn(
      `a worker with a handler for each name gets no jobs of '${context.path}' until the cluster switches to revision `
        + `${revisionOf('namedWorkers')}. Finish the upgrade, or pass work() a single function`,
    )

  return worker
}

/**
 * Tracks a new worker on its client until it closes.
 * @returns whether the client has another open worker for this queue that takes some of the same jobs.
 */
function noteWorker<T, R>({ client, context: { path } }: QueueConnection, worker: Worker<T, R>): boolean {
  const owner = client as ClientWithWorkers
  owner[workersKey] ??= new Map()

  const byPath = owner[workersKey]
  const workers = byPath.get(path) ?? new Set()
  byPath.set(path, workers.add(worker))

  worker.onClose = () => {
    workers.delete(worker)
    if (workers.size === 0) byPath.delete(path)
  }

  return workers.values().some((other) => other !== worker && overlap(other.names, worker.names))
}

/** Undefined stands for all names. */
function overlap(names: readonly string[] | undefined, others: readonly string[] | undefined): boolean {
  return names === undefined || others === undefined || !new Set(names).isDisjointFrom(new Set(others))
}
