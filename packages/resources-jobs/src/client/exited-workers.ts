import { LocateWorker, ReleaseWorker, type WorkerProcess } from '../formats/process-operations.ts'
import type { WorkerName } from '../formats/worker-operations.ts'
import { hasQueueRule } from '../revisions.ts'
import type { QueueConnection } from './queue-connection.ts'

/** The cluster must first see a connection stay gone, so a refused release is tried this often, this far apart. */
const releaseTries = { count: 12, interval: 500 }

/**
 * Tells the queue in which process a registered worker runs, and releases the jobs of the workers whose processes on this machine
 * have exited. Never rejects: if it fails, those jobs start again after their `lockDuration`.
 */
export async function releaseExitedWorkers(queue: QueueConnection, name: WorkerName): Promise<void> {
  const { client, context } = queue
  const processes = client.localProcesses?.()
  if (processes === undefined || !hasQueueRule(client.revision, 'workerProcesses')) return

  try {
    const location = { ...name, scope: processes.scope, process: processes.self }
    const others = await queue.submitWithRetry(new LocateWorker(location), true)
    // Machines that were cloned from a memory snapshot share a scope, so the kernel's word alone is not enough.
    if (!hasQueueRule(client.revision, 'connectedWorkersStay')) return

    const exited = others.filter(({ process }) => processes.hasExited(process))
    await Promise.all(exited.map((worker) => release(queue, worker)))
  } catch (error) {
    context.logger.debug(`could not look for exited workers of '${context.path}'`, error)
  }
}

async function release(queue: QueueConnection, worker: WorkerProcess): Promise<void> {
  for (let tries = 1; !(await queue.submitWithRetry(new ReleaseWorker(worker))) && tries < releaseTries.count; tries++)
    await new Promise<void>((resolve) => queue.context.after(releaseTries.interval, resolve))
}
