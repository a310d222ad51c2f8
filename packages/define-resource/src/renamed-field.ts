import { type Changes, decodeState, firstFieldKey, fieldOf, rowCountKey, type StateView } from '@copycat/defined-state'
import { CopycatError } from '@copycat/utils'
import { areEqual } from './plain-value.ts'

/** The values with which a migration clears a field. An empty table has the row count 0. */
const emptyValues: readonly unknown[] = [undefined, null, 0, 0n, '', false, [], {}]

/**
 * Refuses a state that lacks a field of the definition, and has data in a field that the definition lacks. If that is a rename,
 * the field would silently start again at its initial value.
 * @throws {CopycatError} `COPYCAT_MIGRATION_FAILED`
 */
export function refuseRenamedField(type: string, { writes: declared }: Changes, state: StateView): void {
  const added = [...declared].filter(([key]) => state.get(key) === undefined)

  for (let key = state.nextKey(firstFieldKey); key !== undefined; key = state.nextKey(`${key}\0`)) {
    // Skip the rows of a table.
    if (key.includes('\0')) key = rowCountKey(fieldOf(key))
    if (declared.has(key)) continue

    const value = decodeState(state.get(key)!)
    const isEmpty = emptyValues.some((empty) => areEqual(value, empty))
    const isTable = key === rowCountKey(fieldOf(key))
    // An empty value is data too if it would start again as another one, such as no seats left of 100.
    const wouldReset = (initial: unknown): boolean => !isTable && kindOf(initial) === kindOf(value) && !areEqual(initial, value)
    const successor = added.find(([, initial]) => !isEmpty || wouldReset(decodeState(initial!)))
    if (successor === undefined) continue

    const message =
      `this resource has data in the field ${fieldOf(key)}, but the definition of ${type} has a new field `
      + `${fieldOf(successor[0])} instead, so nothing was changed. To rename a field, declare both, raise \`version\` and `
      + 'move the data in a migration. If they are unrelated, an empty migration will do'
    throw new CopycatError('COPYCAT_MIGRATION_FAILED', message, { outcome: 'not-applied' })
  }
}

function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value)
}
