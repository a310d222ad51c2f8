import { utf8Length } from '@copycat/buffer'
import { hashText, mixHash } from '@copycat/state-machine'
import { limits } from '../formats/fields.ts'
import type { JobInput } from '../formats/job-records.ts'
import { cut } from './thrown-value.ts'

/** Bytes of jobs after which a batch ends. It has at least one. */
const maxBatchBytes = 512 * 1024

/** Characters that are left of a name that has no room for the number of a batch. */
const shortNameLength = 100

/** How far a call of `addChildren` has got. Each batch stores this as the value of its step. */
export interface BatchProgress {
  readonly added: number
  readonly total: number
  /** Of the children that are added. */
  readonly hash: number
}

/** The name of the step that adds a batch. Later attempts find the step by it, so it must never change. */
export function batchNameOf(step: string, part: number): string {
  return part === 1 ? step : derivedNameOf(step, `part ${part}`)
}

/** The name of a step that belongs to another one. Like {@link batchNameOf}, it must never change. */
export function derivedNameOf(step: string, suffix: string): string {
  const name = `${step} (${suffix})`
  if (utf8Length(name) <= limits.nameBytes) return name

  // The hash tells apart long names that begin alike.
  return `${cut(step, shortNameLength)} ${hashText(step, Infinity)} (${suffix})`
}

/** Divides the children of one call into batches. */
export class ChildBatches<Job> {
  private readonly jobs: readonly Job[]
  private readonly inputOf: (job: Job) => JobInput
  private progress: BatchProgress

  constructor(jobs: readonly Job[], inputOf: (job: Job) => JobInput) {
    this.jobs = jobs
    this.inputOf = inputOf
    this.progress = { added: 0, total: jobs.length, hash: 0 }
  }

  /** Skips the children that an earlier attempt has added. @returns false if it had another list. */
  skipTo({ added, total, hash }: BatchProgress): boolean {
    if (total !== this.jobs.length) return false

    while (this.progress.added < added) this.take()
    return this.progress.hash === hash
  }

  next(): { jobs: Job[]; inputs: JobInput[]; progress: BatchProgress } {
    const first = this.progress.added
    const inputs: JobInput[] = []
    let bytes = 0
    while (this.progress.added < this.jobs.length && inputs.length < limits.jobs) {
      const input = this.inputOf(this.jobs[this.progress.added]!)
      const { data, name, key, group } = input.spec
      bytes += data.length + name.length + key.length + group.length
      if (bytes > maxBatchBytes && inputs.length > 0) break

      inputs.push(this.take(input))
    }
    return { jobs: this.jobs.slice(first, this.progress.added), inputs, progress: this.progress }
  }

  /** A key identifies a child, whose data may then differ between attempts, for example by a timestamp. */
  private take(input: JobInput = this.inputOf(this.jobs[this.progress.added]!)): JobInput {
    const { added, total, hash } = this.progress
    const { key, data } = input.spec
    this.progress = { added: added + 1, total, hash: mixHash(hash, hashText(key === '' ? data : key, Infinity)) }
    return input
  }
}
