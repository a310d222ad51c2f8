import type { OperationClient, Resource } from '@copycat/core'
import type { Command } from '@copycat/protocol'
import { checkCallback, checkOptions, ClosedError, ConfigurationError, toMilliseconds, withoutAsyncContext } from '@copycat/utils'
import type { JobHandler, JobWorker, WorkOptions } from '../job-types.ts'
import { workRules } from './job-options.ts'
import { QueueConnection } from './queue-connection.ts'
import { Worker } from './worker.ts'

const defaultLockDuration = 30_000

/**
 * A client keeps its workers under this key. A hot reload may load this module again, and the new copy must still find the
 * workers of the old one.
 */
const workersKey = Symbol.for('copycat.job-workers')

type ClientWithWorkers = OperationClient & { [workersKey]?: Map<string, Set<JobWorker>> }

/**
 * Implements `DistributedJobQueue.work`.
 * @param submit sends a command with the signal and timeout of that call.
 */
export async function startWorker<T, R>(
  resource: Resource,
  handler: JobHandler<T, R>,
  options: WorkOptions<T, R>,
  submit: (command: Command) => Promise<void>,
): Promise<JobWorker> {
  checkCallback('work(handler)', handler)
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

  const worker = withoutAsyncContext(() => new Worker(queue, handler, { concurrency, lockDuration, onCompleted, onFailed }))
  try {
    if (!context.isCreationPending) {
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

  return worker
}

/**
 * Tracks a new worker on its client until it closes.
 * @returns whether the client has another open worker for this queue.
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

  return workers.size > 1
}
