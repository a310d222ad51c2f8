import type { NumberMap } from '@copycat/kit'
import { TooLargeError } from '@copycat/protocol'
import type { Snapshottable } from '@copycat/state-machine'
import { type JobRecord, noSteps, sizeOfStep, type Step, stepField } from '../../formats/job-records.ts'
import { type NotedStep, pageBytesOf, type StepLimits, type StepNote, stepNoteField } from '../../formats/step-records.ts'
import { idMap, recordMap } from '../tables.ts'

/** Removing this many steps of a job counts as one step of the command's work budget. */
// Decides replicated state.
const stepsPerUnit = 8

/** Bytes of steps after which a page ends. It has at least one. */
const maxPageBytes = 256 * 1024

/** A job with fewer steps is searched one by one. */
const minIndexedSteps = 32

/** Estimated bytes of memory for a step without the characters of its strings, and for a note. */
const rowBytes = 136
const noteBytes = 156

/** What the table needs to know of a job. `stepBytes` is 0 if it has no steps. */
type StepOwner = Pick<JobRecord, 'id' | 'stepBytes'>

/** The stored steps of all jobs. Those of one job have numbers from 0, without gaps. */
export class StepTable {
  /** Keyed by job id and step number. */
  private readonly rows: NumberMap<Step> = recordMap(stepField, bytesOfStep)
  private readonly notes: NumberMap<StepNote> = recordMap(stepNoteField, () => noteBytes)
  /** By job id, how often the job has forgotten its latest steps. It tells workers that their caches are outdated. */
  private readonly rewinds = idMap()
  /** By job id, the numbers of the job's first steps by their names. Searches fill it, and snapshots don't have it. */
  private readonly indexes = new Map<number, { readonly numbers: Map<string, number>; length: number }>()
  private readonly consumeStep: () => void
  private readonly limits: () => StepLimits

  /** @param consumeStep charges the work budget of the current command. */
  constructor(consumeStep: () => void, limits: () => StepLimits) {
    this.consumeStep = consumeStep
    this.limits = limits
  }

  get parts(): Snapshottable[] {
    return [this.rows]
  }

  get noteParts(): Snapshottable[] {
    return [this.notes]
  }

  get rewindParts(): Snapshottable[] {
    return [this.rewinds]
  }

  onInstalled(): void {
    this.indexes.clear()
  }

  /** Frees memory once a job will store no further steps. */
  dropIndexOf(id: number): void {
    if (this.indexes.size > 0) this.indexes.delete(id)
  }

  rewindsOf(id: number): number {
    return this.rewinds.get(id) ?? 0
  }

  /** Called when a job is removed. */
  forgetRewinds(id: number): void {
    if (this.rewinds.size > 0) this.rewinds.delete(id)
  }

  countOf({ id, stepBytes }: StepOwner): number {
    return stepBytes === 0 ? 0 : this.rows.lower(id, Infinity)!.subkey + 1
  }

  at({ id }: Pick<JobRecord, 'id'>, number: number): NotedStep | undefined {
    const step = this.rows.get(id, number)
    const note = step && this.notes.get(id, number)
    return note === undefined ? step : { ...step!, note }
  }

  /** Whether replays keep the order of a job's steps. One that began before revision 4 may have acted on that of its calls. */
  isOrdered({ id, stepBytes }: StepOwner): boolean {
    return stepBytes !== 0 && this.notes.get(id, 0) !== undefined
  }

  /** The numbers of the steps whose notes say `isParallel`. */
  parallelOf(job: StepOwner): number[] {
    const numbers: number[] = []
    for (let number = 0, count = this.countOf(job); number < count; number++)
      if (this.notes.get(job.id, number)?.isParallel === true) numbers.push(number)
    return numbers
  }

  lastOf(job: StepOwner): NotedStep | undefined {
    return job.stepBytes === 0 ? undefined : this.at(job, this.countOf(job) - 1)
  }

  /** The steps of a job from a number on. */
  *from(job: Pick<JobRecord, 'id'>, first: number): Generator<NotedStep, void, undefined> {
    for (let number = first, step = this.at(job, number); step !== undefined; step = this.at(job, ++number)) yield step
  }

