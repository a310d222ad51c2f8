import type { Assignment, Step } from '../formats/job-records.ts'
import { ReadSteps } from '../formats/step-operations.ts'
import { type AttemptId, ReadAssignment } from '../formats/worker-operations.ts'
import { hasQueueRule } from '../revisions.ts'
import type { QueueConnection } from './queue-connection.ts'

/** An assignment, with the wait at which the job stands, if any. */
export type WorkerAssignment = Assignment & { readonly reached?: string | undefined }

/** Reads what the `given` event had no room for. Undefined: the attempt has ended, or was told to stop. */
export async function readAssignment(queue: QueueConnection, { id, token }: AttemptId): Promise<WorkerAssignment | undefined> {
  if (!hasQueueRule(queue.client.revision, 'longWorkflows')) return queue.submitWithRetry(new ReadAssignment({ id, token }))

  const first = await queue.submitWithRetry(new ReadSteps({ id, token, from: 0 }))
  if (first === undefined) return undefined

  const steps: Step[] = [...first.steps]
  while (steps.length < first.count) {
    const page = await queue.submitWithRetry(new ReadSteps({ id, token, from: steps.length }))
    if (page === undefined) return undefined
    steps.push(...page.steps)
  }
  return { ...first.assignment!, steps, reached: first.reached }
}
