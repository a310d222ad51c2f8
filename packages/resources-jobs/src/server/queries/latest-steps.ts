import { type JobRecord, wakeUpStep } from '../../formats/job-records.ts'
import { type NotedStep, pageBytesOf } from '../../formats/step-records.ts'
import type { StepWindow } from '../../formats/selection-operations.ts'
import type { QueueState } from '../queue-state.ts'

/** Bytes of steps after which a window ends. It has at least one. */
const maxWindowBytes = 256 * 1024

/** The steps in a window, and the number of the first. What `promote` has stored stays with the sleep that it has ended. */
export function latestSteps(
  { jobs }: QueueState,
  job: JobRecord,
  { before, limit }: StepWindow,
): { steps: NotedStep[]; firstStep: number } {
  const count = jobs.steps.countOf(job)
  const steps: NotedStep[] = []
  let firstStep = before === 0 ? count : Math.min(before, count)
  let bytes = 0

  while (firstStep > 0 && ((steps.length < limit && bytes < maxWindowBytes) || steps[0]!.name === wakeUpStep.name)) {
    firstStep -= 1
    const step = jobs.steps.at(job, firstStep)!
    steps.unshift(step)
    bytes += pageBytesOf(step)
  }
  return { steps, firstStep }
}