  /** Without their notes. */
  of({ id, stepBytes }: StepOwner): readonly Step[] {
    if (stepBytes === 0) return noSteps

    const steps: Step[] = []
    for (let step = this.rows.get(id); step !== undefined; step = this.rows.get(id, steps.length)) steps.push(step)
    return steps
  }

  pageOf(job: StepOwner, first: number): readonly NotedStep[] {
    if (job.stepBytes === 0) return noSteps

    const page: NotedStep[] = []
    let bytes = 0
    for (const step of this.from(job, first)) {
      page.push(step)
      bytes += pageBytesOf(step)
      if (bytes >= maxPageBytes) break
    }
    return page
  }

  numberOf(job: StepOwner, name: string): number | undefined {
    const count = this.countOf(job)
    if (count < minIndexedSteps) {
      for (let number = 0; number < count; number++) if (this.rows.get(job.id, number)!.name === name) return number
      return undefined
    }

    const index = this.indexes.getOrInsertComputed(job.id, () => ({ numbers: new Map<string, number>(), length: 0 }))
    for (; index.length < count; index.length++)
      index.numbers.getOrInsert(this.rows.get(job.id, index.length)!.name, index.length)
    return index.numbers.get(name)
  }

  find(job: StepOwner, name: string): NotedStep | undefined {
    const number = this.numberOf(job, name)
    return number === undefined ? undefined : this.at(job, number)
  }

  /** Whether a job with these further steps would be within the limits. */
  fits(job: StepOwner, steps: readonly Step[], { count, bytes }: StepLimits = this.limits()): boolean {
    const stepBytes = steps.reduce((sum, step) => sum + sizeOfStep(step), job.stepBytes)
    return this.countOf(job) + steps.length <= count && stepBytes <= bytes
  }

  /** @throws {TooLargeError} unless the job has room for these steps. */
  check(job: StepOwner, steps: readonly Step[], limits: StepLimits = this.limits()): void {
    if (!this.fits(job, steps, limits))
      throw new TooLargeError(`a job can have at most ${limits.count} steps, with ${limits.bytes} bytes in total`)
  }

  /** Stores or replaces a step. The caller must keep the job's `stepBytes`. */
  put(id: number, number: number, { name, value, next, note }: NotedStep): void {
    this.rows.set(id, { name, value, next }, number)
    if (note !== undefined) this.notes.set(id, note, number)
  }

  /** Stores further steps, and returns the job's new `stepBytes`. */
  append(job: StepOwner, steps: Iterable<NotedStep>): number {
    let number = this.countOf(job)
    let { stepBytes } = job
    for (const step of steps) {
      this.put(job.id, number++, step)
      stepBytes += sizeOfStep(step)
    }
    return stepBytes
  }

  /** Stores the progress of a job, and returns the changed job, which the caller must set. */
  withSteps(job: JobRecord, steps: readonly NotedStep[]): JobRecord {
    return { ...job, interruptions: 0, stepBytes: this.append(job, steps) }
  }

  /** Removes the step with this number and all later ones, and returns the changed job, which the caller must set. */
  withoutFrom(job: JobRecord, first: number): JobRecord {
    this.rewinds.set(job.id, this.rewindsOf(job.id) + 1)
    return { ...job, stepBytes: job.stepBytes - this.removeFrom(job.id, first) }
  }

  /** The caller must set the job's `stepBytes` to 0. */
  remove({ id, stepBytes }: StepOwner): void {
    if (stepBytes !== 0) this.removeFrom(id, 0)
  }

  /** @returns the size of the removed steps. */
  removeFrom(id: number, first: number): number {
    this.dropIndexOf(id)

    let bytes = 0
    for (let number = first, step = this.rows.delete(id, number); step !== undefined; step = this.rows.delete(id, number)) {
      this.notes.delete(id, number)
      bytes += sizeOfStep(step)
      if ((++number - first) % stepsPerUnit === 0) this.consumeStep()
    }
    return bytes
  }
}

/** Names count double, because V8 may store them with two bytes per character. */
function bytesOfStep({ name, value, next }: Step): number {
  return rowBytes + value.length + 2 * (name.length + next.length)
}
