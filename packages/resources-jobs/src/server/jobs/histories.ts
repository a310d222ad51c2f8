import { countField, type NumberMap, recordField } from '@copycat/kit'
import { SnapshotList, type Snapshottable } from '@copycat/state-machine'
import type { JobRecord } from '../../formats/job-records.ts'
import { droppedDataMark } from '../../formats/step-records.ts'
import { type Message, type StoredMessage, storedMessageField } from '../../formats/workflow-records.ts'
import type { JobTable } from './job-table.ts'
import { idMap, recordMap } from '../tables.ts'

/** A completed or cancelled job without a history keeps data of up to this many bytes, so that people can recognize it. */
// Decides replicated state.
const maxKeptDataBytes = 512

/** Estimated bytes of memory for a step or a message, not counting its strings. */
// Decides replicated state.
const entryBytes = 320

const historyField = recordField<{ id: number; bytes: number }>({ id: countField, bytes: countField })

/** The job without its steps and its large data. The caller must remove the steps. */
export function withoutHistory(job: JobRecord, droppedData: string = droppedDataMark): JobRecord {
  const { spec, stepBytes } = job
  if (spec.data.length > maxKeptDataBytes) return { ...job, stepBytes: 0, spec: { ...spec, data: droppedData } }
  return stepBytes === 0 ? job : { ...job, stepBytes: 0 }
}

/** The completed and cancelled jobs that keep their steps, data and unread messages, for as long as there is room. */
export class Histories {
  /** The estimated memory that giving them all up would free. */
  bytes = 0
  /** Keyed by the position of the job, and so by its end. */
  private readonly kept = recordMap(historyField)
  /** The messages that they never read, keyed by job id and a number from 0. */
  private readonly messages: NumberMap<StoredMessage> = recordMap(storedMessageField)
  /** The ids of the jobs whose histories were given up. */
  private readonly lost = idMap()
  private readonly jobs: JobTable

  constructor(jobs: JobTable) {
    this.jobs = jobs
  }

  get parts(): Snapshottable[] {
    const bytes = new SnapshotList<number>(
      () => [this.bytes],
      ([stored]) => void (this.bytes = stored!),
    )
    return [this.kept, this.messages, this.lost, bytes]
  }

  isKept({ id, position }: JobRecord): boolean {
    return this.kept.get(position)?.id === id
  }

  isLost(id: number): boolean {
    return this.lost.size > 0 && this.lost.get(id) !== undefined
  }

  setLost(id: number): void {
    this.lost.set(id, id)
  }

  /** Called for a job with steps that has just completed or was cancelled. */
  keep(job: JobRecord): void {
    const { id, position, spec, stepBytes } = job
    const dataBytes = spec.data.length > maxKeptDataBytes ? spec.data.length : 0
    const messageBytes =
      this.messages.size === 0 ? 0 : this.messagesOf(id).reduce((sum, message) => sum + bytesOfMessage(message), 0)
    const bytes = dataBytes + stepBytes + entryBytes * this.jobs.steps.countOf(job) + messageBytes

    this.kept.set(position, { id, bytes })
    this.bytes += bytes
  }

  /** Adds a message to the history of a job, or of one that a restore has yet to bring. */
  addMessage(id: number, { name, body, sentAt }: StoredMessage): void {
    const last = this.messages.lower(id, Infinity)
    this.messages.set(id, { name, body, ...(sentAt !== undefined && { sentAt }) }, last?.key === id ? last.subkey + 1 : 0)

    const job = this.jobs.get(id)
    if (job === undefined) return

    const bytes = bytesOfMessage({ name, body })
    this.kept.set(job.position, { id, bytes: this.kept.get(job.position)!.bytes + bytes })
    this.bytes += bytes
  }

  *messagesOf(id: number): Generator<StoredMessage, void, undefined> {
    for (const { key, value } of this.messages.entries(id)) {
      if (key !== id) return
      yield value
    }
  }

  /** Gives up the history of the job that ended first, which stays. Call it only while {@link bytes} is above 0. */
  dropOldest(): void {
    const job = this.jobs.get(this.kept.firstValue!.id)!
    this.remove(job)
    this.setLost(job.id)

    this.jobs.steps.remove(job)
    this.jobs.set(withoutHistory(job))
  }

  /** Called when a job is removed, or a restore has never brought it. */
  remove({ id, position }: Pick<JobRecord, 'id' | 'position'>): void {
    if (this.lost.size > 0) this.lost.delete(id)
    if (this.kept.size > 0 && this.kept.get(position)?.id === id) this.bytes -= this.kept.delete(position)!.bytes
    for (let number = 0; this.messages.size > 0 && this.messages.delete(id, number) !== undefined;) number++
  }
}

function bytesOfMessage({ name, body }: Message): number {
  return entryBytes + name.length + body.length
}
