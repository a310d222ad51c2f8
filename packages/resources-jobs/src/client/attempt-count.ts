import type { Assignment } from '../formats/job-records.ts'
import type { AttemptCounts } from '../formats/step-operations.ts'
import { publicLimit } from './job-options.ts'

/** A handler's `job.attempt` and `job.maxAttempts`, which change when a step is stored, and what it has read of them. */
export class AttemptCount {
  attempt: number
  maxAttempts: number
  /** The highest `attempt` that the handler has read outside of its steps, or 0. */
  seenCount = 0
  private seenLimit = Infinity

  constructor({ attempt, spec }: Assignment) {
    this.attempt = attempt
    this.maxAttempts = publicLimit(spec.maxAttempts)
  }

  /** Whether the handler has read both numbers, and they were equal. */
  get believesLast(): boolean {
    return this.seenCount >= this.seenLimit
  }

  /** @param steers false inside a step, whose outcome a replay gets whatever the count is then. */
  read(name: 'attempt' | 'maxAttempts', steers: boolean): number {
    if (steers && name === 'attempt') this.seenCount = Math.max(this.seenCount, this.attempt)
    if (steers && name === 'maxAttempts') this.seenLimit = this.maxAttempts
    return this[name]
  }

  forgetReads(): void {
    this.seenCount = 0
    this.seenLimit = Infinity
  }

  update({ attempt, maxAttempts, spared }: AttemptCounts): void {
    this.attempt = attempt
    this.maxAttempts = publicLimit(maxAttempts) + spared
  }
}
