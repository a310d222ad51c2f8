import {
  afterMarksKey,
  type Changes,
  declaredPrefix,
  fieldOf,
  type Layer,
  markValue,
  removedPrefix,
  rowCountKey,
  type StateView,
} from '@copycat/defined-state'
import { hashText } from '@copycat/state-machine'

// Marks record which edits of its definition a resource has seen. Without them, removing a field and adding another one in a
// later deploy would always look like a rename.

/** The mark of a definition whose fields have these keys. */
export function declaredKey(keys: Iterable<string>): string {
  return declaredPrefix + hashText([...keys].sort().join()).toString(36)
}

/** Whether the state has any mark. It has none if only 0.12.0 or earlier releases have written it. */
export function hasMarks(state: StateView): boolean {
  return (state.nextKey(declaredPrefix) ?? afterMarksKey) < afterMarksKey
}

/** The keys of the stored fields that a definition lacks. A table has the key of its row count. */
export function* undeclaredKeys({ writes: declared }: Changes, state: StateView): Generator<string, void, undefined> {
  for (let key = state.nextKey(afterMarksKey); key !== undefined; key = state.nextKey(`${key}\0`)) {
    // Skip the rows of a table.
    if (key.includes('\0')) key = rowCountKey(fieldOf(key))
    if (!declared.has(key)) yield key
  }
}

/** Marks the fields that a definition lacks, and deletes the marks of other definitions. */
export function markRemovedFields(initial: Changes, layer: Layer): void {
  const state = layer.below
  const marks = new Set(undeclaredKeys(initial, state).map((key) => removedPrefix + key))

  for (let key = state.nextKey(declaredPrefix); key !== undefined && key < afterMarksKey; key = state.nextKey(`${key}\0`))
    if (!marks.delete(key) && !initial.writes.has(key)) layer.put(key, null)

  for (const key of marks) layer.put(key, markValue)
}
