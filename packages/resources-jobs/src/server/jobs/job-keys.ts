import { countField, numberKey, type NumberMap, recordField, textField, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import type { JobRecord } from '../../formats/job-records.ts'
import { FailedJobKeys } from './failed-job-keys.ts'
import { type HasTime, prefixOf, recordMap } from '../tables.ts'

interface KeyEntry {
  /** The id of the job that owns the deduplication key. 0: none. */
  readonly id: number
  /** Logged time at which the `keyTtl` of that job ends, less `JobKeys.shift`. 0: the job has not ended. */
  readonly until: number
  /** The id of a job that lost this key through `cancel` or `onDuplicate: 'replace'`, but is still active. 0: none. */
  readonly predecessor: number
}

const entryField = recordField<KeyEntry>({ id: countField, until: countField, predecessor: countField })
const unused: KeyEntry = { id: 0, until: 0, predecessor: 0 }

/** The keys by which a queue deduplicates jobs. The empty key is never in use. */
export class JobKeys {
  /** Milliseconds by which each `keyTtl` ends later than is stored. Downtime makes it negative. */
  shift = 0
  readonly failed: FailedJobKeys = new FailedJobKeys()
  private readonly entries = versionedMapOf(entryField)
  /** The keys whose `keyTtl` is running, sorted by `until` and job id. */
  private readonly expiries: NumberMap<string> = recordMap(textField)
  /** The ids of the clean-ups that hold back the next job with a key, sorted by that key and the id. */
  private readonly cleanups = versionedMapOf(countField)

  get cleanupParts(): Snapshottable[] {
    return [this.cleanups]
  }

  get parts(): Snapshottable[] {
    return [this.entries, this.expiries]
  }

  /** Logged time at which the next `keyTtl` ends, or `Infinity`. */
  get nextDue(): number {
    return this.expiries.firstKey + this.shift
  }

  /** Logged time at which the last `keyTtl` ends, or 0. */
  get lastDue(): number {
    return this.expiries.size === 0 ? 0 : this.expiries.lower(Infinity)!.key + this.shift
  }

  /** The keys whose `keyTtl` is running. */
  *reserved(): Generator<{ key: string; id: number; until: number }, void, undefined> {
    for (const { key: until, subkey: id, value: key } of this.expiries.entries()) yield { key, id, until: until + this.shift }
  }

  /** Logged time until which a job that has ended keeps its key, or 0. */
  reservedUntil({ id, spec }: JobRecord): number {
    const entry = this.entryOf(spec.key)
    return entry.id === id && entry.until !== 0 ? entry.until + this.shift : 0
  }

  /** Gives a key to a job that has ended, unless the key is in use. */
  reserve(key: string, id: number, until: number): void {
    if (key !== '' && this.entryOf(key) === unused) this.change(key, { id, until: until - this.shift })
  }

  /** The id of the job that has a key, or 0. */
  ownerOf(key: string): number {
    return this.entryOf(key).id
  }

  /** Whether an active job has lost its key, and so must not run again. */
  isSuperseded({ id, spec }: JobRecord): boolean {
    return this.entryOf(spec.key).predecessor === id
  }

  /** Whether the job that owns this key must not start yet, because the key's previous owner is still active. */
  isBlocked(key: string): boolean {
    return this.entryOf(key).predecessor !== 0
  }

  hasCleanups(key: string): boolean {
    return this.cleanups.size > 0 && this.cleanups.first(prefixOf(key)) !== undefined
  }

  /** The ids of the clean-ups that block any key. */
  *blockingCleanups(): Generator<number, void, undefined> {
    for (const [, id] of this.cleanups.entries()) yield id
  }

  setCleanup(key: string, id: number, isBlocking: boolean): void {
    if (isBlocking) this.cleanups.set(prefixOf(key) + numberKey(id), id)
    else this.cleanups.delete(prefixOf(key) + numberKey(id))
  }

  take(key: string, id: number): void {
    if (key === '') return

    this.change(key, { id, until: 0 })
    this.failed.onTaken(key)
  }

  /**
   * Frees a key at once, ignoring `keyTtl`.
   * @param predecessor the id of the job that owned the key, if it is still active.
   */
  free(key: string, predecessor?: number): void {
    if (key !== '') this.change(key, predecessor === undefined ? { id: 0, until: 0 } : { id: 0, until: 0, predecessor })
  }

  /**
   * Frees the key of an ended job, or starts its `keyTtl`.
   * @returns the id of the job that was blocked by this one, or 0.
   */
  onJobEnded({ id, state, spec: { key, keyTtl } }: JobRecord, time: number): number {
    const entry = this.entryOf(key)
    if (entry.predecessor === id) {
      this.change(key, { predecessor: 0 })
      return entry.id
    }
    if (entry.id !== id) return 0

    if (keyTtl === 0 || state === 'cancelled') this.free(key)
    else this.change(key, { until: time + keyTtl - this.shift })
    return 0
  }

  /** Frees the keys whose `keyTtl` is over. */
  expire(time: number, hasTime: HasTime): void {
    while (this.nextDue <= time && hasTime()) this.free(this.expiries.firstValue!)
  }

  /** Frees one key if its `keyTtl` is over. After downtime there may be so many that {@link expire} takes a while. */
  expireKey(key: string, time: number): void {
    const { until } = this.entryOf(key)
    if (until !== 0 && until + this.shift <= time) this.free(key)
  }

  shiftBy(millis: number): void {
    this.shift += millis
  }

  private entryOf(key: string): KeyEntry {
    return key === '' ? unused : (this.entries.get(key) ?? unused)
  }

  private change(key: string, change: Partial<KeyEntry>): void {
    const before = this.entryOf(key)
    const entry = { ...before, ...change }

    if (before.until !== 0) this.expiries.delete(before.until, before.id)
    if (entry.until !== 0) this.expiries.set(entry.until, key, entry.id)

    if (entry.id === 0 && entry.predecessor === 0) this.entries.delete(key)
    else this.entries.set(key, entry)
  }
}
