import { countField, listField, numberKey, recordField, textField, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import { maxWorkerNames, nameField } from '../../formats/fields.ts'
import { prefixOf, recordMap } from '../tables.ts'
import { namePrefixIn } from './name-keys.ts'

/** Going through this many names of a worker counts as one step of the command's work budget. */
// Decides replicated state.
const namesPerStep = 4

/** A worker that has room. Of several, an idle one gets the next job, and then the one with the lowest turn. */
export interface FreeWorker {
  readonly id: number
  readonly busy: number
  readonly turn: number
}

const freeWorkerField = recordField<FreeWorker>({ id: countField, busy: countField, turn: countField })

/** The workers that take only jobs with certain names. */
export class NamedWorkers {
  /** The names of each worker, by its id. */
  private readonly names = recordMap(listField(nameField, maxWorkerNames))
  /** For each name, the workers that have room, in round-robin order. */
  private readonly free = versionedMapOf(freeWorkerField)
  /** What follows the name in the keys that a worker has in {@link free}, by its id. */
  private readonly ranks = recordMap(textField)
  private readonly consumeStep: () => void

  constructor(consumeStep: () => void) {
    this.consumeStep = consumeStep
  }

  get parts(): Snapshottable[] {
    return [this.names, this.free, this.ranks]
  }

  get hasRoom(): boolean {
    return this.ranks.size > 0
  }

  /** Undefined for a worker that takes every job. */
  namesOf(id: number): readonly string[] | undefined {
    return this.names.get(id)
  }

  /** Calls `action` for each name of a worker, and charges the work budget for that. */
  forEachName(id: number, action: (name: string) => void): void {
    for (const [index, name] of (this.names.get(id) ?? []).entries()) {
      action(name)
      if ((index + 1) % namesPerStep === 0) this.consumeStep()
    }
  }

  /** The worker that gets the next job with this name. */
  next(name: string): FreeWorker | undefined {
    return this.free.first(prefixOf(name))?.[1]
  }

  /** The first `prefixOf(name)` from `from` on for which a worker has room. */
  firstFreePrefix(from: string): string | undefined {
    const { value: key } = this.free.keys(from).next()
    return key === undefined ? undefined : namePrefixIn(key)
  }

  set(id: number, names: readonly string[]): void {
    this.takeOut(id)
    this.names.set(id, names)
  }

  delete(id: number): void {
    this.takeOut(id)
    this.names.delete(id)
  }

  /** Puts a worker that has room into the order of each of its names. */
  lineUp(worker: FreeWorker): void {
    const rank = `${worker.busy}${numberKey(worker.turn)}`
    this.takeOut(worker.id)
    this.ranks.set(worker.id, rank)
    this.forEachName(worker.id, (name) => this.free.set(prefixOf(name) + rank, worker))
  }

  takeOut(id: number): void {
    const rank = this.ranks.delete(id)
    if (rank !== undefined) this.forEachName(id, (name) => this.free.delete(prefixOf(name) + rank))
  }
}
