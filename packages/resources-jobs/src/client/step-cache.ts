import type { SessionId } from '@copycat/utils'
import { sizeOfStep } from '../formats/job-records.ts'
import { isUnfollowed } from '../formats/step-operations.ts'
import { type NotedStep, stepLimits } from '../formats/step-records.ts'

/** Estimated bytes of memory for a step or an entry, not counting its strings. */
const recordBytes = 256

/** Just enough for the largest job: about 34 MiB. */
const defaultMaxBytes = stepLimits.bytes + (stepLimits.count + 1) * recordBytes

/** The first steps of a job. */
export interface CachedSteps {
  /** In which they were read. A cluster that goes back to a backup may reuse editions, but it ends all sessions. */
  readonly session: SessionId
  /** As long as the job has this edition, it has only gained steps. */
  readonly edition: number
  readonly steps: readonly NotedStep[]
}

/** The steps that a worker has read, so that it needs only the newer ones when it gets the same job again. */
export class StepCache {
  /** By job id, the least recently read first. */
  private readonly entries = new Map<number, CachedSteps & { readonly bytes: number }>()
  private readonly maxBytes: number
  private bytes = 0

  constructor(maxBytes: number = defaultMaxBytes) {
    this.maxBytes = maxBytes
  }

  get(id: number, session: SessionId): CachedSteps | undefined {
    const entry = this.entries.get(id)
    return entry?.session === session ? entry : undefined
  }

  set(id: number, read: CachedSteps): void {
    this.delete(id)

    // An unfollowed error is the only step that the queue replaces within an edition.
    const end = read.steps.findIndex(isUnfollowed)
    const steps = end === -1 ? read.steps : read.steps.slice(0, end)
    if (steps.length === 0) return

    const bytes = steps.reduce((sum, step) => sum + recordBytes + sizeOfStep(step), recordBytes)
    this.entries.set(id, { ...read, steps, bytes })
    this.bytes += bytes
    while (this.bytes > this.maxBytes) this.delete(this.entries.keys().next().value!)
  }

  delete(id: number): void {
    if (this.entries.size === 0) return

    this.bytes -= this.entries.get(id)?.bytes ?? 0
    this.entries.delete(id)
  }

  clear(): void {
    this.entries.clear()
    this.bytes = 0
  }
}
