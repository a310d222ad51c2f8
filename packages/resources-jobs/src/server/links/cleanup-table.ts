import { countField, hashRecord, NumberMap } from '@copycat/kit'
import { memoryOf, type Snapshottable } from '@copycat/state-machine'
import { type AddedCleanup, addedCleanupField, type StoredCleanup, storedCleanupField } from '../../formats/cleanup-records.ts'
import { idMap, recordMap } from '../tables.ts'

/** No quota can refuse to add a clean-up, so a stored one is already charged for what its job will take. */
const reservedBytes = 1_000

/** The clean-ups that jobs have stored, and those that have become jobs. */
export class CleanupTable {
  /** Keyed by the id of the origin and a sequence number. */
  private readonly stored = new NumberMap(storedCleanupField, {
    hash: hashRecord,
    bytes: (cleanup) => memoryOf(cleanup) + reservedBytes,
  })
  /** Keyed by the id of the origin and its own. */
  private readonly added: NumberMap<AddedCleanup> = recordMap(addedCleanupField)
  /** By the id of the clean-up's job. */
  private readonly origins = idMap()
  /** By the id of a failed origin, the number of the first step that its clean-ups undo, plus 1. 0: it is of an earlier run. */
  private readonly undone: NumberMap<number> = recordMap(countField)

  get parts(): Snapshottable[] {
    return [this.stored, this.added, this.origins, this.undone]
  }

  get isEmpty(): boolean {
    return this.stored.size + this.added.size + this.undone.size === 0
  }

  /** In the order in which they were stored. */
  *storedBy(origin: number): Generator<StoredCleanup & { readonly number: number }, void, undefined> {
    for (const { key, subkey, value } of this.stored.entries(origin)) {
      if (key !== origin) return
      yield { ...value, number: subkey }
    }
  }

  store(origin: number, number: number, { step, spec }: StoredCleanup): void {
    this.stored.set(origin, { step, spec }, number)
  }

  unstore(origin: number, number: number): void {
    this.stored.delete(origin, number)
  }

  /** In the order in which they run. */
  *addedFor(origin: number): Generator<AddedCleanup, void, undefined> {
    for (const { key, value } of this.added.entries(origin)) {
      if (key !== origin) return
      yield value
    }
  }

  /** Undefined if the job is no clean-up. */
  addedAs(id: number): AddedCleanup | undefined {
    const origin = this.origins.size === 0 ? undefined : this.origins.get(id)
    return origin === undefined ? undefined : this.added.get(origin, id)
  }

  setAdded(cleanup: AddedCleanup): void {
    this.added.set(cleanup.origin, cleanup, cleanup.id)
    this.origins.set(cleanup.id, cleanup.origin)
  }

  /** The mark of a failed job whose clean-ups were added, as {@link setUndone} got it. */
  undoneOf(id: number): number | undefined {
    return this.undone.size === 0 ? undefined : this.undone.get(id)
  }

  setUndone(id: number, mark: number | undefined): void {
    if (mark === undefined) this.undone.delete(id)
    else this.undone.set(id, mark)
  }

  /** Forgets what a job has stored, and that it is a clean-up. The jobs that were added for it stay. */
  remove(id: number): void {
    if (this.isEmpty) return

    for (const { number } of this.storedBy(id).toArray()) this.unstore(id, number)
    this.undone.delete(id)

    const origin = this.origins.delete(id)
    if (origin !== undefined) this.added.delete(origin, id)
  }
}
