import { LocateWorker, ReleaseWorker } from '../formats/process-operations.ts'
import type { WorkerName } from '../formats/worker-operations.ts'
import { hasQueueRule } from '../revisions.ts'
import type { QueueConnection } from './queue-connection.ts'

/**
 * Tells the queue in which process a registered worker runs, and releases the jobs of the workers whose processes on this machine
 * have exited. Never rejects: if it fails, those jobs start again after their `lockDuration`.
 */
export async function releaseExitedWorkers(queue: QueueConnection, name: WorkerName): Promise<void> {
  const processes = queue.client.localProcesses?.()
  if (processes === undefined || !hasQueueRule(queue.client.revision, 'workerProcesses')) return

  try {
    const others = await queue.submitWithRetry(
      new LocateWorker({ ...name, scope: processes.scope, process: processes.self }),
      true,
    )
    const exited = others.filter(({ process }) => processes.hasExited(process))
    await Promise.all(exited.map((worker) => queue.submitWithRetry(new ReleaseWorker(worker))))
  } catch (error) {
    queue.context.logger.debug(`could not look for exited workers of '${queue.context.path}'`, error)
  }
}
