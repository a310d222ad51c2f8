import type { Assignment } from '../formats/job-records.ts'
import { ReadSteps } from '../formats/step-operations.ts'
import type { NotedStep } from '../formats/step-records.ts'
import { type AttemptId, ReadAssignment, type ReplayHints } from '../formats/worker-operations.ts'
import { hasQueueRule } from '../revisions.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { StepCache } from './step-cache.ts'

/** An assignment, with what the `given` event says about its replay. */
export type WorkerAssignment = Assignment & ReplayHints

/**
 * Reads what the `given` event had no room for, except the steps that are in the cache.
 * @returns undefined if the attempt has ended, or was told to stop.
 */
export async function readAssignment(
  queue: QueueConnection,
  { id, token }: AttemptId,
  cache: StepCache,
): Promise<WorkerAssignment | undefined> {
  const { client } = queue
  if (!hasQueueRule(client.revision, 'longWorkflows')) return queue.submitWithRetry(new ReadAssignment({ id, token }))

  const session = client.sessionId
  const cached = cache.get(id, session)
  const known = cached?.steps ?? []
  const first = await queue.submitWithRetry(new ReadSteps({ id, token, from: known.length, edition: cached?.edition }))
  if (first === undefined) return undefined
  if (cached !== undefined && client.sessionId !== session) return readAssignment(queue, { id, token }, cache)

  const { edition = 0 } = first
  const steps: NotedStep[] = edition === cached?.edition ? [...known, ...first.steps] : [...first.steps]
  while (steps.length < first.count) {
    const page = await queue.submitWithRetry(new ReadSteps({ id, token, from: steps.length }))
    if (page === undefined) return undefined
    steps.push(...page.steps)
  }

  cache.set(id, { session, edition, steps })
  const parallel = steps.flatMap(({ note }, position) => (note?.isParallel === true ? [position] : []))
  return { ...first.assignment!, steps, reached: first.reached, isOrdered: first.isOrdered, retried: first.retried, parallel }
}
