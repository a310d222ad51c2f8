import type { NumberMap } from '@copycat/kit'
import { forEachInSlices, type SnapshotInstallation } from '@copycat/state-machine'
import type { Parentage } from '../../formats/workflow-records.ts'
import { idMap } from '../tables.ts'

/**
 * The ids of each parent's children, for as long as the queue keeps their jobs. It follows from the parentages, so it is neither
 * hashed nor written to snapshots.
 */
export class ChildIndex {
  /** Keyed by the ids of the parent and the child. Undefined until the queue has a child. */
  private ids: NumberMap<number> | undefined

  /** The parentage of the job `id` was set, replaced or deleted. */
  onChange(id: number, before: Parentage | undefined, after: Parentage | undefined): void {
    if (before !== undefined) this.ids!.delete(before.parent, id)
    if (after !== undefined) (this.ids ??= idMap()).set(after.parent, id, id)
  }

  *rebuild(parentages: NumberMap<Parentage>): SnapshotInstallation {
    this.ids = undefined
    yield* forEachInSlices(parentages.entries(), ({ key, value }) => this.onChange(key, undefined, value))
  }

  /** The ids that come after `after`. 0: all of them. */
  *idsOf(parent: number, after: number, reverse: boolean): Generator<number, void, undefined> {
    const entries = reverse
      ? this.ids?.entriesBefore(parent, after === 0 ? Infinity : after)
      : this.ids?.entries(parent, after + 1)
    for (const { key, value } of entries ?? []) {
      if (key !== parent) return
      yield value
    }
  }
}
