import { NumberMap, numberKey, numberKeyLength } from '@copycat/kit'
import { hashText, type Snapshottable, type VersionedMap } from '@copycat/state-machine'
import { limits } from '../formats/fields.ts'
import { blankJob, type ChildKind, type NewJob, newJobField, type StoredJob } from '../formats/records.ts'
import { lengthOfJob } from './store/job-memory.ts'
import type { Store } from './store/store.ts'
import { endOf, textTable } from './store/tables.ts'

/** The table measures the memory of each text that it stores or deletes. This many characters cost one step of work. */
const charactersPerStep = 2_048

/** The estimated memory of a successor in bytes, without its texts. */
const successorOverhead = 700

/** About this many characters of a successor's data are sampled for the state hash. */
const hashedCharacters = 8

/** The key prefix of a job's log rows, or of its child records of one kind. Without `kind`, the prefix covers all of them. */
export function attachmentPrefix({ serial }: StoredJob, kind?: ChildKind | 'log'): string {
  const kindInitial = kind?.[0] ?? ''
  return numberKey(serial) + kindInitial
}

/** Extracts the child's job key from the key of its record under the parent. */
export function childKeyOf(recordKey: string): string {
  return recordKey.slice(numberKeyLength + 1)
}

/**
 * What belongs to a job besides its own record: log rows, a parent's records of its children, and its successor. There can be any
 * number of rows and children, so their deletion is spread over commands.
 */
export class Attachments {
  /** The jobs that `keepLastIfActive` adds when an active job has finished, keyed by the serial number of the active job. */
  readonly successors: NumberMap<NewJob> = new NumberMap(newJobField, {
    hash: ({ definition }) => hashText(definition.data, hashedCharacters),
    bytes: ({ definition }) => successorOverhead + 2 * lengthOfJob({ ...blankJob, ...definition }),
  })
  /** Each key is {@link attachmentPrefix}, followed by the number of a log row or by the job key of a child. */
  readonly table: VersionedMap<string> = textTable()
  /** Key ranges of `table` that wait to be deleted by `collect`, as a map from start key to end key. */
  private readonly garbage = textTable()
  private readonly store: Store

  constructor(store: Store) {
    this.store = store
  }

  get parts(): Snapshottable[] {
    return [this.table, this.garbage, this.successors]
  }

  has(job: StoredJob, kind?: ChildKind): boolean {
    return this.table.size > 0 && this.table.first(attachmentPrefix(job, kind)) !== undefined
  }

  set(key: string, value: string): void {
    this.store.charge(value.length / charactersPerStep)
    this.table.set(key, value)
  }

  /** @returns whether the key was there. */
  delete(key: string): boolean {
    this.store.charge((this.table.get(key)?.length ?? 0) / charactersPerStep)
    return this.table.delete(key)
  }

  /**
   * Appends a row to a job's log.
   * @param keep rows to retain; 0: all.
   * @returns the number of rows.
   */
  addLog(job: StoredJob, row: string, keep: number): number {
    const rowKey = attachmentPrefix(job, 'log') + numberKey(job.logEnd)
    this.table.set(rowKey, row)

    const updated = this.store.update(job, { logEnd: Math.min(job.logEnd + 1, limits.number) })
    if (keep > 0) this.trimLog(updated, keep)

    const rowsBeforeTrim = updated.logEnd - updated.logStart
    return keep === 0 ? rowsBeforeTrim : Math.min(rowsBeforeTrim, keep)
  }

  trimLog(job: StoredJob, keep: number): void {
    const logStart = job.logEnd - keep
    if (logStart <= job.logStart) return

    const prefix = attachmentPrefix(job, 'log')
    this.garbage.set(prefix + numberKey(job.logStart), prefix + numberKey(logStart))
    this.store.update(job, { logStart })
  }

  /** Deletes the successor of a removed job, and marks its log and its child records for deletion. */
  discard(job: StoredJob): void {
    this.successors.delete(job.serial)
    if (this.has(job)) this.garbage.set(attachmentPrefix(job), endOf(attachmentPrefix(job)))
  }

  /**
   * Deletes discarded ranges while the command's work budget lasts.
   * @returns whether nothing is left.
   */
  collect(): boolean {
    const { garbage, table, store } = this
    if (garbage.size === 0) return true

    for (const [from, to] of garbage) {
      for (const key of table.keys(from)) {
        if (key >= to) break
        if (!store.executor.consumeStep()) return false
        this.delete(key)
      }

      garbage.delete(from)
      if (!store.executor.consumeStep()) break
    }

    return garbage.size === 0
  }
}
